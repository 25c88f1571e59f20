package io.capstan.cql.session;

import io.capstan.serving.cluster.GatewayLoop;

/// The times and random numbers of one node's statements.
///
/// The wall clock has only milliseconds, so the monotonic clock supplies the microseconds.
/// Otherwise two nodes could order a client's successive writes wrongly within one millisecond.
final class NodeClock {
    /// A time further ahead came from a clock that has been corrected since.
    private static final long MAX_LEAD_MICROS = 5_000_000;

    private final GatewayLoop loop;
    private long offsetMicros;
    private long lastMicros;

    NodeClock(GatewayLoop loop) {
        this.loop = loop;
    }

    long nextMicros() {
        long wall = loop.wallMillis() * 1000;
        long monotonic = loop.monotonicNanos() / 1000;
        offsetMicros = Math.clamp(monotonic + offsetMicros, wall, wall + 999) - monotonic;
        if (lastMicros - wall > MAX_LEAD_MICROS) lastMicros = 0;
        lastMicros = Math.max(lastMicros + 1, monotonic + offsetMicros);
        return lastMicros;
    }

    long randomLong() {
        return loop.randomLong();
    }
}
