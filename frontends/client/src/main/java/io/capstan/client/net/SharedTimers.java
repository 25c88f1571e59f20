package io.capstan.client.net;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Runs tasks after a delay, outside any event loop. Long delays are rounded up so that tasks share
/// a timer: each transaction with a lock has one, and each timer wakes a thread twice.
final class SharedTimers {
    private static final long TICK_NANOS = Duration.ofMillis(25).toNanos();
    private static final long MIN_ROUNDED_NANOS = 8 * TICK_NANOS;

    private final Map<Long, CompletableFuture<Boolean>> ticks = new ConcurrentHashMap<>();

    void schedule(Duration delay, Runnable task) {
        long nanos = delay.toNanos();
        if (nanos < MIN_ROUNDED_NANOS) {
            after(nanos, task);
            return;
        }
        long tick = Math.ceilDiv(System.nanoTime() + nanos, TICK_NANOS);
        // Within `compute` the tick cannot pass, so the task never runs on the caller's thread.
        var unused =
                ticks.compute(
                        tick,
                        (key, known) -> {
                            CompletableFuture<Boolean> due = known != null ? known : start(tick);
                            var unusedEnd = due.thenRun(task);
                            return due;
                        });
    }

    private CompletableFuture<Boolean> start(long tick) {
        var due = new CompletableFuture<Boolean>();
        after(
                tick * TICK_NANOS - System.nanoTime(),
                () -> {
                    var unused = ticks.compute(tick, (key, known) -> null);
                    due.complete(true);
                });
        return due;
    }

    private static void after(long nanos, Runnable task) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run).execute(task);
    }
}
