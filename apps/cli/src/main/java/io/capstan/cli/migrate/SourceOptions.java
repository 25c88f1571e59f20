package io.capstan.cli.migrate;

import io.capstan.cli.common.LoginOptions;
import io.capstan.cli.common.PasswordInput;
import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.etcd.message.Auth;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How to reach the etcd that is copied.
final class SourceOptions {
    private static final String PASSWORD_VARIABLE = "ETCDCTL_PASSWORD";

    @Option(
            names = "--from",
            required = true,
            split = ",",
            paramLabel = "URL",
            description = "The members of etcd, such as http://127.0.0.1:2379.")
    private List<String> addresses = List.of();

    @Option(
            names = "--from-user",
            paramLabel = "NAME",
            description =
                    "A user of etcd who may read all keys; the password is in "
                            + PASSWORD_VARIABLE
                            + ".")
    private @Nullable String user;

    @Option(
            names = "--from-cacert",
            paramLabel = "FILE",
            description = "The authority of etcd's certificates.")
    private @Nullable Path authority;

    @Option(
            names = "--from-cert",
            paramLabel = "FILE",
            description = "A client certificate for etcd.")
    private @Nullable Path certificate;

    @Option(names = "--from-key", paramLabel = "FILE", description = "Its key.")
    private @Nullable Path key;

    JsonEndpoint open() {
        Optional<Auth.Credentials> login =
                Optional.ofNullable(user)
                        .map(name ->
                                new Auth.Credentials(
                                        name,
                                        LoginOptions.variable(PASSWORD_VARIABLE)
                                                .or(() ->
                                                        PasswordInput.prompt(
                                                                "Password of " + name + " in etcd"))
                                                .orElseThrow(() ->
                                                        new CredentialsException(
                                                                "--from-user needs a password; set "
                                                                        + PASSWORD_VARIABLE))));
        try {
            return new JsonEndpoint(
                    HttpClient.newBuilder().sslContext(tls()),
                    urls(addresses, authority != null || certificate != null),
                    login);
        } catch (GeneralSecurityException | IOException e) {
            throw new CredentialsException(
                    "the certificates for etcd cannot be used: " + e.getMessage(), e);
        }
    }

    /// Throws `IllegalArgumentException`.
    static List<URI> urls(List<String> addresses, boolean isEncrypted) {
        List<URI> urls =
                addresses.stream()
                        .map(each ->
                                URI.create(
                                        each.contains("://")
                                                ? each
                                                : (isEncrypted ? "https://" : "http://") + each))
                        .toList();
        for (URI url : urls)
            if (url.getHost() == null || !List.of("http", "https").contains(url.getScheme()))
                throw new IllegalArgumentException(
                        "'" + url + "' is no address; write it as http://HOST:PORT");
        return urls;
    }

    private SSLContext tls() throws GeneralSecurityException, IOException {
        KeyStore trusted = authority == null ? null : emptyStore();
        if (authority != null && trusted != null)
            for (X509Certificate each :
                    new CertificateFiles(authority, authority, "create-ca").readCertificates())
                trusted.setCertificateEntry("authority " + trusted.size(), each);
        KeyStore own = emptyStore();
        if (certificate != null) {
            CertificateFiles files =
                    new CertificateFiles(
                            certificate, key == null ? certificate : key, "create-client USER");
            List<X509Certificate> chain = files.readCertificates();
            own.setKeyEntry(
                    "own",
                    files.readKey(chain.getFirst()),
                    new char[0],
                    chain.toArray(X509Certificate[]::new));
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
