package io.capstan.acceptance.security;

import static io.capstan.acceptance.Retries.eventually;
import static io.capstan.acceptance.security.SecureCluster.capstan;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.status.AdminClient;
import io.capstan.client.ClientCore;
import io.capstan.client.ClientOptions;
import io.capstan.client.Requests;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.Credentials;
import io.capstan.client.net.security.SessionSecret;
import io.capstan.client.net.security.TlsContext;
import io.capstan.console.access.ClusterAccess;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.port.Network;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ConnectionFrames;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.server.RestartableNode;
import io.capstan.server.admin.PeerHttp;
import io.capstan.server.security.CertificateAuthority;
import io.capstan.server.security.CertifiedKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the ports of a secure cluster accept and refuse, whoever the user is.
@Tag("slow")
class TlsIT {
    private static SecureCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new SecureCluster(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aCertificateOpensAllThreePorts() {
        Bytes large = Bytes.wrap(new byte[RequestLimits.MAX_VALUE_BYTES]);
        cluster.root.table("orders").put(Bytes.utf8("large"), large);
        assertThat(cluster.root.table("orders").get(Bytes.utf8("large")).map(Row::value))
                .contains(large);
        eventually(() -> assertThat(cluster.run("status").text()).contains("n3", "orders"));
        assertThat(
                        capstan(
                                        "sql " + cluster.sqlUrl(),
                                        "--certs",
                                        cluster.certs.toString(),
                                        "-c",
                                        "select current_user, repeat('x', 100000)")
                                .text())
                .contains("root", "(1 row)");
    }

    @Test
    void clientsOfAllNodesLogInAtTheLeader() {
        Credentials user = cluster.user("writer");
        cluster.grantThroughEachNode("writer", Grant.on(Privilege.WRITE, "orders"));
        List<CapstanClient> clients =
                Stream.of(0, 1, 2).map(node -> cluster.client(user, node)).toList();
        Bytes key = Bytes.utf8("direct");
        eventually(() -> {
            Set<Address> answering = new HashSet<>();
            for (CapstanClient client : clients)
                answering.add(
                        client.table("orders").withReceipts().put(key, key).receipt().contact());
            assertThat(answering).hasSize(1);
        });
        clients.forEach(CapstanClient::close);
    }

    @Test
    void aClientStaysLoggedInWhenItsSecondConnectionEnds() throws IOException {
        SessionSecret secret = SessionSecret.random();
        try (SSLSocket first = logIn(secret)) {
            try (SSLSocket second = logIn(secret)) {
                second.shutdownOutput();
                second.getInputStream().readAllBytes();
            }
            NodeId contact = new NodeId(1);
            var session =
                    new ClientCore(
                            secret.endpoint(),
                            secret.clientId(),
                            List.of(contact),
                            new Randomness(1),
                            ClientOptions.DEFAULT);
            session.submit(
                    0,
                    System.currentTimeMillis(),
                    TableId.SYSTEM,
                    Consistency.EVENTUAL,
                    Requests.get(Bytes.utf8("none")),
                    Duration.ofMinutes(1));
            first.getOutputStream().write(session.drainFrames().getFirst().frame().toArray());
            session.received(contact, nextFrame(first), 0);

            assertThat(session.drainResults())
                    .singleElement()
                    .matches(result -> result.outcome() instanceof Outcome.Done);
        }
    }

    private static SSLSocket logIn(SessionSecret secret) throws IOException {
        SSLSocket socket = cluster.connect(rootTls(), cluster.address());
        socket.getOutputStream().write(ConnectionFrames.login(secret.value()).toArray());
        assertThat(ConnectionFrames.loginIn(nextFrame(socket))).isPresent();
        return socket;
    }

    private static Bytes nextFrame(SSLSocket from) throws IOException {
        Bytes head = Bytes.wrap(from.getInputStream().readNBytes(FrameCodec.LENGTH_AT + 4));
        int rest = head.intAt(FrameCodec.LENGTH_AT) - head.length();
        return head.concat(Bytes.wrap(from.getInputStream().readNBytes(rest)));
    }

    @Test
    void unencryptedConnectionsAreRefusedWithTheRemedy() {
        for (String command :
                List.of(
                        "kv put a b --server " + cluster.address(),
                        "status --server " + cluster.address(),
                        "sql -c select " + cluster.sqlUrl())) {
            SecureCluster.Output output = capstan(command);
            assertThat(output.text()).contains("refuses unencrypted connections", "--certs");
            assertThat(output.code()).isEqualTo(ExitCode.FAILED);
        }
        assertThat(new AdminClient().get(cluster.admin(), "/livez").orElseThrow().body())
                .contains("use https");
    }

    @Test
    void onlyProbesNeedNoLogin() throws Exception {
        try (HttpClient http =
                new TlsContext(cluster.certs, Optional.empty()).httpClient().build()) {
            for (String page :
                    List.of(
                            "/livez",
                            "/status",
                            "/metrics",
                            "/safe-to-stop",
                            "/traces/1",
                            "/logs",
                            "/other")) {
                var request =
                        HttpRequest.newBuilder(URI.create("https://" + cluster.admin() + page))
                                .build();
                assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                        .as(page)
                        .isEqualTo(page.equals("/livez") ? 200 : 401);
            }
        }
    }

    @Test
    void tls12IsRefused() throws IOException {
        try (SSLSocket socket = cluster.connect(rootTls(), cluster.address())) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertThatThrownBy(socket::startHandshake).hasMessageContaining("protocol_version");
        }
        cluster.awaitLog("both sides need TLS 1.3");
    }

    @Test
    void anExpiredCertificateIsRefused() throws Exception {
        CertifiedKey authority = CertifiedKey.read(CertificateFiles.ofAuthority(cluster.certs));
        assertRefused(
                new CertificateAuthority(authority)
                        .issue("root", List.of(), Instant.now().minusSeconds(60)));
        cluster.awaitLog("the certificate of 'root' expired at");
    }

    @Test
    void certificatesOfAnotherAuthorityAreRefusedByBothSides(@TempDir Path other) throws Exception {
        SecureCluster.createCertificates(other);
        assertRefused(CertifiedKey.read(CertificateFiles.ofNode(other)));
        cluster.awaitLog("the certificate of 'node' is from another authority");
        assertThat(
                        capstan(
                                        "table list --server " + cluster.address(),
                                        "--certs",
                                        other.toString())
                                .text())
                .contains("CAP-1901", "from another authority");
    }

    @Test
    void aClientChecksTheHostName() {
        assertThat(
                        capstan(
                                        "table list --server localhost:" + cluster.address().port(),
                                        "--certs",
                                        cluster.certs.toString())
                                .text())
                .contains("CAP-1901", "localhost");
    }

    @Test
    void nodesReachAdminPortsUnderAnyName() throws Exception {
        RestartableNode node = cluster.nodes.nodes().getFirst();
        String unnamed = "localhost:" + cluster.admin().port();
        try (var console = new ClusterAccess(node)) {
            assertThat(console.callAdmin(unnamed, "/status", "")).isPresent();
        }
        var peers = new PeerHttp(node.runner().security());
        var request = HttpRequest.newBuilder(peers.uri(unnamed, "/status")).build();
        try (HttpClient http = peers.client()) {
            assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void aClientSendsNothingButItsOwnRequests() throws IOException {
        SessionSecret secret = SessionSecret.random();
        Bytes login = ConnectionFrames.login(secret.value());
        NodeId node = cluster.nodes.entries().getLast().id();
        for (Bytes bytes :
                List.of(
                        frame(node, Envelope.REPLICATION),
                        login.concat(frame(node, Envelope.REQUEST)),
                        login.concat(frame(NodeId.client(7), Envelope.REQUEST)),
                        login.concat(frame(secret.endpoint(), Envelope.HANDSHAKE)),
                        login.concat(frame(secret.endpoint(), Envelope.BOOTSTRAP))))
            assertThat(exchange(rootTls(), bytes)).contains("root is not a node");
        cluster.awaitLog("root is not a node");
    }

    @Test
    void renewedFilesAreUsedWithoutARestartAndDamagedOnesAreNot() throws IOException {
        CertificateFiles files = CertificateFiles.ofNode(cluster.certs);
        X509Certificate first = presentedCertificate();
        Files.writeString(files.certificate(), "damaged");
        cluster.awaitLog("keeps its earlier certificates");
        assertThat(presentedCertificate()).isEqualTo(first);

        capstan(
                "cert create-node 127.0.0.1 --overwrite --days 29 --certs",
                cluster.certs.toString());
        cluster.awaitLog("node.crt expires at");
        eventually(() -> assertThat(files.readCertificates()).contains(presentedCertificate()));
    }

    @Test
    void anExpiredCertificateFailsTheProbesUntilItIsRenewed() throws Exception {
        var authority =
                new CertificateAuthority(
                        CertifiedKey.read(CertificateFiles.ofAuthority(cluster.certs)));
        CertificateFiles files = CertificateFiles.ofNode(cluster.certs);
        CertifiedKey valid = CertifiedKey.read(files);
        // Its connection outlasts the certificate.
        try (HttpClient http =
                Credentials.ofCertificate(cluster.certs, "root").tls().httpClient().build()) {
            eventually(() -> assertThat(page(http, "/servingz")).startsWith("ready"));
            try {
                authority
                        .issue("node", List.of("127.0.0.1"), Instant.now().plusSeconds(5))
                        .write(files);
                eventually(
                        () -> assertThat(page(http, "/servingz")).contains("certificate expired"));
                eventually(() -> assertThat(page(http, "/safe-to-stop")).contains("is renewed"));
            } finally {
                valid.write(files);
            }
            eventually(() -> assertThat(page(http, "/safe-to-stop")).startsWith("safe"));
            eventually(() -> assertThat(page(http, "/servingz")).startsWith("ready"));
        }
    }

    private static String page(HttpClient http, String path) {
        var request =
                HttpRequest.newBuilder(URI.create("https://" + cluster.admin() + path)).build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join().body();
    }

    private static X509Certificate presentedCertificate() {
        try (SSLSocket socket = cluster.connect(rootTls(), cluster.admin())) {
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SSLContext rootTls() {
        return Credentials.ofCertificate(cluster.certs, "root").tls().jdk();
    }

    private static Bytes frame(NodeId from, int kind) {
        var header =
                new Frame.Header(
                        Network.Priority.DATA, ClusterId.UNKNOWN, from, 1, HybridTime.ZERO, 1);
        return FrameCodec.encode(new Frame(header, List.of(Envelope.ofNode(kind, Bytes.EMPTY))));
    }

    private static String exchange(SSLContext tls, Bytes bytes) throws IOException {
        try (SSLSocket socket = cluster.connect(tls, cluster.address())) {
            socket.getOutputStream().write(bytes.toArray());
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /// Capstan's own client would not even present such a certificate.
    private static void assertRefused(CertifiedKey own) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", own.key(), new char[0], new X509Certificate[] {own.certificate()});
        store.setCertificateEntry(
                "authority",
                CertificateFiles.ofAuthority(cluster.certs).readCertificates().getFirst());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLSv1.3");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        assertThatThrownBy(
                        () -> exchange(tls, ConnectionFrames.login(SessionSecret.random().value())))
                .isInstanceOf(IOException.class);
    }
}
