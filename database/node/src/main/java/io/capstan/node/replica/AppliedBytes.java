package io.capstan.node.replica;

import io.capstan.kernel.memory.NodeMemory;

/// The bytes that the entries of one turn have read and written. They count in the node's memory
/// until the store has taken the turn's batch.
///
/// Invariant: a turn exceeds its limit by less than its last entry. A lack of memory makes turns
/// shorter, but never keeps an entry from being applied.
public final class AppliedBytes {
    /// The most bytes of any turn and of any entry since the node has started.
    public record Peaks(long turnBytes, long entryBytes, long limitBytes) {
        public boolean areWithinLimit() {
            return turnBytes < limitBytes + entryBytes;
        }
    }

    /// Without free memory, a turn still gets this fraction of its limit.
    private static final int SHORT_TURN_DIVISOR = 16;

    private final long limitBytes;
    private final NodeMemory memory;
    private long allowedBytes;
    private long bytes;
    private long largestTurnBytes;
    private long largestEntryBytes;

    public AppliedBytes(long limitBytes, NodeMemory memory) {
        this.limitBytes = limitBytes;
        this.memory = memory;
    }

    void beginTurn() {
        allowedBytes = Math.clamp(memory.freeBytes(), limitBytes / SHORT_TURN_DIVISOR, limitBytes);
    }

    boolean isTurnFull() {
        return bytes >= allowedBytes;
    }

    void addEntry(long entryBytes) {
        bytes += entryBytes;
        memory.add(entryBytes);
        largestEntryBytes = Math.max(largestEntryBytes, entryBytes);
        largestTurnBytes = Math.max(largestTurnBytes, bytes);
    }

    void written() {
        if (bytes != 0) memory.add(-bytes);
        bytes = 0;
    }

    public Peaks peaks() {
        return new Peaks(largestTurnBytes, largestEntryBytes, limitBytes);
    }
}
