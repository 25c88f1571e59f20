package io.capstan.sim.disk;

/// Counts the faults of a simulated disk that had an effect on its node.
public final class DiskFaultCounts {
    private long lostUnsyncedBytes;
    private long tornSectors;
    private long lostMetadata;
    private long syncsPendingAtCrash;
    private long corruptReads;
    private long writesRefusedFull;
    private long failedSyncs;
    private long stalledSyncs;

    /// Bytes that were written but not synced, and lost in a crash.
    public long lostUnsyncedBytes() {
        return lostUnsyncedBytes;
    }

    /// Sectors of which only a part survived a crash.
    public long tornSectors() {
        return tornSectors;
    }

    /// Creations, deletions, renames and size changes that were lost in a crash.
    public long lostMetadata() {
        return lostMetadata;
    }

    /// Syncs that were pending when the node crashed.
    public long syncsPendingAtCrash() {
        return syncsPendingAtCrash;
    }

    /// Reads that returned at least one corrupt byte.
    public long corruptReads() {
        return corruptReads;
    }

    /// Writes refused because the disk was full.
    public long writesRefusedFull() {
        return writesRefusedFull;
    }

    public long failedSyncs() {
        return failedSyncs;
    }

    /// Syncs that were delayed by a stall.
    public long stalledSyncs() {
        return stalledSyncs;
    }

    void countLostBytes(long bytes) {
        lostUnsyncedBytes += bytes;
    }

    void countTornSector() {
        tornSectors++;
    }

    void countLostMetadata() {
        lostMetadata++;
    }

    void countPendingSyncs(long syncs) {
        syncsPendingAtCrash += syncs;
    }

    void countCorruptRead() {
        corruptReads++;
    }

    void countFullWrite() {
        writesRefusedFull++;
    }

    void countFailedSync() {
        failedSyncs++;
    }

    void countStalledSync() {
        stalledSyncs++;
    }
}
