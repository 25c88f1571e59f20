package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.time.HybridTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the changes of a shard with a log for its feeds, one bounded step at a time: from memory
/// for a reader that keeps up, and from the stored versions for one that is behind.
///
/// It belongs to one state and one pair of bounds. After a snapshot, a split or a merge, the new
/// object knows no recent changes.
public final class ShardChanges {
    /// What one step has found, and where the reader stands after it. `examined` is its cost.
    public record Step(
            List<FeedChange> changes, List<FeedSpan> spans, boolean hasMore, int examined) {}

    private final StoredChanges stored;
    private @Nullable RecentChanges recent;

    /// No stored version is later. It spares the readers of a quiet shard a pass over its rows.
    private HybridTime lastWrite = HybridTime.ZERO;

    ShardChanges(StoredChanges stored) {
        this.stored = stored;
    }

    /// The state was opened with the entries up to this stamp.
    void openedAt(HybridTime stamp) {
        lastWrite = stamp;
    }

    /// The store has a new version.
    void written(Bytes routingKey, HybridTime time, Bytes version) {
        lastWrite = HybridTime.max(lastWrite, time);
        if (recent != null) recent.add(routingKey, time, version);
    }

    void written(LoadedVersions block) {
        lastWrite = HybridTime.max(lastWrite, block.stamp());
        for (int i = 0; recent != null && i < block.size(); i++)
            recent.add(block.puts().key(i), block.stamp(), block.value(i));
    }

    /// The store has versions of this time that are too many to be reported. Readers that lack them
    /// go to the store.
    void writtenUnreported(HybridTime time) {
        lastWrite = HybridTime.max(lastWrite, time);
        if (recent != null) recent.lacks(time);
    }

    /// From now on the latest changes stay in memory, up to so many bytes.
    public void keepRecent(long maxBytes) {
        if (recent == null) recent = new RecentChanges(lastWrite);
        recent.limitTo(maxBytes);
    }

    public void forgetRecent() {
        recent = null;
    }

    /// The next changes after `spans`, which lie within the shard, up to `resolved`.
    ///
    /// The caller makes sure that the store has every version from the spans' times up to
    /// `resolved`, and that no further one will get such a time.
    public Step read(FeedPoll poll, List<FeedSpan> spans, HybridTime resolved) {
        ChangePage page = new ChangePage(poll, stored);
        List<FeedSpan> reached = advance(spans, resolved, page);
        boolean hasMore =
                !reached.equals(spans)
                        && (FeedSpans.needScan(reached)
                                || resolved.isAfter(FeedSpans.earliest(reached)));
        return new Step(page.changes(), reached, hasMore, page.examined());
    }

    private List<FeedSpan> advance(List<FeedSpan> spans, HybridTime resolved, ChangePage page) {
        for (FeedSpan span : spans)
            if (span.needsScan())
                return span.time().isAfter(resolved)
                        ? spans
                        : FeedSpans.with(spans, stored.scan(span, page));
        if (recent != null && recent.hasAllAfter(FeedSpans.earliest(spans)))
            return recent.read(spans, resolved, page);
        return catchUp(spans, resolved, page);
    }

    /// A pass over the rows keeps the time that its first step has chosen. If each step took the
    /// resolved time, each would leave a span of its own in the cursor.
    private List<FeedSpan> catchUp(List<FeedSpan> spans, HybridTime resolved, ChangePage page) {
        HybridTime latest = FeedSpans.latest(spans);
        if (latest.isAfter(resolved)) return spans;
        HybridTime target = spans.size() > 1 ? latest : resolved;
        for (FeedSpan span : spans)
            if (target.isAfter(span.time()))
                return FeedSpans.with(spans, stored.changes(span, target, page));
        return FeedSpans.joined(spans);
    }
}
