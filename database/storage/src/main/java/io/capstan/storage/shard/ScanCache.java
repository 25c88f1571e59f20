package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The [VersionBlock]s that scans have packed, for the shards of one stripe. Reading a row from one
/// is several times faster than from the store, and meets no old versions. They share the limit of
/// the [RowCache].
///
/// Invariant: a block has the newest version of every row in its range. So a write updates or
/// removes the block of its row, and a reader's new block is not taken if a write has met it since
/// its snapshot.
final class ScanCache {
    private static final int BLOCK_BYTES = 64 << 10;

    /// A block that is larger, by long rows or by new ones, is not kept.
    private static final int MAX_BLOCK_BYTES = 4 * BLOCK_BYTES;

    /// Neighbours are joined if they have no more than this together.
    private static final int MAX_JOINED_BYTES = 16 << 10;

    /// A block that gets more writes between two reads costs more than it saves, and is removed.
    private static final int MAX_UNREAD_WRITES = 32;

    /// With so many blocks, short scans add no more: the garbage collector pays for each.
    private static final int MAX_BLOCKS_FOR_SHORT_SCANS = 16_384;

    /// A part with several ranges keeps only blocks of so many rows.
    private static final int MIN_ROWS_OF_SEPARATE_BLOCK = 16;

    /// A part reads the store after so many.
    private static final int MAX_BLOCKS_OF_PART = 1_024;

    /// Only a block that was unused for this long gives way to another. Otherwise a table that does
    /// not fit would replace all blocks with each scan, and never find one.
    private static final long IDLE_MILLIS = 60_000;

    /// After more writes during one part, none of its blocks is taken.
    private static final int MAX_NOTED_WRITES = 256;

    private static final class CachedBlock {
        final Partition partition;
        VersionBlock block;
        long usedMillis;
        int unreadWrites;

        CachedBlock(Partition partition, VersionBlock block) {
            this.partition = partition;
            this.block = block;
        }
    }

    /// The least recently used first.
    private final LinkedHashSet<CachedBlock> uses = new LinkedHashSet<>();

    /// The latest time of a read.
    private long nowMillis;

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
        uses.getFirst().partition.remove(uses.getFirst());
    }

    private boolean hasRoom() {
        return rows.hasRoomForBlock(blockBytes)
                || (!uses.isEmpty() && nowMillis - uses.getFirst().usedMillis > IDLE_MILLIS);
    }

    /// The blocks of one state of a shard.
    final class Partition implements CachedVersions.Blocks {
        private final TreeMap<Bytes, CachedBlock> byEnd = new TreeMap<>();
        private final List<Reading> packing = new ArrayList<>();

        /// No block has a key in this range. It spares the ascending rows of a load a search each.
        private @Nullable KeyRange uncached;

        /// The store has this new version, which is the newest of its row.
        void written(Bytes storeKey, Bytes stored) {
            CachedBlock cached = changing(storeKey);
            if (cached == null) return;
            if (++cached.unreadWrites > MAX_UNREAD_WRITES
                    || cached.block.sizeBytes() + stored.length() > MAX_BLOCK_BYTES) {
                remove(cached);
                return;
            }
            bytes -= cached.block.sizeBytes();
            cached.block = cached.block.with(storeKey, stored);
            bytes += cached.block.sizeBytes();
            rows.evictToLimit();
        }

        /// False only if [#written] would do nothing for any key from `first` to `last`.
        boolean concerns(Bytes first, Bytes last) {
            for (Reading reading : packing)
                if (reading.storeKeys.contains(first)
                        || (first.compareTo(reading.storeKeys.from()) < 0
                                && reading.storeKeys.from().compareTo(last) <= 0)) return true;
            CachedBlock next = endingAfter(first);
            return next != null && next.block.from().compareTo(last) <= 0;
        }

        /// The store is about to lose this deletion, which scans should not pass for ever.
        void collected(Bytes storeKey) {
            CachedBlock cached = changing(storeKey);
            if (cached != null) remove(cached);
        }

        private @Nullable CachedBlock changing(Bytes storeKey) {
            for (int i = 0; i < packing.size(); i++) packing.get(i).written(storeKey);
            if (byEnd.isEmpty() || (uncached != null && uncached.contains(storeKey))) return null;
            CachedBlock next = endingAfter(storeKey);
            if (next != null && next.block.contains(storeKey)) return next;
            uncached = new KeyRange(storeKey, next == null ? Bytes.EMPTY : next.block.from());
            return null;
        }

        /// Any versions may have been added.
        void clear() {
            List.copyOf(byEnd.values()).forEach(this::remove);
            packing.clear();
        }

        private VersionBlock remove(CachedBlock cached) {
            byEnd.remove(cached.block.until());
            uses.remove(cached);
            bytes -= cached.block.sizeBytes();
            return cached.block;
        }

        private @Nullable CachedBlock endingAfter(Bytes key) {
            Map.Entry<Bytes, CachedBlock> next = byEnd.higherEntry(key);
            return next == null ? null : next.getValue();
        }

        @Override
        public @Nullable VersionBlock firstEndingAfter(Bytes key) {
            CachedBlock next = endingAfter(key);
            return next == null ? null : next.block;
        }

        @Override
        public int newBlockBytes() {
            return blockBytes > 0 && hasRoom() ? blockBytes : 0;
        }

        @Override
        public boolean takesShortBlocks() {
            return uses.size() < MAX_BLOCKS_FOR_SHORT_SCANS;
        }

        @Override
        public void used(VersionBlock block) {
            CachedBlock cached = byEnd.get(block.until());
            if (cached == null) return;
            cached.usedMillis = nowMillis;
            cached.unreadWrites = 0;
            uses.addLast(cached);
        }

        @Override
        public void packed(VersionBlock block) {
            CachedBlock next = endingAfter(block.from());
            int gap = next == null ? 1 : next.block.from().compareTo(block.until());
            if (gap < 0 || block.sizeBytes() > MAX_BLOCK_BYTES || !hasRoom()) return;
            CachedBlock before = byEnd.get(block.from());
            VersionBlock joined = block;
            if (before != null && fitTogether(before.block, joined))
                joined = remove(before).followedBy(joined);
            if (next != null && gap == 0 && fitTogether(joined, next.block))
                joined = joined.followedBy(remove(next));
            uncached = null;
            byEnd.put(joined.until(), new CachedBlock(this, joined));
            used(joined);
            bytes += joined.sizeBytes();
            rows.evictToLimit();
        }

        private boolean fitTogether(VersionBlock one, VersionBlock other) {
            return one.sizeBytes() + other.sizeBytes()
                    <= Math.min(MAX_JOINED_BYTES, 8 * blockBytes);
        }

        /// For a scan on the loop, which must end before the next write.
        CachedVersions.Blocks at(HybridTime now) {
            nowMillis = Math.max(nowMillis, now.millis());
            return this;
        }

        /// Begins to read a span of a snapshot that was taken just now.
        Reading begin(VersionSpan span, boolean isLong, HybridTime now) {
            var reading = new Reading(this, span, isLong ? at(now).newBlockBytes() : 0);
            if (reading.newBlockBytes > 0) packing.add(reading);
            return reading;
        }
    }

    /// One part of a scan. The reader thread uses it only as [CachedVersions.Blocks].
    static final class Reading implements CachedVersions.Blocks {
        private final Partition partition;
        private final KeyRange storeKeys;
        private final int newBlockBytes;
        private final List<Bytes> writes = new ArrayList<>();
        private final List<VersionBlock> blocks = new ArrayList<>();
        private final List<VersionBlock> used = new ArrayList<>();
        private final List<VersionBlock> packed = new ArrayList<>();
        private int leastRowsOfBlock;

        private Reading(Partition partition, VersionSpan span, int newBlockBytes) {
            this.partition = partition;
            this.newBlockBytes = newBlockBytes;
            storeKeys = new KeyRange(span.from(), span.until());
            for (CachedBlock each : partition.byEnd.tailMap(storeKeys.from(), false).values()) {
                if (blocks.size() == MAX_BLOCKS_OF_PART
                        || each.block.from().compareTo(storeKeys.until()) >= 0) break;
                blocks.add(each.block);
            }
        }

        @Override
        public @Nullable VersionBlock firstEndingAfter(Bytes key) {
            int low = 0;
            for (int high = blocks.size(); low < high; ) {
                int middle = (low + high) >>> 1;
                if (blocks.get(middle).until().compareTo(key) <= 0) low = middle + 1;
                else high = middle;
            }
            return low < blocks.size() ? blocks.get(low) : null;
        }

        @Override
        public int newBlockBytes() {
            return newBlockBytes;
        }

        @Override
        public void used(VersionBlock block) {
            used.add(block);
        }

        @Override
        public void packed(VersionBlock block) {
            if (block.rows().count() >= leastRowsOfBlock) packed.add(block);
        }

        void skipShortBlocks() {
            leastRowsOfBlock = MIN_ROWS_OF_SEPARATE_BLOCK;
        }

        private void written(Bytes storeKey) {
            if (writes.size() <= MAX_NOTED_WRITES && storeKeys.contains(storeKey))
                writes.add(storeKey);
        }

        void end() {
            used.forEach(partition::used);
            if (!partition.packing.remove(this) || writes.size() > MAX_NOTED_WRITES) return;
            for (VersionBlock block : packed)
                if (writes.stream().noneMatch(block::contains)) partition.packed(block);
        }
    }
}
