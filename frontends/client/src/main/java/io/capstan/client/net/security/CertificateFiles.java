package io.capstan.client.net.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.core.Internal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A certificate and its private key, under the names that they have in a folder of certificates.
///
/// @param command the subcommand of `capstan cert` that creates them
public record CertificateFiles(Path certificate, Path key, String command) {

    /// The rest of a longer file is ignored.
    private static final int MAX_FILE_BYTES = 1 << 20;

    public static CertificateFiles ofAuthority(Path folder) {
        return of(folder, "ca", "create-ca");
    }

    public static CertificateFiles ofNode(Path folder) {
        return of(folder, "node", "create-node HOST");
    }

    public static CertificateFiles ofUser(Path folder, String user) {
        return of(folder, "client." + user, "create-client " + user);
    }

    private static CertificateFiles of(Path folder, String name, String command) {
        return new CertificateFiles(
                folder.resolve(name + ".crt"), folder.resolve(name + ".key"), command);
    }

    /// All certificates in the file, at least one.
    public List<X509Certificate> readCertificates() {
        try {
            List<X509Certificate> all =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(read(certificate)))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            if (all.isEmpty()) throw unusable(certificate + " is empty");
            return all;
        } catch (CertificateException e) {
            throw unusable(certificate + " is not a certificate in PEM format");
        }
    }

    /// The key, which must belong to the file's first certificate.
    public PrivateKey readKey(X509Certificate first) {
        String text = new String(read(key), UTF_8);
        if (text.contains("ENCRYPTED"))
            throw new CredentialsException(
                    key
                            + " is encrypted; replace it with the output of: openssl pkcs8 -topk8 -nocrypt -in "
                            + key);
        requirePrivate();
        try {
            PKCS8EncodedKeySpec encoded = PemKeys.read(text, first.getPublicKey());
            PrivateKey found =
                    KeyFactory.getInstance(first.getPublicKey().getAlgorithm())
                            .generatePrivate(encoded);
            if (Certificates.isPair(found, first.getPublicKey())) return found;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(
                    key + " is damaged, or not an EC or RSA key in PEM format for " + certificate);
        }
        throw unusable(key + " is not the key of " + certificate);
    }

    private void requirePrivate() {
        var view = Files.getFileAttributeView(key, PosixFileAttributeView.class);
        try {
            if (view != null
                    && view.readAttributes()
                            .permissions()
                            .contains(PosixFilePermission.OTHERS_READ))
                throw new CredentialsException(
                        "every user of this machine can read " + key + "; run: chmod 600 " + key);
        } catch (IOException e) {
            throw unusable(key + " cannot be read");
        }
    }

    private byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_FILE_BYTES);
        } catch (NoSuchFileException e) {
            throw unusable(file + " does not exist");
        } catch (IOException e) {
            throw new CredentialsException(
                    file + " cannot be read; check that it is a file that this user may read", e);
        }
    }

    CredentialsException unusable(String why) {
        boolean isTaken = Files.exists(certificate) || Files.exists(key);
        String remedy =
                isTaken && isOfAuthority()
                        ? ", or start anew in another folder with: capstan cert create-ca --certs "
                                + folder()
                                + "-new"
                        : ", or create it " + creation(command, isTaken);
        return new CredentialsException(why + "; copy the right file there" + remedy);
    }

    /// When a certificate of this file expires, and how to replace it; empty unless that is soon.
    @Internal
    public Optional<String> expiryWarning(X509Certificate one) {
        if (!Certificates.expiresSoon(one)) return Optional.empty();
        String expires = " expires at " + Certificates.expiry(one) + "; ";
        if (isOfAuthority())
            return Optional.of(
                    certificate
                            + expires
                            + "create a new authority with: capstan cert create-ca --certs "
                            + folder()
                            + "-new; append its ca.crt to every ca.crt, then renew all certificates from it");
        if (Certificates.isOfAuthority(one))
            return Optional.of(
                    "the intermediate certificate '"
                            + Certificates.commonName(one)
                            + "' in "
                            + certificate
                            + expires
                            + "get a new chain from its issuer");
        String hosts = String.join(" ", Certificates.hosts(one)).replaceAll("\\*\\S*", "'$0'");
        String renewal =
                Certificates.isOfNode(one) && !hosts.isEmpty()
                        ? command.replace("HOST", hosts)
                        : command;
        return Optional.of(certificate + expires + "renew it " + creation(renewal, true));
    }

    private String creation(String subcommand, boolean overwrites) {
        String start = "with: capstan cert " + subcommand + (overwrites ? " --overwrite" : "");
        return isOfAuthority() || Files.exists(ofAuthority(folder()).key())
                ? start + " --certs " + folder()
                : start + " --certs FOLDER_WITH_CA_KEY --out " + folder();
    }

    private boolean isOfAuthority() {
        return equals(ofAuthority(folder()));
    }

    private Path folder() {
        return Objects.requireNonNullElse(certificate.getParent(), Path.of(""));
    }
}
