package io.capstan.transaction.participant;

/// The time in which a leader was running, which is what counts against the leases of locks.
///
/// A leader that was paused could not hear renewals, so their absence says nothing about a holder.
/// While a leader has locks it reads this clock every few milliseconds; a longer step is a pause.
/// No guarantee depends on a lease ending in time.
final class LeaseClock {
    /// Of a longer step, only this much counts.
    private static final long MAX_STEP_NANOS = 100_000_000;

    private long lastMonotonicNanos;
    private long runningNanos;

    long nanosAt(long monotonicNanos) {
        runningNanos += Math.clamp(monotonicNanos - lastMonotonicNanos, 0, MAX_STEP_NANOS);
        lastMonotonicNanos = monotonicNanos;
        return runningNanos;
    }
}
