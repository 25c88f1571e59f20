package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.SeenRows;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.protocol.RowWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Holds the versions that applied commands have written but the store does not contain yet, and
/// the newest row of each key among them.
final class UnflushedVersions {
    private record Version(Bytes routingKey, Optional<Row> row, Bytes storeKey, Bytes stored) {}

    /// `position`: how many of the single versions precede it.
    private record Block(int position, LoadedVersions rows) {}

    private final VersionSpan span;
    private final Partitioning partitioning;
    private final ClearedRanges cleared;
    private final NeighbourRows neighbours;
    private final RowCache sharedCache;
    private RowCache.CachePartition cache;
    private final ScanCache.Partition scanned;
    private final List<Version> versions = new ArrayList<>();

    /// They stay packed unless somebody reads before they are written.
    private final List<Block> blocks = new ArrayList<>(0);

    /// Built only for reads: most batches are written before anybody reads them.
    private final TreeMap<Bytes, Optional<Row>> newest = new TreeMap<>();

    private int versionsInNewest;
    private boolean bypassesCaches;
    private long bytes;
    private DeletedRanges deletedRanges = new DeletedRanges();
    private HybridTime logTime = HybridTime.ZERO;

    final RowsToClean toClean = new RowsToClean();

    /// Null unless a leader keeps one.
    @Nullable DeadlineIndex deadlines;

    /// `span`: the shard's versions in the store. `cache`: the cache of stored rows.
    UnflushedVersions(
            VersionSpan span,
            Partitioning partitioning,
            RowCache cache,
            ClearedRanges cleared,
            NeighbourRows neighbours) {
        this.neighbours = neighbours;
        this.cleared = cleared;
        this.span = span;
        this.partitioning = partitioning;
        sharedCache = cache;
        scanned = cache.newScanPartition();
        this.cache = cache.newPartition();
    }

    /// Stored rows have changed without passing through here.
    void forgetStoredRows() {
        Invariant.check(isEmpty(), "stored rows change below unflushed ones");
        forgetCachedRows();
        deadlines = null;
        deletedRanges = new DeletedRanges();
    }

    boolean isCached(Bytes routingKey) {
        return cache.contains(routingKey);
    }

    private void forgetCachedRows() {
        cache = sharedCache.newPartition();
        scanned.clear();
    }

    /// For so many writes that caching them, or a search for [DeletedRanges], would stall the loop.
    void writeMany(Runnable writes) {
        bypassesCaches = true;
        deletedRanges.withoutSearch(writes);
    }

    ScanCache.Partition scanned() {
        return scanned;
    }

    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return versions.isEmpty() && blocks.isEmpty();
    }

    NavigableMap<Bytes, Optional<Row>> newestRows() {
        if (!blocks.isEmpty()) unpackBlocks();
        while (versionsInNewest < versions.size()) {
            Version next = versions.get(versionsInNewest++);
            newest.put(next.routingKey(), next.row());
        }
        return newest;
    }

    /// All of them are later than the versions in `newest`.
    private void unpackBlocks() {
        for (Block block : blocks.reversed()) {
            LoadedVersions rows = block.rows;
            List<Version> unpacked = new ArrayList<>(rows.size());
            for (int i = 0; i < rows.size(); i++) {
                Row row = rows.row(i);
                unpacked.add(new Version(row.key(), Optional.of(row), rows.key(i), rows.value(i)));
            }
            versions.addAll(block.position, unpacked);
        }
        blocks.clear();
    }

    /// A view of the shard's rows as of a time, in which the changes here override the store. Must
    /// be [HybridTime#MAX] if there are changes, because they are the newest versions.
    PointInTimeView viewOver(KvStore.View store, HybridTime asOf) {
        return viewOver(store, asOf, asOf.equals(HybridTime.MAX) ? logTime : asOf);
    }

    private PointInTimeView viewOver(KvStore.View store, HybridTime asOf, HybridTime liveAt) {
        return new PointInTimeView(
                store,
                span,
                partitioning,
                new PointInTimeView.Times(asOf, liveAt, logTime),
                this::newestRows,
                cache,
                neighbours,
                deletedRanges);
    }

    /// Like [#viewOver], but uses the faster view of the newest rows if no entry is later, and the
    /// [ScanCache]. `store` must not jump over cleared ranges.
    PointInTimeView snapshotOver(KvStore.View store, HybridTime time) {
        if (time.equals(HybridTime.MAX) || logTime.isAfter(time))
            return viewOver(store, time).using(scanned.at(logTime));
        return viewOver(store, HybridTime.MAX, time).using(scanned.at(time));
    }

    void advanceTo(HybridTime stamp) {
        logTime = stamp;
    }

    void addTo(KvBatch batch) {
        for (Block block : blocks) batch.putAll(block.rows);
        for (Version each : versions) batch.put(each.storeKey(), each.stored());
    }

    /// Tells the shard's feeds of the versions, which the store holds now.
    void reportTo(ShardChanges feeds) {
        for (Block block : blocks) feeds.written(block.rows);
        for (Version each : versions)
            feeds.written(each.routingKey(), StoreKeys.stamp(each.storeKey()), each.stored());
    }

    /// The store holds the changes now. `store`: to look for ranges of deleted rows there.
    void clear(KvStore.View store) {
        if (!blocks.isEmpty()) clearBlocks();
        List<Bytes> keys = new ArrayList<>(versions.size());
        for (Version each : versions) keys.add(each.routingKey());
        toClean.addAll(keys);
        if (bypassesCaches) forgetCachedRows();
        else
            for (Version each : versions) {
                cache.update(each.routingKey(), each.row());
                scanned.written(each.storeKey(), each.stored());
            }
        bypassesCaches = false;
        versions.clear();
        bytes = 0;
        newest.clear();
        versionsInNewest = 0;
        if (!deletedRanges.isCheckDue()) return;
        var counting = new CountingView(store);
        viewOver(counting, HybridTime.MAX)
                .findDeletedRanges(
                        deletedRanges.searchLimit(),
                        () -> counting.passedBytes() < DeletedRanges.MAX_SEARCHED_BYTES);
    }

    /// A cache must hear of a row's versions in their order, so it unpacks all or none.
    private void clearBlocks() {
        if (blocks.stream().anyMatch(block -> mayBeCached(block.rows))) unpackBlocks();
        for (Block block : blocks) toClean.addAll(block.rows);
        blocks.clear();
    }

    private boolean mayBeCached(LoadedVersions block) {
        return cache.mayHaveFrom(block.firstRow())
                || scanned.concerns(block.key(0), block.key(block.size() - 1));
    }

    /// Whether something must see each row of the block when it is applied.
    private boolean needsEachRow(LoadedVersions block) {
        return partitioning != Partitioning.RANGE
                || deadlines != null
                || deletedRanges.concern(block.firstRow(), block.lastRow())
                || cleared.overlap(
                        new KeyRange(block.firstRow(), DeletedRanges.after(block.lastRow())));
    }

    /// Records a command's writes as new versions with its stamp, and adds them to the history
    /// digest.
    RowWrites writesAt(HybridTime stamp, RunningDigest history) {
        return new RowWrites() {
            @Override
            public void put(Bytes key, Bytes value, Expiry expiry) {
                Row row = new Row(key, value, stamp, Bytes.EMPTY, expiry.resolve(stamp));
                add(key, PointInTimeView.present(row), Optional.of(row));
            }

            @Override
            public void putAll(PackedPuts puts) {
                var block = new LoadedVersions(span.section(), puts, stamp);
                if (needsEachRow(block)) {
                    RowWrites.super.putAll(puts);
                    return;
                }
                blocks.add(new Block(versions.size(), block));
                bytes += block.bytes();
                block.addTo(history);
            }

            @Override
            public void delete(Bytes key) {
                add(key, PointInTimeView.deleted(), Optional.empty());
            }

            private void add(Bytes key, Bytes stored, Optional<Row> row) {
                Bytes routingKey = partitioning.routingKey(key);
                Bytes storeKey = StoreKeys.version(span.section(), routingKey, stamp);
                versions.add(new Version(routingKey, row, storeKey, stored));
                cleared.rowWritten(routingKey);
                bytes += storeKey.length() + stored.length();
                if (row.isPresent()) deletedRanges.rowWritten(routingKey);
                else deletedRanges.rowDeleted(routingKey, SeenRows.NONE, HybridTime.ZERO);
                history.add(routingKey).add(stored);
                if (deadlines != null && Deadline.isKey(key))
                    deadlines.written(key, row.map(Row::value).orElse(null));
            }
        };
    }
}
