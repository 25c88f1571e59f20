package io.capstan.node.host;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Clock;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.HybridClock;
import io.capstan.kernel.time.TimeInterval;

/// The node's clocks: the two clocks of the machine, and the hybrid clock.
final class HostClock {
    private final Clock clock;
    private final HybridClock hybrid;
    private long monotonicNanos;
    private TimeInterval wall;
    private long behindMillis;

    /// `maxErrorMillis`: how far a wall clock may be off. Two clocks can then differ by twice that,
    /// and new leaders and commit wait add it once more. A time further ahead is refused.
    HostClock(Clock clock, long maxErrorMillis) {
        this.clock = clock;
        hybrid = new HybridClock(3 * maxErrorMillis);
        monotonicNanos = clock.monotonicNanos();
        wall = clock.wall();
    }

    HybridClock hybrid() {
        return hybrid;
    }

    /// Reads the machine's clocks. Call it after the inputs of a turn are taken, and before any of
    /// them is processed.
    void read() {
        monotonicNanos = clock.monotonicNanos();
        wall = clock.wall();
    }

    long monotonicNanos() {
        return monotonicNanos;
    }

    /// The wall time of the last reading.
    TimeInterval wall() {
        return wall;
    }

    long wallMillis() {
        return wall.millis();
    }

    /// The turn's time, later than every hybrid time observed so far.
    CurrentTime now() {
        HybridTime time = hybrid.tick(wall.millis());
        behindMillis = Math.max(behindMillis, time.millis() - wall.millis());
        return new CurrentTime(monotonicNanos, wall, time);
    }

    /// The time of a call. That of the last turn could lie within a lease that has ended since.
    CurrentTime readNow() {
        read();
        return now();
    }

    /// The most that the hybrid clock was ahead of the wall clock since the last call. It follows
    /// the fastest clock of the cluster, less the time that a frame travels.
    long takeBehindMillis() {
        long most = behindMillis;
        behindMillis = 0;
        return most;
    }
}
