package io.capstan.cli.sql;

import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.Credentials;
import io.capstan.client.net.security.TlsContext;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.postgresql.ssl.WrappedFactory;

/// Makes the JDBC driver use the same certificates and checks as the other commands. The driver
/// creates it by name, and passes only text.
public final class ShellSocketFactory extends WrappedFactory {
    private static final String FOLDER = "capstan.certs";

    public ShellSocketFactory(Properties properties) {
        Path folder = Path.of(properties.getProperty(FOLDER));
        Optional<CertificateFiles> own =
                properties.getProperty("password") != null
                        ? Optional.empty()
                        : Optional.of(
                                CertificateFiles.ofUser(folder, properties.getProperty("user")));
        factory = new TlsContext(folder, own).jdk().getSocketFactory();
    }

    /// The driver's properties for this login.
    public static Properties properties(Path folder, Credentials credentials) {
        Properties properties = new Properties();
        properties.setProperty("user", credentials.user());
        properties.setProperty("sslmode", "verify-full");
        properties.setProperty("sslfactory", ShellSocketFactory.class.getName());
        properties.setProperty(FOLDER, folder.toString());
        credentials
                .password()
                .ifPresent(password -> {
                    properties.setProperty("password", password);
                    properties.setProperty("channelBinding", "require");
                });
        return properties;
    }
}
