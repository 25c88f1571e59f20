package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.TransientRow;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.type.SqlType;
import io.capstan.sqlstore.StoreFailures;
import io.capstan.sqlstore.change.RangeFeeds.Range;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The history of a database, from feeds that hold no versions themselves: the reader's slot does
/// that.
record FeedHistory(CapstanClient client, String database, WaitLimit limit) implements SqlHistory {
    private static final Duration POLL = Duration.ofMillis(100);

    private static final FeedOptions OPTIONS =
            FeedOptions.DEFAULT.withResolvedInterval(POLL).withMaxLag(Duration.ZERO);

    /// More tables than these share one feed for each keyspace, which also brings the index entries
    /// between them.
    private static final int MAX_SEPARATE_FEEDS = 16;

    @Override
    public long databaseId() {
        return call(() ->
                client.tables().stream()
                        .filter(table -> table.name().equals(KeyspaceNames.ofDatabase(database)))
                        .mapToLong(table -> table.id().value())
                        .findFirst()
                        .orElse(0));
    }

    /// A feed that starts now has the latest time of its shards. Once a shard has resolved a time,
    /// no commit gets an earlier one there.
    @Override
    public HybridTime settle() {
        List<Range> all =
                call(client::tables).stream()
                        .filter(this::hasCommits)
                        .map(table -> new Range(table.name(), KeyRange.ALL))
                        .toList();
        HybridTime time;
        try (var now = new RangeFeeds(client, all, OPTIONS, HybridTime.ZERO)) {
            time = HybridTime.ofMillis(now.latestStart().millis() + 1).previous();
        }
        try (var later =
                new RangeFeeds(client, all, OPTIONS.withStartTime(time), HybridTime.ZERO)) {
            while (!later.resolved().isAfter(time)) {
                limit.check();
                var _ = later.next(POLL);
            }
        }
        return time;
    }

    private boolean hasCommits(TableEntry table) {
        return KeyspaceNames.databaseOf(table.name()).filter(database::equals).isPresent()
                && table.policy().has(Trait.TRANSACTIONS);
    }

    @Override
    public Catalogs catalogs(HybridTime start) {
        CatalogFeed feed =
                call(() ->
                        new CatalogFeed(
                                client,
                                database,
                                Optional.of(start),
                                OPTIONS,
                                SqlFeed.OPEN_TIMEOUT));
        return new Catalogs() {
            @Override
            public SqlCatalog catalog() {
                return feed.catalog();
            }

            @Override
            public Optional<HybridTime> advance(HybridTime time) {
                for (; ; limit.check()) {
                    Optional<HybridTime> commit = feed.applyNext();
                    if (commit.isPresent() || !time.isAfter(feed.resolved())) return commit;
                    var _ = call(() -> feed.read(POLL));
                }
            }

            @Override
            public boolean isBeingRestored() {
                return feed.isBeingRestored();
            }

            @Override
            public void close() {
                feed.close();
            }
        };
    }

    @Override
    public Changes changes(List<TableStorage> storages, HybridTime start) {
        List<Range> ranges = storages.stream().map(FeedHistory::rangeOf).toList();
        List<Range> all =
                new ArrayList<>(ranges.size() <= MAX_SEPARATE_FEEDS ? ranges : joined(ranges));
        var transientRows =
                new KeyRange(TransientRow.KEY_PREFIX, TransientRow.KEY_PREFIX.prefixEnd());
        Stream.concat(
                        Stream.of(KeyspaceNames.ofDatabase(database)),
                        storages.stream()
                                .filter(TransientRow::fitInto)
                                .map(storage -> storage.keyspace().name()))
                .distinct()
                .forEach(keyspace -> all.add(new Range(keyspace, transientRows)));
        return new RangeFeeds(client, all, OPTIONS.withStartTime(start).withPrevious(), start);
    }

    private static Range rangeOf(TableStorage storage) {
        return new Range(
                storage.keyspace().name(),
                StorageFeed.keysOf(storage.keyspace().name(), storage.id()));
    }

    private static List<Range> joined(List<Range> ranges) {
        Map<String, Range> byKeyspace = new TreeMap<>();
        for (Range range : ranges) byKeyspace.merge(range.keyspace(), range, Range::span);
        return List.copyOf(byKeyspace.values());
    }

    @Override
    public Changes rowsAt(TableStorage storage, HybridTime time) {
        return new RangeFeeds(
                client,
                List.of(rangeOf(storage)),
                OPTIONS.withStartTime(time).withFirstScan(),
                HybridTime.ZERO);
    }

    @Override
    public Bytes read(String keyspace, ChunkedValue value, HybridTime time) {
        var large = new ChangedValues(keyspace);
        large.add(value, SqlType.TEXT, time);
        while (call(() -> large.read(client)).isPresent()) {
            limit.check();
            client.runtime().sleep(POLL);
        }
        return large.content(value);
    }

    static <T extends @Nullable Object> T call(Supplier<T> requests) {
        try {
            return requests.get();
        } catch (CapstanException failure) {
            if (failure.is(ErrorCode.FEED_BEHIND))
                throw new Gap(
                        "the changes after its position are no longer kept, or the cluster was recovered");
            if (failure.is(ErrorCode.FEED_ENDED) || failure.is(ErrorCode.UNKNOWN_TABLE))
                throw new Gap(
                        "the storage of its tables was dropped, renamed or replaced by a copy");
            throw asOutage(failure);
        }
    }

    static KvException asOutage(CapstanException failure) {
        return failure.code().isEmpty()
                ? new KvException(
                        KvException.Kind.UNAVAILABLE, String.valueOf(failure.getMessage()))
                : StoreFailures.translate(failure);
    }
}
