package io.capstan.node.feed;

import io.capstan.core.id.RequestId;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.time.HybridTime;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A poll that a replica has not answered yet.
final class WaitingPoll {
    static final Comparator<WaitingPoll> BY_DUE_TIME =
            Comparator.<WaitingPoll>comparingLong(each -> each.dueNanos)
                    .thenComparing(each -> each.id)
                    .thenComparing(each -> each.shard.slot.shard());

    final ShardFeed shard;
    final RequestId id;
    final FeedPoll poll;

    /// From then on it is answered without changes, too.
    final long dueNanos;

    /// The poll's spans, moved over the time in which nothing has concerned it.
    List<FeedSpan> spans;

    /// Once it is due: the time up to which the replica must know that it lacks no entry.
    @Nullable HybridTime timeToProve;

    WaitingPoll(ShardFeed shard, RequestId id, FeedPoll poll, long nowNanos) {
        this.shard = shard;
        this.id = id;
        this.poll = poll;
        dueNanos = nowNanos + FeedPoll.waitNanos(poll);
        spans = poll.spans();
    }
}
