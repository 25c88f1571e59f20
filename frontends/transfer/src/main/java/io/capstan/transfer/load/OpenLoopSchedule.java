package io.capstan.transfer.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// An open loop: row number i is due i / rate seconds after the first, whatever became of the rows
/// before it. Due times do not move when the import falls behind, so that a pause of the cluster
/// shows in the latency of every row that was due during it.
///
/// Tene, "How NOT to Measure Latency" (2013): coordinated omission.
public final class OpenLoopSchedule {
    /// The most rows a second that can be asked for.
    public static final int MAX_RATE = 1_000_000;

    private final int rate;
    private final long begun = System.nanoTime();
    private long rows;

    /// `rate`: rows a second, 1 to [#MAX_RATE].
    public OpenLoopSchedule(int rate) {
        this.rate = rate;
    }

    /// Waits until the next row is due. Returns that time, as of [System#nanoTime].
    long next() throws InterruptedException {
        long due = begun + dueAfter(rows++, rate);
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
            if (Thread.interrupted()) throw new InterruptedException();
        }
        return due;
    }

    /// When row number `row` (from 0) is due, in nanoseconds after the first.
    static long dueAfter(long row, int rate) {
        long second = TimeUnit.SECONDS.toNanos(1);
        return row / rate * second + row % rate * second / rate;
    }
}
