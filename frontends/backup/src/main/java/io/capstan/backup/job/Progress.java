package io.capstan.backup.job;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// How far a job is, and how fast it may go. Several threads may work for it.
public final class Progress {
    /// After a stall, a job makes up for at most this much time.
    private static final long MAX_BURST_NANOS = 100_000_000;

    private final long nanosPerRow;
    private final Consumer<String> notices;
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong allRows = new AtomicLong();
    private volatile String step = "starting";
    private volatile String unit = "";
    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

    /// Creates the progress of a job; a rate of 0 is no limit.
    public Progress(long rowsPerSecond, Consumer<String> notices) {
        nanosPerRow = rowsPerSecond == 0 ? 0 : Duration.ofSeconds(1).toNanos() / rowsPerSecond;
        this.notices = notices;
    }

    public String text() {
        if (unit.isEmpty()) return step;
        return String.format(Locale.ROOT, "%s: %,d %s", step, done.get(), unit);
    }

    /// The rows that it has handled in all its steps.
    public long rows() {
        return allRows.get();
    }

    void begin(String newStep, String newUnit) {
        done.set(0);
        step = newStep;
        unit = newUnit;
    }

    void begin(String newStep, long total, String newUnit) {
        begin(newStep, String.format(Locale.ROOT, "of %,d %s", total, newUnit));
    }

    void advance() {
        done.incrementAndGet();
    }

    void advance(long more) {
        done.addAndGet(more);
    }

    /// Keeps the count.
    void rename(String newStep) {
        step = newStep;
    }

    boolean hasRate() {
        return nanosPerRow != 0;
    }

    /// Waits until the rate allows one more row.
    void throttle() {
        allRows.incrementAndGet();
        if (nanosPerRow == 0) return;
        long earliest = System.nanoTime() - MAX_BURST_NANOS;
        long due = dueNanos.updateAndGet(last -> Math.max(last, earliest) + nanosPerRow);
        while (due > System.nanoTime()) LockSupport.parkNanos(due - System.nanoTime());
    }

    void notice(String text) {
        notices.accept(text);
    }
}
