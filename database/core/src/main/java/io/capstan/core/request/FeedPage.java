package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import java.util.List;

/// The answer to a [FeedPoll].
///
/// - `changes`: those between the poll's spans and `spans`; for each key the oldest first.
/// - `spans`: where the reader stands once it has the changes. They cover the poll's spans as far
///   as the shard reaches.
/// - `shardEnd`: the routing key at which the shard ends; empty for the last one.
/// - `laterShards`: where some further shards within the poll begin, ascending. It is only a hint.
/// - `hasMore`: whether the next poll would make progress at once.
@Internal
public record FeedPage(
        List<FeedChange> changes,
        List<FeedSpan> spans,
        Bytes shardEnd,
        List<Bytes> laterShards,
        boolean hasMore)
        implements Result {
    public FeedPage {
        changes = List.copyOf(changes);
        spans = List.copyOf(spans);
        laterShards = List.copyOf(laterShards);
        Invariant.check(!spans.isEmpty(), "a page has no span");
    }
}
