package io.capstan.overload.admission;

/// Limits the requests that one turn of the node admits, so that turns stay short.
///
/// Whatever arrives during a turn waits in the sockets and the inbox, heartbeats included. Without
/// a limit, each turn of a node with three times its load is three times as long as the one before.
final class TurnBudget {
    /// Every turn may admit this many, however long it takes.
    static final int MIN = 4;

    static final int MAX = 1_024;

    private static final long TARGET_NANOS = 20_000_000;

    /// The target while a flooded table makes room for others.
    private static final long SHORT_TARGET_NANOS = 1_000_000;

    private static final int SMOOTHING = 16;

    private int limit = MAX;
    private int admitted;
    private int admittedLastTurn;

    /// The shortest turn since the limit was last too low to help. If other work makes all turns
    /// long, clients still get as much time again.
    private long baseNanos;

    int remaining() {
        return limit - admitted;
    }

    void admit() {
        admitted++;
    }

    /// The turn admits no more.
    void close() {
        admittedLastTurn = admitted;
        admitted = 0;
    }

    void turnTook(long nanos, boolean keepShort) {
        int used = admittedLastTurn;
        admittedLastTurn = 0;
        if (used == 0) return;
        baseNanos = Math.min(baseNanos, nanos);
        long allowed = Math.max(keepShort ? SHORT_TARGET_NANOS : TARGET_NANOS, 2 * baseNanos);
        long fitting = Math.min(MAX, used * allowed / Math.max(1, nanos));
        if (nanos > allowed && limit == MIN) baseNanos = nanos;
        limit = Math.clamp(nextLimit(used, fitting), MIN, MAX);
    }

    /// `fitting`: how many requests like those of the last turn would fit into the allowed time.
    private long nextLimit(int used, long fitting) {
        // A pause of the process looks the same, so one long turn only halves what it admitted.
        if (fitting < used && used >= MIN) return Math.max(used / 2, fitting);
        if (used >= limit) return Math.min(2L * limit, fitting);
        // Turns that are not full prepare the limit for a burst.
        return limit + Math.floorDiv(fitting - limit, SMOOTHING);
    }
}
