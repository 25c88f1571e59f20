package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.PartitionFormat;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.store.RangeScan;
import io.capstan.sql.store.ScanProgram;
import io.capstan.sql.store.ScanSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys that one pass of a build reads: those of some storage ids. Tasks and records name them
/// by **positions**, which are the routing keys in a hashed keyspace, and else the engine's keys.
record BuildKeys(Keyspace keyspace, List<Integer> storageIds) {
    List<KeyRange> all() {
        return within(KeyRange.ALL);
    }

    /// The positions in a shard with these bounds. Neighbours leave no gap.
    List<KeyRange> within(KeyRange shard) {
        if (!keyspace.ordered()) return List.of(shard);
        List<KeyRange> ranges = new ArrayList<>();
        for (int id : storageIds) {
            PartitionFormat format = PartitionedKeys.formatOf(keyspace.name(), id).orElse(null);
            if (format == null)
                ranges.addAll(KeyRanges.within(List.of(StorageKeys.range(id)), shard));
            else ranges.addAll(ofPartitions(id, PartitionedKeys.range(format), shard));
        }
        return KeyRanges.union(ranges);
    }

    private static List<KeyRange> ofPartitions(int storageId, KeyRange stored, KeyRange shard) {
        List<KeyRange> ranges = new ArrayList<>();
        for (KeyRange here : KeyRanges.within(List.of(stored), shard))
            ranges.add(
                    new KeyRange(
                            PartitionedKeys.keyAt(here.from(), storageId),
                            here.until().equals(stored.until())
                                    ? StorageKeys.range(storageId).until()
                                    : PartitionedKeys.keyAt(here.until(), storageId)));
        return ranges;
    }

    Bytes positionOf(Bytes key) {
        return keyspace.ordered() ? key.compact() : Partitioning.HASH.routingKey(key);
    }

    /// The rows at these positions in their order, page by page, and then null.
    Supplier<@Nullable List<KvPage.Entry>> pages(
            ScanSource store, KeyRange positions, int expectedRows, PushdownMode mode) {
        if (!keyspace.ordered()) return new HashedPages(this, store, positions, expectedRows);
        var scan =
                new RangeScan(
                        store,
                        new RangeScan.Request(
                                keyspace, List.of(positions), false, expectedRows, 1, mode));
        return () ->
                scan.next(() -> ScanProgram.NONE) instanceof RangeScan.Entries(var page)
                        ? page
                        : null;
    }

    private static final class HashedPages implements Supplier<@Nullable List<KvPage.Entry>> {
        private final BuildKeys keys;
        private final ScanSource store;
        private final KeyRange positions;
        private final int limit;

        /// Null after the last page.
        private @Nullable Bytes next;

        HashedPages(BuildKeys keys, ScanSource store, KeyRange positions, int expectedRows) {
            this.keys = keys;
            this.store = store;
            this.positions = positions;
            limit = Math.clamp(expectedRows, 1, KvCursor.MAX_PAGE_ROWS);
            next = positions.from();
        }

        @Override
        public @Nullable List<KvPage.Entry> get() {
            if (next == null) return null;
            KeyRange span =
                    KeyRanges.span(
                            KeyRanges.union(
                                    keys.storageIds().stream().map(StorageKeys::range).toList()));
            KvPage page =
                    store.scan(
                            new KvScan(
                                    keys.keyspace().name(),
                                    span.from(),
                                    span.until(),
                                    limit,
                                    next));
            Bytes more = page.continuation();
            next = more != null && positions.contains(more) ? more : null;
            return page.entries().stream()
                    .filter(row -> keys.storageIds().contains(row.key().intAt(0)))
                    .filter(row -> positions.contains(keys.positionOf(row.key())))
                    .toList();
        }
    }
}
