package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.capstan.core.id.NodeId;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.trace.TraceStage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the export of spans and log lines to a collector.
@Tag("slow")
class OtlpExporterTest {
    private static final ActorAddress ROUTER = ActorAddress.ofNode(new NodeId(1));
    private static final int HTTP_OK = 200;

    private final TraceBuffer book = new TraceBuffer();
    private final List<byte[]> bodies = new CopyOnWriteArrayList<>();
    private final List<String> kinds = new CopyOnWriteArrayList<>();
    private final Queue<Integer> refusals = new ConcurrentLinkedQueue<>();
    private final HttpServer collector;

    OtlpExporterTest() throws IOException {
        collector =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext(
                "/v1/",
                exchange -> {
                    bodies.add(exchange.getRequestBody().readAllBytes());
                    kinds.add(exchange.getRequestHeaders().getFirst("Content-Type"));
                    exchange.sendResponseHeaders(
                            Objects.requireNonNullElse(refusals.poll(), HTTP_OK), -1);
                    exchange.close();
                });
        collector.start();
    }

    @AfterEach
    void close() {
        collector.stop(0);
    }

    private String endpoint() {
        return "http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces";
    }

    private void request(long trace) {
        TraceContext context = new TraceContext(0x0123456789abcdefL, trace, 7);
        book.add(
                new TracePoint(
                        context, TraceStage.ROUTED, ROUTER, "write t2", 1_000, new LogStamp(0, 0)));
        book.add(
                new TracePoint(
                        context, TraceStage.REPLIED, ROUTER, "done", 3_000, new LogStamp(0, 0)));
    }

    private static boolean has(byte[] body, byte[] part) {
        for (int at = 0; at + part.length <= body.length; at++) {
            boolean same = true;
            for (int i = 0; same && i < part.length; i++) same = body[at + i] == part[i];
            if (same) return true;
        }
        return false;
    }

    @Test
    void spansReachTheCollectorAndAreCounted() {
        OtlpExporter export = new OtlpExporter("n1", new SpanSignal(endpoint(), "n1", book));
        request(1);
        request(2);
        export.close();

        assertThat(export.exported()).isEqualTo(2);
        assertThat(export.dropped()).isZero();
        assertThat(kinds).containsOnly("application/x-protobuf");
        byte[] id = {0x01, 0x23, 0x45, 0x67, (byte) 0x89, (byte) 0xab, (byte) 0xcd, (byte) 0xef};
        assertThat(bodies).anyMatch(body -> has(body, id));
        assertThat(bodies)
                .anyMatch(body -> has(body, "write t2, done".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void aBusyCollectorIsAskedAgain() {
        refusals.addAll(List.of(429, 503));
        LogBuffer log = LogBufferTest.newBuffer();
        LogBufferTest.add(log, "a");
        OtlpExporter export = new OtlpExporter("n1", new LogSignal(endpoint(), log));
        export.close();
        assertThat(export.exported()).isOne();
    }

    @Test
    void logLinesReachTheCollectorWithTheirTrace() {
        LogBuffer log = LogBufferTest.newBuffer();
        LogBufferTest.add(log, "before the exporter");
        OtlpExporter export =
                new OtlpExporter("n1", new LogSignal(endpoint().replace("traces", "logs"), log));
        LogEvent traced =
                LogEvent.of(LogEventKind.REQUEST_TRACED, "a get")
                        .with(LogEvent.TRACE, "ab".repeat(16))
                        .with(LogEvent.SPAN, "cd".repeat(8));
        log.add(LogLine.of(traced, null, "n1"));
        export.close();

        assertThat(export.exported()).isEqualTo(2);
        for (String text : List.of("before the exporter", "capstan.request.traced", "hybrid_time"))
            assertThat(bodies).anyMatch(body -> has(body, text.getBytes(StandardCharsets.UTF_8)));
        assertThat(bodies).anyMatch(body -> has(body, HexFormat.of().parseHex("ab".repeat(16))));
    }

    @Test
    void logLinesThatAreOverwrittenOrRefusedAreCounted() {
        LogBuffer log = LogBufferTest.newBuffer();
        for (int i = 0; i < LogBuffer.MAX_LINES + 3; i++) LogBufferTest.add(log, "a");
        OtlpExporter export =
                new OtlpExporter("n1", new LogSignal(endpoint().replace("v1", "v0"), log));
        export.close();

        assertThat(export.exported()).isZero();
        assertThat(export.dropped()).isEqualTo(LogBuffer.MAX_LINES + 3);
    }

    @Test
    void withoutACollectorSpansAreDroppedAndCounted() throws IOException {
        int nobody;
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            nobody = probe.getLocalPort();
        }
        OtlpExporter export =
                new OtlpExporter(
                        "n1",
                        new SpanSignal("http://127.0.0.1:" + nobody + "/v1/traces", "n1", book));
        request(1);
        export.close();

        assertThat(export.exported()).isZero();
        assertThat(export.dropped()).isEqualTo(1);
    }

    @Test
    void overwrittenTracePointsAreCountedAsDropped() {
        for (int i = 0; i < TraceBuffer.CAPACITY / 2 + 5; i++) request(i % 100);
        OtlpExporter export = new OtlpExporter("n1", new SpanSignal(endpoint(), "n1", book));
        export.close();

        assertThat(export.dropped()).isEqualTo(10);
    }
}
