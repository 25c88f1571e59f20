package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.port.KvBatch;
import io.capstan.core.port.KvStore;
import io.capstan.core.protocol.RowWrites;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.SeenRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Holds the versions that applied commands have written but the store does not contain yet, and
/// the newest row of each key among them.
final class UnflushedVersions {
    private final Bytes section;
    private final Partitioning partitioning;
    private final RowCache.CachePartition cache;
    private final TreeMap<Bytes, Optional<Row>> newest = new TreeMap<>();
    private final List<Bytes> keysAndValues = new ArrayList<>();
    private final DeletedRanges deletedRanges = new DeletedRanges();
    private HybridTime logTime = HybridTime.ZERO;

    /// `section`: the key prefix of the shard's versions in the store. `cache`: the cache of stored
    /// rows.
    UnflushedVersions(Bytes section, Partitioning partitioning, RowCache.CachePartition cache) {
        this.section = section;
        this.partitioning = partitioning;
        this.cache = cache;
    }

    boolean isEmpty() {
        return newest.isEmpty();
    }

    /// A view of the shard's rows as of a time, in which the changes here override the store. Must
    /// be [HybridTime#MAX] if there are changes, because they are the newest versions.
    PointInTimeView viewOver(KvStore.View store, HybridTime asOf) {
        return viewOver(store, asOf, asOf.equals(HybridTime.MAX) ? logTime : asOf);
    }

    private PointInTimeView viewOver(KvStore.View store, HybridTime asOf, HybridTime liveAt) {
        return new PointInTimeView(
                store,
                section,
                partitioning,
                new PointInTimeView.Times(asOf, liveAt, logTime),
                newest,
                cache,
                deletedRanges);
    }

    /// Like [#viewOver], but uses the faster view of the newest rows if no entry is later.
    PointInTimeView snapshotOver(KvStore.View store, HybridTime time) {
        return time.equals(HybridTime.MAX) || logTime.isAfter(time)
                ? viewOver(store, time)
                : viewOver(store, HybridTime.MAX, time);
    }

    void advanceTo(HybridTime stamp) {
        logTime = stamp;
    }

    void addTo(KvBatch batch) {
        for (int i = 0; i < keysAndValues.size(); i += 2)
            batch.put(keysAndValues.get(i), keysAndValues.get(i + 1));
    }

    /// The store holds the changes now. `store`: to look for ranges of deleted rows there.
    void clear(KvStore.View store) {
        keysAndValues.clear();
        cache.update(newest);
        newest.clear();
        if (deletedRanges.isCheckDue())
            viewOver(store, HybridTime.MAX).findDeletedRanges(DeletedRanges.MAX_SEARCHED);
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
            public void delete(Bytes key) {
                add(key, PointInTimeView.deleted(), Optional.empty());
            }

            private void add(Bytes key, Bytes stored, Optional<Row> row) {
                Bytes routingKey = partitioning.routingKey(key);
                keysAndValues.add(StoreKeys.version(section, routingKey, stamp));
                keysAndValues.add(stored);
                newest.put(routingKey, row);
                if (row.isPresent()) deletedRanges.rowWritten(routingKey);
                else deletedRanges.rowDeleted(routingKey, SeenRows.NONE, HybridTime.ZERO);
                history.add(routingKey).add(stored);
            }
        };
    }
}
