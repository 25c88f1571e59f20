package io.capstan.cli.migrate;

import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.CredentialsException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The certificates for the database that is copied.
final class SourceTlsOptions {
    @Option(
            names = "--from-cacert",
            paramLabel = "FILE",
            description = "The authority of the source's certificates.")
    private @Nullable Path authority;

    @Option(
            names = "--from-cert",
            paramLabel = "FILE",
            description = "A client certificate for the source.")
    private @Nullable Path certificate;

    @Option(names = "--from-key", paramLabel = "FILE", description = "Its key.")
    private @Nullable Path key;

    boolean areGiven() {
        return authority != null || certificate != null;
    }

    SSLContext context() {
        try {
            return load();
        } catch (GeneralSecurityException | IOException e) {
            throw new CredentialsException(
                    "the certificates for the source cannot be used: " + e.getMessage(), e);
        }
    }

    private SSLContext load() throws GeneralSecurityException, IOException {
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
