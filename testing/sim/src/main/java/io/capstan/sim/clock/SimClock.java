package io.capstan.sim.clock;

import io.capstan.kernel.port.Clock;
import io.capstan.kernel.time.TimeInterval;

/// One node's clocks: a monotonic clock that may drift, and a wall clock that has an offset and may
/// jump. The monotonic clock stops while the machine is suspended.
///
/// Invariants
/// 1. The monotonic clock never jumps and never runs backward, whatever its rate becomes.
/// 2. While `|offset|` stays within the error bound, the true time lies in [#wall].
///
/// The rate is the deviation from true time in parts per million. A cluster requires that any two
/// of its clocks drift apart by at most `clock.max_drift`; so each clock may use half of that.
public final class SimClock implements Clock {
    /// The wall clock at virtual time zero: an arbitrary moment in 2026.
    public static final long WALL_AT_ZERO_MILLIS = 1_790_000_000_000L;

    private static final long MILLION = 1_000_000;

    private final VirtualTime time;
    private final long errorMillis;

    /// When the monotonic clock showed its base; in the future while the clock is stopped.
    private long virtualBaseNanos;

    private long monotonicBaseNanos;
    private long ratePpm;
    private long offsetMillis;

    /// `zero`: the monotonic clock's reading now. It is arbitrary, so that no code can rely on it.
    public SimClock(VirtualTime time, long zero, long errorMillis) {
        this.time = time;
        this.errorMillis = errorMillis;
        this.virtualBaseNanos = time.nanos();
        this.monotonicBaseNanos = zero;
    }

    @Override
    public long monotonicNanos() {
        long passed = Math.max(0, time.nanos() - virtualBaseNanos);
        return monotonicBaseNanos
                + passed
                + passed / MILLION * ratePpm
                + passed % MILLION * ratePpm / MILLION;
    }

    @Override
    public TimeInterval wall() {
        return TimeInterval.around(wallMillis(), errorMillis);
    }

    /// The wall clock's reading without its error bound.
    public long wallMillis() {
        return actualWallMillis() + offsetMillis;
    }

    /// The true wall time, which the node cannot see.
    public long actualWallMillis() {
        return WALL_AT_ZERO_MILLIS + time.nanos() / MILLION;
    }

    /// The earliest virtual time at which the monotonic clock shows at least `monotonicNanos`, if
    /// its rate does not change.
    public long virtualNanosAt(long monotonicNanos) {
        long ahead = monotonicNanos - monotonicNanos();
        if (ahead <= 0) return time.nanos();
        return Math.max(time.nanos(), virtualBaseNanos)
                + ahead
                - ahead / (MILLION + ratePpm) * ratePpm
                - ahead % (MILLION + ratePpm) * ratePpm / (MILLION + ratePpm)
                + 1;
    }

    /// From now on the monotonic clock runs faster than true time by this much; slower if negative.
    public void setDrift(long partsPerMillion) {
        monotonicBaseNanos = monotonicNanos();
        virtualBaseNanos = Math.max(time.nanos(), virtualBaseNanos);
        ratePpm = partsPerMillion;
    }

    /// Stops the monotonic clock until this virtual time.
    public void suspend(long untilNanos) {
        monotonicBaseNanos = monotonicNanos();
        virtualBaseNanos = Math.max(untilNanos, Math.max(time.nanos(), virtualBaseNanos));
    }

    /// Ends a suspension early.
    public void resume() {
        virtualBaseNanos = Math.min(time.nanos(), virtualBaseNanos);
    }

    /// Sets the wall clock's offset from true time: the clock jumps there.
    public void setOffset(long millis) {
        offsetMillis = millis;
    }
}
