package io.capstan.sim.disk;

/// Counts the faults of a simulated store that had an effect on its node.
public final class StoreFaultCounts {
    private long lostBatches;
    private long writesRefusedStalled;
    private long writesRefusedFull;

    /// Batches that were written but not flushed, and lost in a crash.
    public long lostBatches() {
        return lostBatches;
    }

    /// Writes refused because the store was stalled.
    public long writesRefusedStalled() {
        return writesRefusedStalled;
    }

    /// Writes refused because the store was full.
    public long writesRefusedFull() {
        return writesRefusedFull;
    }

    void countLostBatches(long batches) {
        lostBatches += batches;
    }

    void countStalledWrite() {
        writesRefusedStalled++;
    }

    void countFullWrite() {
        writesRefusedFull++;
    }
}
