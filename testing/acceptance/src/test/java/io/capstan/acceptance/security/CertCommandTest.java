package io.capstan.acceptance.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.security.CertificateFiles;
import io.capstan.server.security.CertifiedKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Unusable certificate files are named with cause and remedy, and good ones are never lost.
@Tag("slow")
class CertCommandTest {
    private final Path certs;

    CertCommandTest(@TempDir Path certs) {
        this.certs = certs;
        SecureCluster.createCertificates(certs);
    }

    private String cert(String words) {
        return SecureCluster.capstan("cert " + words, "--certs", certs.toString()).text();
    }

    private void copy(String from, String to) throws IOException {
        Files.copy(certs.resolve(from), certs.resolve(to), StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void wrongInputChangesNothing() {
        String before = cert("show");
        assertThat(cert("create-ca")).contains("exists already");
        assertThat(cert("create-node db1")).contains("--overwrite");
        assertThat(cert("create-node db1:7400 --overwrite")).contains("without a port");
        assertThat(cert("create-client node")).contains("reserved");
        assertThat(cert("create-client ../ann")).contains("starts with a letter");
        assertThat(cert("create-client ann --days 0")).contains("--days takes 1 to");
        assertThat(cert("show")).isEqualTo(before).contains("127.0.0.1").doesNotContain("unusable");
    }

    @Test
    void aFolderForAnotherMachineLacksTheAuthoritysKey(@TempDir Path out) {
        cert("create-node db1 ::1 --out " + out);
        assertThat(out.toFile().list()).containsExactlyInAnyOrder("ca.crt", "node.crt", "node.key");
    }

    @Test
    void unusableFilesAreExplained() throws IOException {
        copy("client.root.key", "node.key");
        assertThat(cert("show")).contains("node.key is not the key of", "capstan cert create-node");
        copy("client.root.crt", "node.crt");
        assertThat(cert("show")).contains("is not a node's certificate");
        Files.setPosixFilePermissions(
                certs.resolve("client.root.key"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(cert("show")).contains("chmod 600");
        Files.delete(certs.resolve("ca.crt"));
        assertThat(cert("show")).contains("ca.crt does not exist", "capstan cert create-ca");
    }

    @Test
    void theAdvisedCommandsWork() throws IOException {
        cert("create-node db1 10.0.0.1 --overwrite --days 2");
        Files.writeString(certs.resolve("client.root.key"), "damaged");
        for (String line : cert("show").lines().filter(each -> each.contains("with: ")).toList())
            assertThat(SecureCluster.capstan(line.replaceFirst(".*with: capstan ", "")).code())
                    .isZero();
        assertThat(cert("show")).contains("db1 10.0.0.1").doesNotContain("expires", "unusable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void keysInPkcs1AndSec1AreAccepted(String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("RSA")) generator.initialize(2048); // the default size takes seconds
        KeyPair keys = generator.generateKeyPair();
        writePem("client.root.crt", sign("root", keys, authority(), Duration.ofDays(99), false));
        writePem("client.root.key", keys.getPrivate());
        assertThat(certs.resolve("client.root.key"))
                .content()
                .contains("BEGIN " + algorithm + " PRIVATE KEY");
        assertThat(cert("show")).doesNotContain("unusable");
    }

    @Test
    void anIntermediateCertificateLimitsItsChain() throws Exception {
        issueNodeThrough("EC", Duration.ofDays(2));
        assertThat(cert("show"))
                .contains("expires soon", "the intermediate certificate 'middle' in");
        issueNodeThrough("EC", Duration.ofMinutes(-1));
        assertThat(cert("show")).contains("unusable", "the certificate of 'middle' expired at");
    }

    @Test
    void aSignatureThatRulesOutPasswordsIsReported() throws Exception {
        issueNodeThrough("Ed25519", Duration.ofDays(99));
        assertThat(cert("show")).contains("signed with Ed25519, so logins with a password");
    }

    private CertifiedKey authority() {
        return CertifiedKey.read(CertificateFiles.ofAuthority(certs));
    }

    private void issueNodeThrough(String algorithm, Duration validity) throws Exception {
        KeyPair middleKeys = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
        var middle =
                new CertifiedKey(
                        sign("middle", middleKeys, authority(), validity, true),
                        middleKeys.getPrivate());
        KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
        writePem("node.key", keys.getPrivate());
        writePem(
                "node.crt",
                sign("node", keys, middle, Duration.ofDays(99), false),
                middle.certificate());
    }

    /// As another tool would issue it.
    private static X509Certificate sign(
            String name, KeyPair keys, CertifiedKey issuer, Duration validity, boolean isAuthority)
            throws Exception {
        Instant now = Instant.now();
        KeyPurposeId[] uses = {KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth};
        String algorithm = issuer.key() instanceof EdECKey ? "Ed25519" : "SHA256withECDSA";
        return new JcaX509CertificateConverter()
                .getCertificate(
                        new JcaX509v3CertificateBuilder(
                                        issuer.certificate(),
                                        BigInteger.ONE,
                                        Date.from(now.minus(Duration.ofHours(1))),
                                        Date.from(now.plus(validity)),
                                        new X500Principal("CN=" + name),
                                        keys.getPublic())
                                .addExtension(
                                        Extension.basicConstraints,
                                        true,
                                        new BasicConstraints(isAuthority))
                                .addExtension(
                                        Extension.extendedKeyUsage,
                                        false,
                                        new ExtendedKeyUsage(uses))
                                .build(new JcaContentSignerBuilder(algorithm).build(issuer.key())));
    }

    /// Keys get the older formats.
    private void writePem(String file, Object... objects) throws IOException {
        try (var out = new JcaPEMWriter(Files.newBufferedWriter(certs.resolve(file)))) {
            for (Object each : objects) out.writeObject(each);
        }
    }
}
