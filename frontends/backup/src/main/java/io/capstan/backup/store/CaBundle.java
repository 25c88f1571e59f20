package io.capstan.backup.store;

import io.capstan.backup.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/// Reads the file that `AWS_CA_BUNDLE` names. The server's name is still checked.
final class CaBundle {
    private CaBundle() {}

    static TrustManager[] trustManagers(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(in))
                trusted.setCertificateEntry("authority " + trusted.size(), each);
            if (trusted.size() == 0) throw new CertificateException("the file is empty");
            var factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (IOException _) {
            throw new BackupException(
                    "AWS_CA_BUNDLE names %s, which is missing or not readable; correct it", file);
        } catch (GeneralSecurityException e) {
            throw new BackupException(
                    "AWS_CA_BUNDLE names %s, which must hold only certificates in PEM form (%s)",
                    file, e.getMessage());
        }
    }
}
