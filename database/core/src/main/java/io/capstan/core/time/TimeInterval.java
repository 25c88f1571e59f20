package io.capstan.core.time;

import io.capstan.core.Invariant;
import java.util.Optional;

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

    /// Whether `millis` has certainly not been reached.
    public boolean isBefore(long millis) {
        return latestMillis < millis;
    }

    /// Whether this interval ends before the other begins, so that the event of this one certainly
    /// happened first.
    public boolean isBefore(TimeInterval other) {
        return latestMillis < other.earliestMillis;
    }

    /// Whether the order of the two is unknown.
    public boolean overlaps(TimeInterval other) {
        return !isBefore(other) && !other.isBefore(this);
    }

    /// The interval in which the true time lies if both clocks keep their bounds. Empty if they
    /// contradict each other; then at least one clock is broken.
    ///
    /// Marzullo, Owicki, "Maintaining the Time in a Distributed System" (1983).
    public Optional<TimeInterval> intersection(TimeInterval other) {
        if (!overlaps(other)) return Optional.empty();
        return Optional.of(
                new TimeInterval(
                        Math.max(earliestMillis, other.earliestMillis),
                        Math.min(latestMillis, other.latestMillis)));
    }

    /// The smallest interval that contains both.
    public TimeInterval hull(TimeInterval other) {
        return new TimeInterval(
                Math.min(earliestMillis, other.earliestMillis),
                Math.max(latestMillis, other.latestMillis));
    }

    public TimeInterval plusMillis(long millis) {
        return new TimeInterval(earliestMillis + millis, latestMillis + millis);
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
