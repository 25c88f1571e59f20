package io.capstan.storage.log;

import java.util.ArrayDeque;

/// Tracks which entries are cached in memory, as ranges in the order in which they were written.
/// The size is limited in bytes: beyond that the oldest ranges are evicted and read from disk when
/// they are needed again.
final class EntryCache {
    private record CachedRange(ReplicaLog log, long from, long until, long bytes) {}

    /// About how much heap an entry's objects take in addition to its weight.
    private static final int OBJECT_BYTES = 128;

    /// A large entry counts several times. One read brings it back, and the blocks of a load would
    /// otherwise stay just long enough to fill the collector's old generation.
    private static final int LARGE_ENTRY_BYTES = 64 << 10;

    private static final int LARGE_ENTRY_FACTOR = 4;

    private final long maxBytes;
    private final ArrayDeque<CachedRange> runs = new ArrayDeque<>();
    private long bytes;

    EntryCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Records that the entries from `from` until `until` (exclusive) are now cached, with `weight`
    /// bytes in total.
    void add(ReplicaLog log, long from, long until, int weight) {
        long onHeap = weight + (until - from) * OBJECT_BYTES;
        if (weight >= (until - from) * LARGE_ENTRY_BYTES) onHeap *= LARGE_ENTRY_FACTOR;
        runs.add(new CachedRange(log, from, until, onHeap));
        bytes += onHeap;
    }

    /// Evicts entries until the limit is met. Must be called only after the entries have been
    /// written.
    void evict() {
        while (bytes > maxBytes && !runs.isEmpty()) {
            CachedRange run = runs.remove();
            bytes -= run.bytes();
            EntryIndex entries = run.log().entries();
            long until = Math.min(run.until(), entries.end());
            for (long i = Math.max(run.from(), entries.first()); i < until; i++) entries.evict(i);
        }
    }
}
