package io.capstan.storage.log;

import io.capstan.kernel.actor.ResourcePressure.Level;
import io.capstan.kernel.port.Disk;

/// Watches the free space of the disk that the log shares with the store. Writes are refused while
/// there is still enough space to delete: a deletion is logged like any write, and its space
/// becomes free only by a compaction, which writes new files before it removes old ones.
///
/// - FULL: the free space is less than [LogOptions#keepFreeBytes] plus what the store still has to
///   write.
/// - EXHAUSTED: half of the log's reserve is used; the rest is for votes.
final class FreeSpace {
    /// How often the free space is read. What is written in between must fit into what is kept
    /// free.
    private static final long CHECK_NANOS = 50_000_000L;

    /// On a small disk at most one part in so many is kept free.
    private static final int KEPT_PART = 10;

    /// When the disk was full, one part in so many more must be free before writes are accepted
    /// again. Otherwise they would stop again at once.
    private static final int RESUME_PART = 4;

    private final Disk disk;
    private final LogOptions options;
    private Level level = Level.NORMAL;
    private long nextCheckNanos = Long.MIN_VALUE;

    FreeSpace(Disk disk, LogOptions options) {
        this.disk = disk;
        this.options = options;
    }

    Level level(long nowNanos, long unflushedBytes, boolean reserveHeld) {
        if (nowNanos < nextCheckNanos) return level;
        nextCheckNanos = nowNanos + CHECK_NANOS;
        level = levelOf(disk.space(), unflushedBytes, reserveHeld);
        return level;
    }

    private Level levelOf(Disk.Space space, long unflushedBytes, boolean reserveHeld) {
        if (!reserveHeld && space.freeBytes() < options.reserveBytes() / 2) return Level.EXHAUSTED;
        long kept = Math.min(options.keepFreeBytes(), space.totalBytes() / KEPT_PART);
        long more = level == Level.NORMAL ? 0 : kept / RESUME_PART;
        return space.freeBytes() < kept + more + unflushedBytes ? Level.FULL : Level.NORMAL;
    }
}
