package io.capstan.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server on loopback whose certificate Java does not trust by itself.
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class S3TrustTest {
    private static final String PASSWORD = "password";

    private static HttpsServer server;
    private static Path bundle;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        KeyStore keys = selfSigned(folder.resolve("server.p12"));
        bundle =
                Files.writeString(
                        folder.resolve("bundle.pem"),
                        "# a comment\n-----BEGIN CERTIFICATE-----\n"
                                + Base64.getMimeEncoder()
                                        .encodeToString(keys.getCertificate("s3").getEncoded())
                                + "\n-----END CERTIFICATE-----\n");
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        server =
                HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        server.start();
    }

    private static KeyStore selfSigned(Path file) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-alias", "s3", "-keyalg", "EC", "-dname", "CN=s3"));
        command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-storepass", PASSWORD));
        command.addAll(List.of("-keystore", file.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    @Test
    void theBundleIsTrusted() {
        assertThat(canRead("127.0.0.1", bundle.toString())).isTrue();
    }

    @Test
    void withoutItTheErrorNamesTheVariable() {
        assertThatThrownBy(() -> canRead("127.0.0.1", ""))
                .hasMessageContainingAll("not trusted", "set AWS_CA_BUNDLE");
    }

    @Test
    void theServersNameIsStillChecked() {
        assertThatThrownBy(() -> canRead("localhost", bundle.toString()))
                .hasMessageContaining("matching localhost");
    }

    @Test
    void aBundleWithoutCertificatesIsRefused(@TempDir Path folder) throws IOException {
        Path empty = Files.createFile(folder.resolve("empty"));
        Path text = Files.writeString(folder.resolve("text"), "no certificate");
        for (Path file : List.of(empty, text, folder.resolve("missing"), folder))
            assertThatThrownBy(() -> canRead("127.0.0.1", file.toString()))
                    .hasMessageContaining("AWS_CA_BUNDLE names " + file);
    }

    private static boolean canRead(String host, String bundle) {
        var variables =
                Map.of(
                        "AWS_ENDPOINT_URL", "https://" + host + ":" + server.getAddress().getPort(),
                        "AWS_REGION", "here",
                        "AWS_ACCESS_KEY_ID", "key",
                        "AWS_SECRET_ACCESS_KEY", "secret",
                        "AWS_CA_BUNDLE", bundle);
        var settings = S3Settings.of(variables, Duration.ofSeconds(20));
        try (BackupLocation target = new S3Location("s3://bucket/p", settings, 1)) {
            return target.read("a/b", 100).isPresent();
        }
    }
}
