package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Row;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Caches the newest versions of recently read rows, for the shards of one stripe. A cached row
/// needs no lookup in the store, where every lookup searches all sorted runs.
///
/// Invariants
/// 1. A cached row is the newest version in the store, or the information that there is none. A
///    write updates a row that is cached, but does not add it.
/// 2. With its [ScanCache], it uses at most `maxBytes`; beyond that rows are evicted that were not
///    read for long.
///
/// Cached rows never share memory with a frame or a log entry.
public final class RowCache {

    /// The newest version of one row, or the information that there is none.
    record CachedRow(Optional<Row> row) {}

    private final PackedRows rows;
    private long maxBytes;
    private final ScanCache scans;

    private long states;
    private long hits;
    private long misses;
    private long addedAhead;

    /// `maxBytes`: the size limit; 0 disables the cache.
    public RowCache(long maxBytes) {
        Invariant.check(maxBytes >= 0, "a cache of %s bytes", maxBytes);
        this.maxBytes = maxBytes;
        rows = new PackedRows(maxBytes);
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
        return rows.bytes() + scans.bytes();
    }

    /// Blocks get what the rows leave free, and at least half.
    boolean hasRoomForBlock(long blockBytes) {
        return scans.bytes() + blockBytes <= Math.max(maxBytes - rows.bytes(), maxBytes / 2);
    }

    /// Sets another limit, which is at most the first one.
    public void resize(long limitBytes) {
        maxBytes = limitBytes;
        rows.limitIndex(limitBytes / 3);
        evictToLimit();
    }

    void evictToLimit() {
        while (bytes() > maxBytes) {
            if (scans.bytes() > maxBytes / 2) scans.evictOldest();
            else rows.evictOldest();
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

    /// The cached rows of one state of a shard.
    final class CachePartition {
        private final long state;

        /// No later key was ever cached. So the rows of a load, and all writes of most followers,
        /// need not search the cache.
        private @Nullable Bytes highest;

        private CachePartition(long state) {
            this.state = state;
        }

        /// The cached row; null if it is not cached.
        @Nullable CachedRow find(Bytes routingKey) {
            int slot = rows.slotOf(state, routingKey);
            if (slot < 0) {
                misses++;
                return null;
            }
            if (addedAhead == 0) hits++;
            else {
                addedAhead--;
                misses++;
            }
            Optional<Row> row = rows.read(slot);
            if (rows.isOld(slot) && !hasSpareRoom()) {
                rows.remove(slot);
                add(routingKey, row);
            }
            return new CachedRow(row);
        }

        /// Adds a row that was read from the store.
        void add(Bytes routingKey, Optional<Row> newest) {
            if (maxBytes == 0) return;
            if (highest == null || routingKey.compareTo(highest) > 0)
                highest = routingKey.compact();
            put(rows.slotOf(state, routingKey), routingKey, newest);
        }

        /// The read that follows counts as a miss.
        void addAhead(Bytes routingKey, Optional<Row> newest) {
            add(routingKey, newest);
            if (contains(routingKey)) addedAhead++;
        }

        /// Whether a quarter of the cache is free, so that no row is about to be evicted.
        boolean hasSpareRoom() {
            return bytes() < maxBytes / 4 * 3;
        }

        boolean contains(Bytes routingKey) {
            return rows.slotOf(state, routingKey) >= 0;
        }

        /// Removes a row from the cache.
        void remove(Bytes routingKey) {
            int slot = rows.slotOf(state, routingKey);
            if (slot >= 0) rows.remove(slot);
        }

        /// False only if no row from this key on is cached.
        boolean mayHaveFrom(Bytes routingKey) {
            return highest != null && routingKey.compareTo(highest) <= 0;
        }

        /// Updates a row, if it is cached, after this change was written to the store.
        void update(Bytes routingKey, Optional<Row> newest) {
            if (!mayHaveFrom(routingKey)) return;
            int slot = rows.slotOf(state, routingKey);
            if (slot >= 0) put(slot, routingKey, newest);
        }

        private void put(int slot, Bytes routingKey, Optional<Row> row) {
            rows.put(slot, state, routingKey, row.orElse(null));
            evictToLimit();
        }
    }
}
