package io.capstan.core.time;

/// A node's Lamport clock. It orders the events of a trace: an event that happened before another
/// has the smaller number. It is unrelated to wall-clock time.
///
/// Invariants: the results of [#tick] strictly increase; after [#observe] of t, every tick is
/// greater than t.
///
/// Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978), rules IR1
/// and IR2.
public final class LamportClock {
    /// The greatest accepted number. One event every nanosecond for a century stays below it.
    private static final long MAX = Long.MAX_VALUE / 2;

    private long last;

    /// The number of a new event of this node.
    public long tick() {
        return ++last;
    }

    /// Advances the clock to the number received with a message. Ignores a number so great that the
    /// next one could overflow, and returns false.
    public boolean observe(long received) {
        if (received < 0 || received > MAX) return false;
        last = Math.max(last, received);
        return true;
    }

    /// The number of the newest event, 0 before the first.
    public long last() {
        return last;
    }
}
