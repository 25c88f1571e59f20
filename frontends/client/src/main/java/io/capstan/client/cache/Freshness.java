package io.capstan.client.cache;

import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Turns a feed's resolved time into a moment of the client's monotonic clock: the feed has
/// delivered every write that was acknowledged before it. The client's wall clock plays no part.
///
/// A request is sent at the moment m, and the node that answers has the time H. So at m the true
/// time was at most H plus the clock error. A timestamp is ahead of the true time by at most twice
/// that error. So every write that was acknowledged before m has a timestamp up to H plus three
/// errors, and a resolved time beyond that vouches for m.
final class Freshness {
    /// Beyond so many waiting moments, new ones are ignored.
    private static final int MAX_WAITING = 256;

    /// Moments closer together than this add nothing worth their memory.
    private static final long MIN_DISTANCE_NANOS = 20_000_000;

    /// The monotonic clock may be slow by one part in so many.
    private static final int DRIFT_PARTS = 50;

    private record Moment(long nanos, HybridTime latestStamp) {}

    private final long errorMillis;
    private final ArrayDeque<Moment> waiting = new ArrayDeque<>();
    private @Nullable Moment proven;

    Freshness(Duration clockError) {
        errorMillis = clockError.toMillis();
    }

    void answered(long sentNanos, HybridTime nodeTime) {
        Moment last = waiting.isEmpty() ? proven : waiting.getLast();
        if (waiting.size() == MAX_WAITING
                || (last != null && sentNanos - last.nanos() < MIN_DISTANCE_NANOS)) return;
        waiting.add(new Moment(sentNanos, nodeTime.plusMillis(3 * errorMillis + 1)));
    }

    void resolved(HybridTime time) {
        while (!waiting.isEmpty() && !waiting.element().latestStamp().isAfter(time))
            proven = waiting.remove();
    }

    /// Whether the feed has delivered all writes that were acknowledged longer ago than `bound`.
    boolean proves(Duration bound, long nowNanos) {
        return proven != null && age(proven, nowNanos).compareTo(bound) <= 0;
    }

    /// No clock of the cluster is past this time.
    HybridTime latestTime(long nowNanos) {
        return proven == null
                ? HybridTime.MAX
                : proven.latestStamp().plusMillis(age(proven, nowNanos).toMillis() + 1);
    }

    private static Duration age(Moment moment, long nowNanos) {
        long measured = nowNanos - moment.nanos();
        return Duration.ofNanos(measured + measured / DRIFT_PARTS);
    }
}
