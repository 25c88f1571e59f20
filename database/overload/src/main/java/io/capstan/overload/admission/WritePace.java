package io.capstan.overload.admission;

import io.capstan.core.request.NodeOperation;

/// Slows the writes of a node's lanes while its store is behind, so that the store never has to
/// stop. Lanes that write little do not notice it.
///
/// The *peak* is the most that one lane has lately written in a second. Each lane may write `2 *
/// peak * (1 - backlog)²`. For example, a lane has written 16 MB in one second, and the store keeps
/// up with 8. The backlog then grows to 0.5, and stays there.
///
/// The limit follows the backlog directly. One that kept falling until the backlog fell would
/// swing, because a compaction shows its progress only at its end.
final class WritePace {
    private static final long SECOND = 1_000_000_000;

    /// The peak is assumed to be at least this, in bytes a second.
    private static final double MIN_PEAK = 4 << 20;

    /// Each lane may always write this many bytes a second.
    private static final double MIN_RATE = 256 << 10;

    /// What remains of the peak after a second. So a lasting backlog slowly returns to 0.3.
    private static final double PEAK_DECAY = 0.98;

    /// A lane that has paused may catch up with this much time at once.
    private static final long BURST_NANOS = 25_000_000;

    /// No write, however large, holds back its lane for longer.
    private static final long MAX_DEBT_NANOS = SECOND;

    /// What one lane has written.
    static final class Account {
        private long paidUntilNanos = Long.MIN_VALUE;
        private long secondStartNanos;
        private long bytesInSecond;
    }

    private double backlog;
    private double peak;
    private long peakNanos;

    /// From 0, when the store keeps up, to 1, when it is about to stop.
    void setBacklog(double backlog) {
        this.backlog = backlog;
    }

    boolean allows(Account lane, NodeOperation next, long now) {
        return backlog == 0 || now >= lane.paidUntilNanos || !RequestClasses.leadsToWrites(next);
    }

    void started(Account lane, NodeOperation operation, long now) {
        long bytes = RequestClasses.writtenBytes(operation);
        if (bytes == 0) return;
        measure(lane, bytes, now);
        if (backlog == 0) return;
        double rate = Math.max(MIN_RATE, 2 * peakAt(now) * (1 - backlog) * (1 - backlog));
        long from = Math.max(lane.paidUntilNanos, now - BURST_NANOS);
        lane.paidUntilNanos = Math.min(from + (long) (bytes / rate * SECOND), now + MAX_DEBT_NANOS);
    }

    private void measure(Account lane, long bytes, long now) {
        if (Math.abs(now - lane.secondStartNanos) >= SECOND) {
            peak = peakAt(now);
            peakNanos = now;
            lane.secondStartNanos = now;
            lane.bytesInSecond = 0;
        }
        lane.bytesInSecond += bytes;
        peak = Math.max(peak, (double) lane.bytesInSecond);
    }

    private double peakAt(long now) {
        long seconds = Math.max(0, now - peakNanos) / SECOND;
        return Math.max(
                MIN_PEAK,
                seconds == 0 ? peak : peak * StrictMath.pow(PEAK_DECAY, (double) seconds));
    }
}
