package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The versions of one shard's rows, on the heap. A row is *live* while its newest version is
/// neither a deletion nor expired. Everything else is *old*, and is removed oldest first.
///
/// Invariant: the live rows and their bytes depend only on the log, so all replicas agree on them.
final class MemoryRows {
    /// The objects of a row and of a version, with compressed references.
    private static final int ROW_OVERHEAD = 184;

    private static final int VERSION_OVERHEAD = 96;

    /// `key`: the store key of its versions, without their time.
    static final class Chain {
        final Bytes key;
        @Nullable Version newest;

        private Chain(Bytes key) {
            this.key = key;
        }
    }

    static final class Version {
        final Chain row;
        final long stamp;
        final Bytes stored;
        @Nullable Version older;

        /// The time of the deletion or expiry that has ended the row; 0 for none.
        private long endedAt;

        private Version(Chain row, long stamp, Bytes stored) {
            this.row = row;
            this.stamp = stamp;
            this.stored = stored;
        }

        Bytes storeKey() {
            return row.key.concat(Bytes.ofLong(~stamp));
        }

        private long expiry() {
            return PointInTimeView.expiry(stored).value();
        }

        private long bytes() {
            return (long) VERSION_OVERHEAD + stored.length();
        }

        private long bytesWithRow() {
            return bytes() + ROW_OVERHEAD + row.key.length();
        }
    }

    final NavigableMap<Bytes, Chain> all = new TreeMap<>();

    /// In the order of their eviction.
    private final LinkedHashMap<Bytes, Chain> live = new LinkedHashMap<>();

    private final TreeSet<Version> expiring =
            new TreeSet<>(
                    Comparator.comparingLong(Version::expiry)
                            .thenComparing(version -> version.row.key));

    /// The versions that have replaced another or ended their row, in that order.
    private final ArrayDeque<Version> replacing = new ArrayDeque<>();

    private long liveBytes;
    private long totalBytes;
    private long endedRows;

    long endedRows() {
        return endedRows;
    }

    long liveBytes() {
        return liveBytes;
    }

    long totalBytes() {
        return totalBytes;
    }

    /// `isUse`: the row becomes the last to be evicted.
    @Nullable Chain find(Bytes key, boolean isUse) {
        Chain row = live.get(key);
        if (row == null) return all.get(key);
        if (isUse) live.putLast(row.key, row);
        return row;
    }

    /// Adds a row's newest version. One of the same time is replaced: a command named the key
    /// twice.
    void put(Bytes storeKey, Bytes stored) {
        Bytes key = storeKey.slice(0, storeKey.length() - Long.BYTES);
        Chain row = live.get(key);
        if (row != null) stopCounting(Objects.requireNonNull(row.newest));
        else row = all.computeIfAbsent(key, this::newRow);

        Version added = new Version(row, StoreKeys.stamp(storeKey).value(), stored.compact());
        added.older = row.newest;
        if (added.older != null && added.older.stamp == added.stamp) dropTwin(added, added.older);
        row.newest = added;
        totalBytes += added.bytes();
        if (PointInTimeView.isDeleted(stored)) {
            end(added, added.stamp);
            return;
        }
        live.putLast(row.key, row);
        liveBytes += added.bytesWithRow();
        if (added.expiry() != 0) expiring.add(added);
        if (added.older != null) replacing.add(added);
    }

    private Chain newRow(Bytes key) {
        totalBytes += ROW_OVERHEAD + key.length();
        return new Chain(key);
    }

    private void dropTwin(Version added, Version twin) {
        added.older = twin.older;
        twin.older = null;
        totalBytes -= twin.bytes();
    }

    private void stopCounting(Version newest) {
        liveBytes -= newest.bytesWithRow();
        if (newest.expiry() != 0) expiring.remove(newest);
    }

    private void end(Version last, long time) {
        if (live.remove(last.row.key) != null) endedRows++;
        last.endedAt = time;
        replacing.add(last);
    }

    /// The log has reached this time.
    void expireUntil(HybridTime time) {
        while (!nextExpiry().isAfter(time)) {
            Version expired = expiring.first();
            stopCounting(expired);
            end(expired, expired.expiry());
        }
    }

    /// [HybridTime#MAX] if no live row expires.
    HybridTime nextExpiry() {
        return expiring.isEmpty() ? HybridTime.MAX : new HybridTime(expiring.first().expiry());
    }

    /// Removes old versions while all take more than `limit`. Returns a time from which on reads
    /// have lost nothing by it.
    HybridTime trimTo(long limit) {
        long horizon = 0;
        while (totalBytes > limit && !replacing.isEmpty()) {
            Version next = replacing.remove();
            for (Version old = next.older; old != null; old = old.older) totalBytes -= old.bytes();
            next.older = null;
            horizon = Math.max(horizon, next.stamp);
            if (next.endedAt == 0 || !next.equals(next.row.newest)) continue;
            all.remove(next.row.key);
            next.row.newest = null;
            totalBytes -= next.bytesWithRow();
            horizon = Math.max(horizon, next.endedAt);
        }
        return new HybridTime(horizon);
    }

    /// Passes the next live row in the order of eviction to the end of that order, so that it is
    /// not chosen again while its deletion is under way. Returns its key and bytes.
    Map.Entry<Bytes, Long> takeVictim() {
        Chain row = live.firstEntry().getValue();
        live.putLast(row.key, row);
        Version newest = Objects.requireNonNull(row.newest);
        return Map.entry(StoreKeys.routingKey(newest.storeKey()), newest.bytesWithRow());
    }

    int liveRows() {
        return live.size();
    }

    /// A snapshot brings the rows in the order of their keys.
    void orderByAge() {
        List<Chain> rows = new ArrayList<>(live.values());
        rows.sort(Comparator.comparingLong(row -> Objects.requireNonNull(row.newest).stamp));
        for (Chain row : rows) live.putLast(row.key, row);
    }

    /// The newest versions of the live rows, in the order of their keys.
    List<Version> liveVersions() {
        List<Version> versions = new ArrayList<>(live.size());
        for (Chain row : all.values())
            if (row.newest != null && row.newest.endedAt == 0) versions.add(row.newest);
        return versions;
    }
}
