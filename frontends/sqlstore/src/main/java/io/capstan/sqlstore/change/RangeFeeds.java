package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Feed;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.TransientRow;
import io.capstan.sql.layout.VersionCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// The feeds of several ranges of keys, as one. With a first scan, it gives only the scanned rows.
final class RangeFeeds implements SqlHistory.Changes {
    record Range(String keyspace, KeyRange keys) {
        /// Both end at a key.
        Range span(Range other) {
            return new Range(
                    keyspace,
                    new KeyRange(
                            keys.from().compareTo(other.keys.from()) < 0
                                    ? keys.from()
                                    : other.keys.from(),
                            keys.until().compareTo(other.keys.until()) > 0
                                    ? keys.until()
                                    : other.keys.until()));
        }
    }

    private static final class Source {
        final Feed feed;
        HybridTime resolved;
        @Nullable CompletableFuture<FeedBatch> requested;

        Source(Feed feed, HybridTime resolved) {
            this.feed = feed;
            this.resolved = resolved;
        }

        CompletableFuture<FeedBatch> request(Duration timeout) {
            if (requested == null) requested = feed.nextAsync(timeout).toCompletableFuture();
            return requested;
        }
    }

    /// So many feeds with the usual buffer would take the memory that one reader may have.
    private static final int SHARE_OF_USUAL_BUFFER = 4;

    private final CapstanClient client;
    private final boolean onlyScans;
    private final List<Source> sources = new ArrayList<>();

    /// `resolved` holds until the feeds tell more.
    RangeFeeds(CapstanClient client, List<Range> ranges, FeedOptions options, HybridTime resolved) {
        this.client = client;
        onlyScans = options.hasFirstScan();
        FeedOptions shared = options.sharedAmong(SHARE_OF_USUAL_BUFFER * ranges.size());
        try {
            for (Range range : ranges)
                sources.add(
                        new Source(
                                FeedHistory.call(() ->
                                        client.watch(
                                                range.keyspace(),
                                                shared.withKeys(
                                                        range.keys().from(),
                                                        range.keys().until()))),
                                resolved));
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    HybridTime latestStart() {
        return sources.stream()
                .map(source -> source.feed.cursor().startTime())
                .reduce(HybridTime.ZERO, HybridTime::max);
    }

    @Override
    public List<SqlHistory.Change> next(Duration timeout) {
        CompletableFuture<Boolean> any = client.runtime().newFuture();
        var _ =
                CompletableFuture.anyOf(
                                sources.stream()
                                        .map(source -> source.request(timeout))
                                        .toArray(CompletableFuture<?>[]::new))
                        .whenComplete((_, _) -> any.complete(true));
        any.join();
        List<SqlHistory.Change> changes = new ArrayList<>();
        for (Source source : sources) {
            CompletableFuture<FeedBatch> requested = source.request(timeout);
            if (!requested.isDone()) continue;
            FeedBatch batch = FeedHistory.call(() -> batchOf(requested));
            source.requested = null;
            source.resolved = batch.resolved().orElse(source.resolved);
            for (FeedChange change : batch.changes()) add(change, changes);
        }
        return changes;
    }

    private static FeedBatch batchOf(CompletableFuture<FeedBatch> done) {
        try {
            return done.join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof CapstanException failure ? failure : wrapped;
        }
    }

    private void add(FeedChange change, List<SqlHistory.Change> changes) {
        Bytes before = valueOf(change.previous());
        Bytes after = valueOf(change.row());
        if (change.isFromScan() == onlyScans
                && (before != null || after != null || TransientRow.isPiece(change.key())))
            changes.add(
                    new SqlHistory.Change(
                            PartitionedKeys.original(change.key()), change.time(), before, after));
    }

    private static @Nullable Bytes valueOf(Optional<Row> stored) {
        return stored.filter(row -> !VersionCopy.isCopy(row.key(), row.value()))
                .map(Row::value)
                .orElse(null);
    }

    @Override
    public HybridTime resolved() {
        return sources.stream()
                .map(source -> source.resolved)
                .reduce(HybridTime.MAX, HybridTime::min);
    }

    @Override
    public void close() {
        sources.forEach(source -> source.feed.close());
    }
}
