package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// A long poll for the changes of the rows in `keys` that come after `spans`. It goes to the shard
/// in which the first span begins, and is answered with a [FeedPage].
///
/// - `spans`: ascending, each beginning where the one before it ends.
/// - `withPrevious`: whether changes carry the row that they replace.
/// - `maxBytes`: a page ends with the change that reaches this size.
/// - `waitMillis`: how long the replica may wait for a change before it answers without one. Nobody
///   should take that time for slowness, or repeat the poll within it.
@Internal
public record FeedPoll(
        KeyRange keys, List<FeedSpan> spans, boolean withPrevious, int maxBytes, int waitMillis)
        implements Query {
    /// A poll with more spans is refused with `CAP-1405`.
    public static final int MAX_SPANS = 64;

    /// A poll that would wait longer is refused with `CAP-1405`.
    public static final int MAX_WAIT_MILLIS = 10_000;

    public FeedPoll {
        spans = List.copyOf(spans);
        Invariant.check(!spans.isEmpty(), "a poll has no span");
    }

    /// Asks any replica only for its resolved time, which the answer's span then has: the replica
    /// needs no other to answer reads of that time.
    public static FeedPoll ofResolvedTime(KeyRange range) {
        return new FeedPoll(
                KeyRange.ALL, List.of(FeedSpan.completeUntil(range, HybridTime.ZERO)), false, 0, 0);
    }

    public boolean asksOnlyForResolvedTime() {
        return maxBytes == 0 && equals(ofResolvedTime(spans.getFirst().range()));
    }

    /// The routing keys of all spans.
    public KeyRange range() {
        return new KeyRange(spans.getFirst().range().from(), spans.getLast().range().until());
    }

    /// How long the replica may hold the operation back on purpose; 0 unless it is a poll.
    public static long waitNanos(NodeOperation operation) {
        if (operation instanceof Query.Program program) return program.waitMillis() * 1_000_000L;
        return operation instanceof FeedPoll poll ? poll.waitMillis * 1_000_000L : 0;
    }

    /// Why the poll is refused whatever its table; empty if it is acceptable.
    Optional<Refusal> refusal() {
        boolean isWithinLimits =
                spans.size() <= MAX_SPANS
                        && waitMillis <= MAX_WAIT_MILLIS
                        && (maxBytes >= 1 || asksOnlyForResolvedTime())
                        && maxBytes <= Query.MAX_BYTES;
        if (isWithinLimits) return Optional.empty();
        return Refusal.refused(
                ErrorCode.MALFORMED,
                "a poll of a feed has at most "
                        + MAX_SPANS
                        + " spans, waits at most "
                        + MAX_WAIT_MILLIS
                        + " ms, and asks for 1 to "
                        + Query.MAX_BYTES
                        + " bytes; use watch() of the client");
    }
}
