package io.capstan.core.feed;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedSpan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a feed that one poll at a time asks for: the keys of one shard, once the answers
/// have shown where shards end.
final class PolledRange {
    /// What the reader has taken.
    List<FeedSpan> spans;

    /// The answer that the reader has not taken yet. No poll is sent meanwhile.
    @Nullable FeedPage page;

    /// The number of the last poll.
    long pollNumber;

    /// Where the shard of the last answer ended.
    Bytes shardEnd;

    /// Whether a shard has answered for the whole range since the feed got its start time.
    boolean isConfirmed;

    /// Whether the last answer has left something over.
    boolean hasMore = true;

    /// Why the last poll has failed, and when the next may be sent; null if it has not failed.
    @Nullable Retry retry;

    record Retry(String reason, long atNanos) {}

    PolledRange(List<FeedSpan> spans, boolean isConfirmed) {
        this.spans = spans;
        this.isConfirmed = isConfirmed;
        shardEnd = until();
    }

    Bytes from() {
        return spans.getFirst().range().from();
    }

    Bytes until() {
        return spans.getLast().range().until();
    }
}
