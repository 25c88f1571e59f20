package io.capstan.kernel.time;

import io.capstan.core.Invariant;

/// A reading of a wall clock with its error bound. The true time lies within `[earliestMillis,
/// latestMillis]`, in milliseconds since 1970, as long as the clock keeps that bound.
///
/// Corbett et al., "Spanner" (2012), section 3 (TrueTime).
public record TimeInterval(long earliestMillis, long latestMillis) {
    public TimeInterval {
        Invariant.check(
                earliestMillis <= latestMillis, "interval %s..%s", earliestMillis, latestMillis);
    }

    public static TimeInterval around(long wallMillis, long errorMillis) {
        return new TimeInterval(wallMillis - errorMillis, wallMillis + errorMillis);
    }

    /// The clock's own reading, which is the middle of the interval.
    public long millis() {
        return earliestMillis + (latestMillis - earliestMillis) / 2;
    }

    /// Whether `millis` has certainly passed.
    public boolean isAfter(long millis) {
        return earliestMillis > millis;
    }

    /// How long a commit stamped `stampMillis` must still wait before it may become visible, in
    /// milliseconds; 0 once the stamp has certainly passed.
    ///
    /// If two commits are each stamped with the latest moment of their clock and become visible
    /// after this wait, the one that began after the other was visible has the greater stamp
    /// (Spanner, section 4.2.1, commit wait).
    public long commitWaitMillis(long stampMillis) {
        return Math.max(0, stampMillis - earliestMillis + 1);
    }
}
