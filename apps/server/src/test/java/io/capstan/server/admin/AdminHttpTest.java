package io.capstan.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.VersionStatus;
import io.capstan.node.overload.OverloadStatus;
import io.capstan.server.health.NodeReport;
import io.capstan.server.port.network.Transport;
import io.capstan.server.telemetry.Telemetry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Tests the admin port with valid, invalid, slow and silent clients.
@Tag("slow")
class AdminHttpTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final NodeStatus NEW =
            new NodeStatus(
                    new NodeId(1),
                    "n1",
                    new ClusterId(9),
                    1,
                    0,
                    "",
                    ResourcePressure.Level.NORMAL,
                    List.of(),
                    List.of(),
                    List.of(),
                    VersionStatus.FIRST,
                    List.of(),
                    OverloadStatus.IDLE,
                    NodeStatus.ClockStatus.NORMAL,
                    Map.of());

    private final Transport transport = new Transport();
    private final Telemetry telemetry = new Telemetry("n1", Optional.empty());
    private final List<Socket> sockets = new ArrayList<>();
    private CompletableFuture<NodeStatus> status = CompletableFuture.completedFuture(NEW);
    private AdminHttp admin = listen(AdminLimits.DEFAULT);

    private AdminHttp listen(AdminLimits bounds) {
        InetSocketAddress anyPort = new InetSocketAddress(HERE, 0);
        return new AdminHttp(anyPort, bounds, () -> status, telemetry, transport, Optional.empty());
    }

    private static AdminLimits bounds(int connections, Duration patience) {
        return new AdminLimits(connections, patience, patience, patience, patience.dividedBy(10));
    }

    @AfterEach
    void closeAll() throws IOException {
        for (Socket socket : sockets) socket.close();
        admin.close();
        telemetry.close();
        transport.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(HERE, admin.port());
        socket.setSoTimeout(20_000);
        sockets.add(socket);
        return socket;
    }

    private static String rest(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private String send(String bytes) throws IOException {
        Socket socket = connect();
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return rest(socket);
    }

    private String ask(String method, String path) throws IOException {
        return send(method + " " + path + " HTTP/1.1\r\nHost: n1\r\nConnection: close\r\n\r\n");
    }

    private String metrics() {
        return telemetry.metrics().scrape();
    }

    @Test
    void aNodeThatIsShuttingDownCountsAsStoppedForItsPeers() {
        assertThat(stoppedByReport(admin.port(), admin.port())).contains("");
        admin.markStopping();
        assertThat(stoppedByReport(admin.port(), admin.port())).contains("its shutdown has begun");
    }

    @Test
    void aPeerWithAClosedAdminPortCountsAsStoppedOnlyIfItsNativePortIsClosedToo()
            throws IOException {
        try (var notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(HERE, 0));
            int closed = notListening.getLocalPort();

            assertThat(stoppedByReport(admin.port(), closed)).isEmpty();
            assertThat(stoppedByReport(closed, closed))
                    .contains("127.0.0.1:" + closed + " takes no connections");
        }
    }

    /// Empty without a report.
    private static Optional<String> stoppedByReport(int nativePort, int adminPort) {
        var peer =
                new NodeStatus.PeerStatus(
                        NEW.id(),
                        NEW.name(),
                        "127.0.0.1:" + nativePort,
                        "127.0.0.1:" + adminPort,
                        Liveness.ALIVE,
                        Optional.empty(),
                        "",
                        Optional.empty());
        return new PeerReports(new PeerHttp(Optional.empty()))
                .fetch(peer)
                .join()
                .report()
                .map(NodeReport::stopped);
    }

    /// RFC 9110 5.6.7.
    @Test
    void theDayOfADateHasTwoDigits() {
        assertThat(AdminConnection.httpDate(Instant.parse("2025-09-03T04:05:06Z")))
                .isEqualTo("Wed, 03 Sep 2025 04:05:06 GMT");
    }

    @TestFactory
    Stream<DynamicTest> everyErrorIsAnObjectWithCodeMessageAndAction() {
        return Stream.of(
                error("GET /nothing HTTP/1.1", 404, "CAP-1701", "there is no page /nothing"),
                error("GET /traces/7 HTTP/1.1", 404, "CAP-1701", "this node has no spans"),
                error("POST /traces/7 HTTP/1.1", 400, "CAP-1405", "report a client's latency as"),
                error("GET /logs?after=7 HTTP/1.1", 400, "CAP-1405", "/logs takes after=CURSOR"),
                error("GET /logs?trace=7 HTTP/1.1", 400, "CAP-1405", "/logs takes after=CURSOR"),
                error("POST /logs HTTP/1.1", 405, "CAP-1702", "POST"),
                error("DELETE /status HTTP/1.1", 405, "CAP-1702", "DELETE"),
                error("GET /readyz HTTP/1.1", 503, "CAP-1703", "has not been loaded yet"),
                error("\u0001\u0002\u00ff nonsense", 400, "CAP-1405", "not an HTTP request"),
                error(
                        "POST /livez HTTP/1.1\r\nContent-Length: 99999999",
                        413,
                        "CAP-1402",
                        "more than " + AdminLimits.MAX_BODY_BYTES),
                error("GET /" + "x".repeat(5_000) + " HTTP/1.1", 414, "CAP-1402", "first line"),
                error(
                        "GET /livez HTTP/1.1\r\nX: " + "x".repeat(9_000),
                        431,
                        "CAP-1402",
                        "bytes of headers"));
    }

    private DynamicTest error(String head, int status, String code, String words) {
        return DynamicTest.dynamicTest(
                status + " " + words,
                () ->
                        assertThat(send(head + "\r\nConnection: close\r\n\r\n"))
                                .startsWith("HTTP/1.1 " + status)
                                .contains("application/json")
                                .contains("{\"code\":\"" + code + "\",\"message\":\"")
                                .contains(words)
                                .contains("\",\"action\":\""));
    }

    @Test
    void validRequestsAreAnswered() throws IOException {
        assertThat(ask("GET", "/livez"))
                .startsWith("HTTP/1.1 200")
                .contains("date: ")
                .endsWith("ok\n");
        assertThat(ask("HEAD", "/livez")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
        assertThat(ask("GET", "/status")).contains("\"name\":\"n1\"");
        assertThat(ask("GET", "/metrics")).contains("# TYPE capstan_network_frames_total");
    }

    @Test
    void aStuckNodeIsReportedAndQueriedOnce() throws IOException {
        status = new CompletableFuture<>();
        assertThat(ask("GET", "/status")).startsWith("HTTP/1.1 503").contains("CAP-1705");
        for (String page : List.of("/readyz", "/readyz?caught-up"))
            assertThat(ask("GET", page)).startsWith("HTTP/1.1 503").contains("CAP-1705");
        assertThat(status.getNumberOfDependents()).isEqualTo(3);
    }

    @Test
    void requestsOnOneConnectionAreAnsweredInOrder() throws IOException {
        String one = "GET /livez HTTP/1.1\r\nHost: n1\r\n\r\n";
        String last = "GET /livez HTTP/1.1\r\nHost: n1\r\nConnection: close\r\n\r\n";
        assertThat(send(one.repeat(9) + last).split("\nok\n|\r\nok\n", -1)).hasSize(11);
    }

    @Test
    void slowHeadersTimeOut() throws IOException {
        admin.close();
        admin = listen(bounds(8, Duration.ofMillis(500)));
        Socket slow = connect();
        slow.getOutputStream().write("GET /livez HT".getBytes(StandardCharsets.UTF_8));
        assertThat(rest(slow)).startsWith("HTTP/1.1 408").contains("CAP-1604", "500 ms");
        assertThat(rest(connect())).startsWith("HTTP/1.1 408");
        assertThat(metrics())
                .contains("refused_total{port=\"admin\",reason=\"slow\"} 1")
                .contains("refused_total{port=\"admin\",reason=\"silent\"} 1");
    }

    @Test
    void aboveTheLimitTheNewestIdleConnectionIsRefused() throws IOException {
        admin.close();
        admin = listen(bounds(2, Duration.ofSeconds(20)));
        Socket oldest = connect();
        Socket newest = connect();
        LockSupport.parkNanos(AdminLimits.MIN_IDLE.toNanos() + 100_000_000L);
        assertThat(ask("GET", "/livez")).endsWith("ok\n");
        assertThat(rest(newest)).startsWith("HTTP/1.1 503").contains("CAP-1103", "2 connections");
        oldest.getOutputStream()
                .write("GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(rest(oldest)).endsWith("ok\n");
    }

    /// If the machine stalls for a second, the connection is closed as idle, and the test opens
    /// another one.
    @Test
    void aClientThatDoesNotReadIsDisconnected() throws IOException {
        admin.close();
        admin = listen(bounds(8, Duration.ofSeconds(1)));
        Socket deaf = nonReadingSocket();
        String one = "GET /metrics HTTP/1.1\r\nHost: n1\r\n\r\n";
        byte[] some = one.repeat(10).getBytes(StandardCharsets.UTF_8);
        long end = System.nanoTime() + 120_000_000_000L;
        while (!metrics().contains("port=\"admin\",reason=\"deaf\"} 1")) {
            assertThat(System.nanoTime()).isLessThan(end);
            if (!tryToWrite(deaf, some)) deaf = nonReadingSocket();
            LockSupport.parkNanos(50_000_000L);
        }
        assertThat(ask("GET", "/livez")).endsWith("ok\n");
    }

    private Socket nonReadingSocket() throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(8 << 10);
        socket.connect(new InetSocketAddress(HERE, admin.port()));
        return socket;
    }

    /// False if the other side has closed the connection.
    private static boolean tryToWrite(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            return true;
        } catch (IOException ended) {
            assertThat(ended).hasMessageNotContaining("timed out");
            return false;
        }
    }

    @Test
    void tooManyPipelinedRequestsAreRefused() throws IOException {
        assertThat(send("GET /livez HTTP/1.1\r\nHost: n1\r\n\r\n".repeat(1_000)))
                .contains("HTTP/1.1 400", "CAP-1405");
    }
}
