package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Row;
import java.util.LinkedHashMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Caches the newest versions of recently read rows, for all shards of a node. A cached row needs
/// no lookup in the store, where every lookup searches all sorted runs.
///
/// Invariants
/// 1. A cached row is the newest version in the store, or the information that there is none. A
///    write updates a row that is cached, but does not add it.
/// 2. With its [ScanCache], it uses at most `maxBytes`; beyond that the least recently read rows
///    are evicted.
///
/// Cached rows never share memory with a frame or a log entry.
public final class RowCache {
    /// The approximate overhead of a row besides its key and value, in bytes.
    static final int ROW_OVERHEAD = 200;

    /// A row larger than this fraction of the cache is not cached, because it would evict too many
    /// others.
    private static final int MOST_PARTS = 16;

    /// The newest version of one row, or the information that there is none.
    record CachedRow(Optional<Row> row) {}

    private record RowKey(long state, Bytes routingKey) {}

    private final LinkedHashMap<RowKey, CachedRow> rows = new LinkedHashMap<>(16, 0.75f, true);
    private final long maxBytes;
    private final ScanCache scans;
    private long bytes;
    private long states;
    private long hits;
    private long misses;

    /// `maxBytes`: the size limit; 0 disables the cache.
    public RowCache(long maxBytes) {
        Invariant.check(maxBytes >= 0, "a cache of %s bytes", maxBytes);
        this.maxBytes = maxBytes;
        scans = new ScanCache(this, maxBytes);
    }

    /// Creates the partition for one state of a shard. Another state of the same shard, such as one
    /// from a snapshot, has its own partition.
    CachePartition newPartition() {
        return new CachePartition(++states);
    }

    ScanCache.Partition newScanPartition() {
        return scans.new Partition();
    }

    public long bytes() {
        return bytes + scans.bytes();
    }

    /// Blocks get what the rows leave free, and at least half.
    boolean hasRoomForBlock(long blockBytes) {
        return scans.bytes() + blockBytes <= Math.max(maxBytes - bytes, maxBytes / 2);
    }

    void evictToLimit() {
        while (bytes() > maxBytes) {
            if (scans.bytes() > maxBytes / 2) scans.evictOldest();
            else evict(rows.firstEntry().getKey());
        }
    }

    /// The number of reads that found their row in the cache.
    public long hits() {
        return hits;
    }

    /// The number of reads that had to use the store.
    public long misses() {
        return misses;
    }

    private long weight(RowKey place, CachedRow known) {
        long value = known.row.map(row -> row.value().length()).orElse(0);
        return ROW_OVERHEAD + 2L * place.routingKey.length() + value;
    }

    private void put(RowKey place, CachedRow known) {
        long weight = weight(place, known);
        if (weight > maxBytes / MOST_PARTS) {
            evict(place);
            return;
        }
        CachedRow before = rows.put(place, known);
        bytes += weight - (before == null ? 0 : weight(place, before));
        evictToLimit();
    }

    private void evict(RowKey place) {
        CachedRow gone = rows.remove(place);
        if (gone != null) bytes -= weight(place, gone);
    }

    /// The cached rows of one state of a shard.
    final class CachePartition {
        private final long state;

        /// Most followers never read a row, so their writes need not search the cache.
        private boolean wasFilled;

        private CachePartition(long state) {
            this.state = state;
        }

        /// The cached row; null if it is not cached.
        @Nullable CachedRow find(Bytes routingKey) {
            CachedRow known = rows.get(new RowKey(state, routingKey));
            if (known == null) misses++;
            else hits++;
            return known;
        }

        /// Adds a row that was read from the store.
        void add(Bytes routingKey, Optional<Row> newest) {
            if (maxBytes == 0) return;
            wasFilled = true;
            put(new RowKey(state, copy(routingKey)), new CachedRow(newest.map(RowCache::copy)));
        }

        /// Removes a row from the cache.
        void remove(Bytes routingKey) {
            evict(new RowKey(state, routingKey));
        }

        /// Updates a row, if it is cached, after this change was written to the store.
        void update(Bytes routingKey, Optional<Row> newest) {
            if (!wasFilled) return;
            // The map keeps its own key when a value is replaced, so this one needs no copy.
            RowKey place = new RowKey(state, routingKey);
            if (rows.containsKey(place)) put(place, new CachedRow(newest.map(RowCache::copy)));
        }
    }

    private static Row copy(Row row) {
        return new Row(
                copy(row.key()), copy(row.value()), row.version(), Bytes.EMPTY, row.expiry());
    }

    private static Bytes copy(Bytes bytes) {
        return Bytes.wrap(bytes.toArray());
    }
}
