package io.capstan.client;

import io.capstan.core.time.HybridTime;

/// Estimates the cluster's time from the frames of its nodes. Requests take their start and expiry
/// from it, so the client's own wall clock may be wrong.
///
/// It uses the wall clock while that is close to the estimate; otherwise the last reported time
/// plus the time since.
final class ClusterClock {
    /// As far off, in milliseconds, as the wall clock of a healthy machine may be (the default of a
    /// node's `clock.max_error`).
    static final long MAX_ERROR_MILLIS = 250;

    /// How long a reported time overrules a wall clock that disagrees: while a machine sleeps, its
    /// monotonic clock may stand still.
    private static final long FRESH_NANOS = 10_000_000_000L;

    /// About the year 4199. A wall clock beyond it counts as this, so that a deadline later is
    /// still a time.
    private static final long MAX_MILLIS = 1L << 46;

    private HybridTime newest = HybridTime.ZERO;
    private long reportedMillis;
    private long reportedNanos;

    /// A node's frame came in at `now`, sent at the hybrid time `reported`.
    void observe(HybridTime reported, long now) {
        if (reported.equals(HybridTime.ZERO)) return;
        newest = HybridTime.max(newest, reported);
        reportedMillis = reported.millis();
        reportedNanos = now;
    }

    /// The newest time that any node has reported; zero before the first frame.
    HybridTime newest() {
        return newest;
    }

    /// Whether [#at] is the cluster's time, and no guess.
    boolean isKnown(long now, long wallMillis) {
        if (newest.equals(HybridTime.ZERO)) return false;
        return now - reportedNanos <= FRESH_NANOS || isNear(wallMillis, estimate(now));
    }

    /// The cluster's time at `now`, when the client's wall clock says `wallMillis`.
    HybridTime at(long now, long wallMillis) {
        if (newest.equals(HybridTime.ZERO))
            return HybridTime.ofMillis(Math.clamp(wallMillis, 0, MAX_MILLIS));
        long estimate = estimate(now);
        long millis = isNear(wallMillis, estimate) ? wallMillis : estimate;
        return HybridTime.ofMillis(Math.max(millis, newest.millis()));
    }

    /// Whether a request that began at `now` was given a start that no clock of the cluster had.
    boolean isWrong(HybridTime start, long now) {
        return !newest.equals(HybridTime.ZERO) && !isNear(start.millis(), estimate(now));
    }

    private long estimate(long now) {
        return reportedMillis + (now - reportedNanos) / 1_000_000;
    }

    /// Two clocks that are both set may differ by twice what one may be off.
    private static boolean isNear(long millis, long other) {
        return Math.abs(millis - other) <= 2 * MAX_ERROR_MILLIS;
    }
}
