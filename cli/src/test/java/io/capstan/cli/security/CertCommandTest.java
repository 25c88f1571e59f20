package io.capstan.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
