package io.capstan.server.telemetry;

import io.capstan.server.port.Supervisor;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.RetryPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Sends a node's spans or log lines to a collector by OTLP over HTTP. It runs on its own thread
/// and reads the node's buffer like any other reader, so it never affects the host.
///
/// Dropped and counted are items that left the buffer before they were read, and those that the
/// collector did not accept within [#TIMEOUT].
final class OtlpExporter implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// For 429, 502, 503 and 504, within the timeout. A collector that is gone must not delay a
    /// node that stops.
    static final RetryPolicy RETRIES =
            RetryPolicy.builder()
                    .setMaxAttempts(5)
                    .setInitialBackoff(Duration.ofMillis(100))
                    .setBackoffMultiplier(3)
                    .setRetryExceptionPredicate(_ -> false)
                    .build();

    private static final long POLL_MILLIS = 500;

    /// The items to send now, and how many were lost since the last batch.
    record Batch<T>(List<T> items, long lost) {}

    /// One kind of items, with their buffer and their collector.
    interface Signal<T> {
        /// `isLast`: the node stops, so nothing may be held back.
        Batch<T> take(boolean isLast);

        CompletableResultCode send(List<T> items);

        void shutdown();
    }

    private final Signal<?> signal;
    private final AtomicLong exported = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;

    OtlpExporter(String node, Signal<?> signal) {
        this.signal = signal;
        thread =
                Thread.ofPlatform()
                        .name("capstan-otlp-" + node)
                        .daemon()
                        .start(() -> Supervisor.run(this::run, () -> closing.getCount() == 0));
    }

    private void run() {
        try {
            boolean last = false;
            while (!last) {
                last = closing.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
                export(signal, last);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> void export(Signal<T> from, boolean isLast) {
        Batch<T> batch = from.take(isLast);
        dropped.addAndGet(batch.lost());
        if (batch.items().isEmpty()) return;
        CompletableResultCode result = from.send(batch.items());
        result.join(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        (result.isSuccess() ? exported : dropped).addAndGet(batch.items().size());
    }

    /// The number of items that the collector has accepted.
    long exported() {
        return exported.get();
    }

    long dropped() {
        return dropped.get();
    }

    /// Sends the remaining items, then stops.
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join(TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        signal.shutdown();
    }
}
