package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The [VersionBlock]s that long scans have packed, for all shards of a node. Reading a version
/// from one is several times faster than from the store. They share the limit of the [RowCache].
///
/// Invariant: a block has every version that the store has in its range. So a write removes the
/// block of its row, and a new block is not taken if a write has met it since its snapshot.
final class ScanCache {
    /// A write removes this much, and a scan reads it again.
    private static final int BLOCK_BYTES = 64 << 10;

    /// Only a block that was unused for this long gives way to another. Otherwise a table that does
    /// not fit would replace all blocks with each scan, and never find one.
    private static final long IDLE_MILLIS = 60_000;

    /// After more writes during one part, none of its blocks is taken.
    private static final int MAX_NOTED_WRITES = 256;

    private record Use(Partition partition, long millis) {}

    /// The least recently used first.
    private final LinkedHashMap<VersionBlock, Use> uses = new LinkedHashMap<>();

    private final RowCache rows;
    private final int blockBytes;
    private long bytes;

    ScanCache(RowCache rows, long maxBytes) {
        this.rows = rows;
        blockBytes = (int) Math.min(BLOCK_BYTES, maxBytes / 64);
    }

    long bytes() {
        return bytes;
    }

    void evictOldest() {
        Map.Entry<VersionBlock, Use> oldest = uses.firstEntry();
        oldest.getValue().partition().remove(oldest.getKey());
    }

    private boolean hasRoom(HybridTime now) {
        return rows.hasRoomForBlock(blockBytes)
                || (!uses.isEmpty()
                        && now.millis() - uses.firstEntry().getValue().millis() > IDLE_MILLIS);
    }

    /// The blocks of one state of a shard.
    final class Partition {
        private final TreeMap<Bytes, VersionBlock> byStart = new TreeMap<>();
        private final List<Reading> packing = new ArrayList<>();

        /// What readers get; null after a change.
        private @Nullable List<VersionBlock> published = List.of();

        /// The store has a new version with this key.
        void written(Bytes storeKey) {
            for (int i = 0; i < packing.size(); i++) packing.get(i).written(storeKey);
            Map.Entry<Bytes, VersionBlock> before = byStart.floorEntry(storeKey);
            if (before != null && before.getValue().contains(storeKey)) remove(before.getValue());
        }

        /// Any versions may have been added.
        void clear() {
            List.copyOf(byStart.values()).forEach(this::remove);
            packing.clear();
        }

        private void remove(VersionBlock block) {
            byStart.remove(block.from);
            uses.remove(block);
            bytes -= block.sizeBytes();
            published = null;
        }

        private void add(VersionBlock block, HybridTime now) {
            Map.Entry<Bytes, VersionBlock> before = byStart.lowerEntry(block.until);
            if (!hasRoom(now)
                    || (before != null && before.getValue().until.compareTo(block.from) > 0))
                return;
            byStart.put(block.from, block);
            uses.put(block, new Use(this, now.millis()));
            bytes += block.sizeBytes();
            published = null;
            rows.evictToLimit();
        }

        /// Begins to read a span of a snapshot that was taken just now.
        Reading begin(KvStore.View snapshot, VersionSpan span, boolean isLong, HybridTime now) {
            if (published == null) published = List.copyOf(byStart.values());
            boolean packs = isLong && blockBytes > 0 && hasRoom(now);
            var reading =
                    new Reading(
                            this,
                            new CachedVersions(snapshot, published, packs ? blockBytes : 0),
                            span,
                            now);
            if (packs) packing.add(reading);
            return reading;
        }
    }

    /// One part of a scan. Only its `versions` belong to the reader thread.
    final class Reading {
        final CachedVersions versions;
        private final Partition partition;
        private final KeyRange storeKeys;
        private final HybridTime time;
        private final List<Bytes> writes = new ArrayList<>();

        private Reading(
                Partition partition, CachedVersions versions, VersionSpan span, HybridTime time) {
            this.partition = partition;
            this.versions = versions;
            this.time = time;
            storeKeys = new KeyRange(span.from(), span.until());
        }

        private void written(Bytes storeKey) {
            if (writes.size() <= MAX_NOTED_WRITES && storeKeys.contains(storeKey))
                writes.add(storeKey);
        }

        void end() {
            var use = new Use(partition, time.millis());
            for (VersionBlock block : versions.used)
                if (uses.containsKey(block)) uses.putLast(block, use);
            if (!partition.packing.remove(this) || writes.size() > MAX_NOTED_WRITES) return;
            for (VersionBlock block : versions.packed)
                if (writes.stream().noneMatch(block::contains)) partition.add(block, time);
        }
    }
}
