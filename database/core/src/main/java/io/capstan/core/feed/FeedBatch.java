package io.capstan.core.feed;

import io.capstan.core.request.FeedChange;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// What a feed delivers at once.
///
/// - `changes`: for each key in the order in which they happened. There may be none.
/// - `resolved`: with this batch the reader has every change up to this time, and all later batches
///   have only later ones. Empty during the first scan, and in leaderless tables.
public record FeedBatch(List<FeedChange> changes, Optional<HybridTime> resolved) {
    public FeedBatch {
        changes = List.copyOf(changes);
    }
}
