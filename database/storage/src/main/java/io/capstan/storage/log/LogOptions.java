package io.capstan.storage.log;

import io.capstan.core.Invariant;

/// The settings of a node's log, including all of its limits.
///
/// - `segmentBytes`: the log starts a new segment with the first batch after this size is reached;
///   at most 1 GiB. Default 64 MiB.
/// - `maxSegments`: if there are more segments, the entries that are still needed from the oldest
///   one are rewritten, so that it can be deleted. So an idle shard never keeps old segments. At
///   least 2, default 8. [SegmentGc#maxSegments] raises it if the replicas retain more.
/// - `reserveBytes`: reserved disk space, so that votes, truncations and deletions can still be
///   written when the disk is full. 0 means none. Default 8 MiB.
/// - `cacheBytes`: how many bytes of the newest entries stay in memory, for all shards together;
///   older ones are read from the segments. Default 32 MiB.
/// - `moveBytes`: the most bytes that one batch rewrites. Default 1 MiB.
/// - `maxUnflushedStoreBytes`: if the store has more unflushed bytes than this,
///   [NodeLog#wantsStoreFlush] requests a flush. Default 128 MiB.
/// - `keepFreeBytes`: if less disk space than this is free, writes are refused, so that deletions
///   and the compactions that free their space still have room. On a small disk at most a tenth of
///   it. 0 means that writes continue until the disk is full. Default 512 MiB.
public record LogOptions(
        int segmentBytes,
        int maxSegments,
        int reserveBytes,
        int cacheBytes,
        int moveBytes,
        long maxUnflushedStoreBytes,
        long keepFreeBytes) {
    public static final LogOptions DEFAULT =
            new LogOptions(64 << 20, 8, 8 << 20, 32 << 20, 1 << 20, 128 << 20, 512 << 20);

    private static final int LARGEST_SEGMENT = 1 << 30;

    /// Without room kept free.
    public LogOptions(
            int segmentBytes,
            int maxSegments,
            int reserveBytes,
            int cacheBytes,
            int moveBytes,
            long maxUnflushedStoreBytes) {
        this(
                segmentBytes,
                maxSegments,
                reserveBytes,
                cacheBytes,
                moveBytes,
                maxUnflushedStoreBytes,
                0);
    }

    public LogOptions {
        Invariant.check(
                segmentBytes > 0 && segmentBytes <= LARGEST_SEGMENT,
                "a segment of %s bytes",
                segmentBytes);
        Invariant.check(maxSegments >= 2, "at most %s segments", maxSegments);
        Invariant.check(
                reserveBytes >= 0 && cacheBytes >= 0 && moveBytes > 0 && keepFreeBytes >= 0,
                "a reserve of %s bytes, a cache of %s, %s kept free",
                reserveBytes,
                cacheBytes,
                keepFreeBytes);
    }

    /// For looking at a log without taking space on its disk.
    public LogOptions withoutReserve() {
        return new LogOptions(
                segmentBytes, maxSegments, 0, cacheBytes, moveBytes, maxUnflushedStoreBytes);
    }
}
