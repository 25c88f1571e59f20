package io.capstan.server.security;

import io.capstan.client.net.security.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Objects;

/// A private key with its certificate.
public record CertifiedKey(X509Certificate certificate, PrivateKey key) {
    private static final int PEM_LINE_LENGTH = 64;

    public static CertifiedKey read(CertificateFiles files) {
        X509Certificate certificate = files.readCertificates().getFirst();
        return new CertifiedKey(certificate, files.readKey(certificate));
    }

    /// Writes the key first: a running node loads both when the certificate changes.
    public void write(CertificateFiles files) throws GeneralSecurityException, IOException {
        writePem(files.key(), "PRIVATE KEY", key.getEncoded(), "rw-------");
        writePem(files.certificate(), "CERTIFICATE", certificate.getEncoded(), "rw-r--r--");
    }

    private static void writePem(Path file, String label, byte[] content, String permissions)
            throws IOException {
        String text =
                Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        Path folder =
                Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        Path temporary =
                Files.createTempFile(
                        folder,
                        "new",
                        ".tmp",
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString(permissions)));
        try {
            Files.writeString(
                    temporary,
                    "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted(label, text),
                    StandardOpenOption.SYNC);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
