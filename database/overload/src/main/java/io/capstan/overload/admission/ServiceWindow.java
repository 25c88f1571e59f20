package io.capstan.overload.admission;

import io.capstan.core.id.RequestId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;

/// Limits the requests of one lane that are admitted and not yet answered.
///
/// The time to an answer includes all queues on the way: the log's syncs, the store, followers, and
/// leaders on other nodes. Its lowest mean is the *base*; what exceeds it is queueing. There is no
/// limit until many requests are in service and their answers are slow or missing. Then the limit
/// follows the delay as TCP Vegas's window does.
///
/// For example, with a base of 2 ms, 54 ms are allowed. If 3,000 requests take 300 ms each, the
/// limit becomes 540. That keeps the throughput, and the other requests wait at the entrance.
final class ServiceWindow {
    private static final long MILLI = 1_000_000;
    private static final long INTERVAL_NANOS = 100 * MILLI;
    private static final int MIN_SAMPLES = 16;

    /// Answers may take this much longer than the base, and once more the base up to this.
    private static final long QUEUEING_NANOS = 50 * MILLI;

    /// With fewer requests in service, no limit begins.
    private static final int MIN_LOAD = 64;

    /// Added in every interval, so that the nodes that share a leader all keep a part of it.
    private static final int INCREASE = 8;

    private static final int MIN_LIMIT = 2 * INCREASE;

    /// The lowest limit of a flooded table that makes room for others.
    private static final int MIN_YIELDING_LIMIT = 4;

    private static final int MAX_LIMIT = 65_536;
    private static final int UNLIMITED = 0;

    /// So long without an answer is a stall if all nodes are alive, and else a failure.
    private static final long SILENCE_NANOS = 500 * MILLI;

    /// After this long a request loses its place: it waits for a lock or an election, or was lost.
    private static final long STALE_NANOS = 1_000 * MILLI;

    /// A limit ends when it has not been reached for this long.
    private static final long UNUSED_NANOS = 1_000 * MILLI;

    private final BooleanSupplier allNodesAlive;
    private final boolean tracksAll;

    /// When each was admitted. Without a limit it stays empty, unless it `tracksAll`.
    private final SequencedMap<RequestId, Long> inService = new LinkedHashMap<>();

    private int limit = UNLIMITED;
    private long lastFullNanos;
    private long baseNanos = Long.MAX_VALUE;
    private long meanNanos;
    private int slowIntervals;

    private long intervalStartNanos;
    private long sumNanos;
    private int samples;

    private int unanswered;
    private long silentSinceNanos;

    ServiceWindow(BooleanSupplier allNodesAlive, boolean tracksAll) {
        this.allNodesAlive = allNodesAlive;
        this.tracksAll = tracksAll;
    }

    /// 0 if there is none.
    int limit() {
        return limit;
    }

    long meanNanos() {
        return meanNanos;
    }

    boolean isEmpty() {
        return inService.isEmpty();
    }

    /// Whether fewer than `times` the limit are in service.
    boolean hasRoom(int times) {
        return limit == UNLIMITED || inService.size() < times * limit;
    }

    void started(RequestId id, long now) {
        if (unanswered++ == 0) silentSinceNanos = now;
        if (limit == UNLIMITED && isSilent(now) && allNodesAlive.getAsBoolean())
            begin(MIN_LIMIT, now);
        if (limit == UNLIMITED && !tracksAll) return;
        forgetStale(now);
        inService.putIfAbsent(id, now);
        if (!hasRoom(1)) lastFullNanos = now;
    }

    /// Frees the request's place; false if it had none.
    boolean release(RequestId id) {
        return !inService.isEmpty() && inService.remove(id) != null;
    }

    /// A request has failed. Only a quick failure shows that the lane moves.
    void failed(long tookNanos) {
        if (tookNanos < SILENCE_NANOS) unanswered = 0;
    }

    /// A request was carried out. If `keptPerNano` is positive, the limit falls as far as it can
    /// with that throughput. Returns whether this ends the second or a later slow interval in a
    /// row.
    boolean succeeded(long tookNanos, double keptPerNano, long now) {
        unanswered = 0;
        if (samples++ == 0) intervalStartNanos = now;
        sumNanos += tookNanos;
        long elapsed = now - intervalStartNanos;
        if (samples < MIN_SAMPLES || elapsed < Math.max(INTERVAL_NANOS, sumNanos / samples))
            return false;
        meanNanos = sumNanos / samples;
        baseNanos = Math.min(baseNanos, meanNanos);
        slowIntervals = meanNanos > allowedNanos() ? slowIntervals + 1 : 0;
        if (limit != UNLIMITED) adjust((double) samples / elapsed, keptPerNano, now);
        else if (keptPerNano > 0) begin(sumNanos / elapsed, now);
        else if (slowIntervals >= 2 && sumNanos / elapsed >= MIN_LOAD)
            begin(samples * allowedNanos() / elapsed, now);
        // A few slow requests do not queue behind each other: this is what they take now.
        else if (slowIntervals >= 2 && sumNanos / elapsed < MIN_LIMIT) baseNanos = meanNanos;
        samples = 0;
        sumNanos = 0;
        return slowIntervals >= 2;
    }

    /// Called while requests wait for a place.
    void check(long now) {
        forgetStale(now);
        if (limit == UNLIMITED) return;
        if (!hasRoom(1)) lastFullNanos = now;
        boolean waits = unanswered > 0 && now - silentSinceNanos > SILENCE_NANOS;
        if (waits && !allNodesAlive.getAsBoolean()) end();
    }

    private boolean isSilent(long now) {
        return unanswered > 2 * MIN_LOAD && now - silentSinceNanos > SILENCE_NANOS;
    }

    private long allowedNanos() {
        return baseNanos + Math.min(baseNanos, QUEUEING_NANOS) + QUEUEING_NANOS;
    }

    private void adjust(double servedPerNano, double keptPerNano, long now) {
        if (now - lastFullNanos > UNUSED_NANOS) {
            end();
            return;
        }
        double ratio = (double) allowedNanos() / Math.max(1, meanNanos);
        // So few requests cannot be the cause: the leader has moved away, or the disk is slower.
        if (ratio < 0.5 && limit <= MIN_LIMIT + INCREASE) baseNanos = meanNanos;
        long next = (long) (limit * Math.clamp(ratio, 0.5, 2)) + INCREASE;
        if (lastFullNanos - intervalStartNanos < 0) next = Math.min(next, limit);
        if (keptPerNano > 0)
            next =
                    Math.min(
                            next,
                            servedPerNano > keptPerNano ? limit * 3L / 4 : limit * 9L / 8 + 1);
        limit = Math.clamp(next, keptPerNano > 0 ? MIN_YIELDING_LIMIT : MIN_LIMIT, MAX_LIMIT);
    }

    private void begin(long first, long now) {
        limit = Math.clamp(first, MIN_LIMIT, MAX_LIMIT);
        lastFullNanos = now;
    }

    private void end() {
        limit = UNLIMITED;
        if (!tracksAll) inService.clear();
    }

    private void forgetStale(long now) {
        while (!inService.isEmpty() && now - inService.firstEntry().getValue() > STALE_NANOS)
            inService.pollFirstEntry();
    }
}
