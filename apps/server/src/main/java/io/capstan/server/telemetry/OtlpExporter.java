package io.capstan.server.telemetry;

import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Sends the node's spans to a collector by OTLP over HTTP. It runs on its own thread and reads the
/// [TraceBuffer] like any other reader, so it never affects the host.
///
/// A trace is sent once this node has recorded nothing new for it for [#QUIET_MICROS]; later spans
/// are sent separately. Dropped and counted are: trace points overwritten before they were read,
/// traces beyond [#MAX_PENDING_TRACES], and spans that the collector did not accept within
/// [#TIMEOUT].
final class OtlpExporter implements AutoCloseable {
    static final int MAX_PENDING_TRACES = 1_024;
    static final long QUIET_MICROS = 1_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 500;

    private final OtlpHttpSpanExporter exporter;
    private final String node;
    private final TraceBuffer traceBuffer;
    private final Map<String, List<TracePoint>> pending = new LinkedHashMap<>();
    private final AtomicLong exported = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private long readCount;

    /// `endpoint`: the full URL, such as `http://127.0.0.1:4318/v1/traces`.
    OtlpExporter(String endpoint, String node, TraceBuffer traceBuffer) {
        this.node = node;
        this.traceBuffer = traceBuffer;
        exporter =
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(endpoint)
                        .setTimeout(TIMEOUT)
                        .setRetryPolicy(null)
                        .build();
        thread = Thread.ofPlatform().name("capstan-otlp-" + node).daemon().start(this::run);
    }

    private void run() {
        try {
            boolean last = false;
            while (!last) {
                last = closing.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
                readNewPoints();
                send(takeCompleted(last ? Long.MAX_VALUE : wallMicros() - QUIET_MICROS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readNewPoints() {
        long written = traceBuffer.writtenCount();
        List<TracePoint> fresh = traceBuffer.since(readCount);
        dropped.addAndGet(Math.max(0, written - readCount - fresh.size()));
        readCount = Math.max(written, readCount + fresh.size());
        for (TracePoint one : fresh) {
            String trace = one.trace().id();
            if (pending.size() >= MAX_PENDING_TRACES && !pending.containsKey(trace))
                dropped.incrementAndGet();
            else pending.computeIfAbsent(trace, _ -> new ArrayList<>()).add(one);
        }
    }

    /// Removes and returns the spans of traces without new points since `quietSince`.
    private List<SpanData> takeCompleted(long quietSince) {
        List<SpanData> spans = new ArrayList<>();
        pending.values()
                .removeIf(points -> {
                    if (points.getLast().micros() > quietSince) return false;
                    for (Span span : SpanBuilder.build(points)) spans.add(new OtlpSpan(span, node));
                    return true;
                });
        return spans;
    }

    private void send(List<SpanData> spans) {
        if (spans.isEmpty()) return;
        CompletableResultCode result = exporter.export(spans);
        result.join(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        (result.isSuccess() ? exported : dropped).addAndGet(spans.size());
    }

    private static long wallMicros() {
        return System.currentTimeMillis() * 1_000;
    }

    /// The number of spans that the collector has accepted.
    long exported() {
        return exported.get();
    }

    long dropped() {
        return dropped.get();
    }

    /// Sends the remaining spans, then stops.
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join(TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        exporter.shutdown();
    }
}
