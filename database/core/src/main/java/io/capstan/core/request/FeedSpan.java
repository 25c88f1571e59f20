package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;

/// How far a feed has come in one range of routing keys.
///
/// - `time`: the reader has every change up to this time, and no later one. [HybridTime#ZERO] while
///   the feed has no start time yet.
/// - `needsScan`: the reader still lacks the rows as they were at `time`.
/// - `position`: takes the place of `time` in a leaderless table; only its replicas understand it.
@Internal
public record FeedSpan(KeyRange range, HybridTime time, boolean needsScan, Bytes position) {
    /// The reader has everything in the range up to this time.
    public static FeedSpan completeUntil(KeyRange range, HybridTime time) {
        return new FeedSpan(range, time, false, Bytes.EMPTY);
    }

    public FeedSpan withRange(KeyRange other) {
        return new FeedSpan(other, time, needsScan, position);
    }

    public FeedSpan withTime(HybridTime other) {
        return new FeedSpan(range, other, needsScan, position);
    }
}
