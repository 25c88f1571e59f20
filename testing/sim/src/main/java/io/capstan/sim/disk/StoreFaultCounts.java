package io.capstan.sim.disk;

/// Counts the faults of a simulated store that had an effect on its node.
public final class StoreFaultCounts {
    private long lostBatches;
    private long writesRefusedStalled;
    private long writesRefusedFull;
    private long spontaneousFlushes;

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

    /// Flushes that the store started by itself.
    public long spontaneousFlushes() {
        return spontaneousFlushes;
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

    void countSpontaneousFlush() {
        spontaneousFlushes++;
    }
}
