package io.capstan.overload.admission;

/// Makes background work yield while the node is busy, without starving it.
///
/// The node is busy while other requests wait or are slow. A table's background requests then run
/// one at a time, and the node starts one every [#GAP_NANOS]. One that has waited for half its
/// patience starts in any case, so yielding alone never makes it late.
final class BackgroundPace {
    private static final long GAP_NANOS = 20_000_000;

    /// The node stays busy this long after the last sign of it.
    private static final long BUSY_NANOS = 250_000_000;

    private long busyUntilNanos = Long.MIN_VALUE;
    private long nextStartNanos = Long.MIN_VALUE;

    void markBusy(long now) {
        busyUntilNanos = now + BUSY_NANOS;
    }

    boolean isBusy(long now) {
        return now < busyUntilNanos;
    }

    boolean allows(Lane<?> lane, long now) {
        return lane.kind != LaneKind.BACKGROUND
                || !isBusy(now)
                || (now >= nextStartNanos && lane.window.isEmpty());
    }

    boolean allows(Waiting<?> next, long now) {
        return allows(next.lane(), now) || now - next.queuedNanos() >= next.patienceNanos() / 2;
    }

    void started(long now) {
        nextStartNanos = now + GAP_NANOS;
    }
}
