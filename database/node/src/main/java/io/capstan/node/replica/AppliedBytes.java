package io.capstan.node.replica;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.kernel.port.Loops;
import io.capstan.node.actor.Stripe;
import java.util.function.LongUnaryOperator;

/// The bytes that the entries of one turn have read and written. They count in the node's memory
/// until the store has taken the turn's batch.
///
/// Invariant: a turn exceeds its limit by less than the last entry of each loop. A lack of memory
/// makes turns shorter, but never keeps an entry from being applied.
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
    private final LongUnaryOperator addBytes;
    private long largestTurnBytes;
    private long largestEntryBytes;

    public AppliedBytes(long limitBytes, NodeMemory memory, Loops loops) {
        addBytes = loops.newCounter();
        this.limitBytes = limitBytes;
        this.memory = memory;
    }

    void beginTurn() {
        allowedBytes = Math.clamp(memory.freeBytes(), limitBytes / SHORT_TURN_DIVISOR, limitBytes);
    }

    boolean isTurnFull() {
        return addBytes.applyAsLong(0) >= allowedBytes;
    }

    /// On any loop. Returns whether the turn is full.
    boolean addEntry(long entryBytes, Stripe stripe) {
        memory.add(entryBytes);
        if (entryBytes > largestEntryBytes)
            stripe.onHost(() -> largestEntryBytes = Math.max(largestEntryBytes, entryBytes));
        return addBytes.applyAsLong(entryBytes) >= allowedBytes;
    }

    void written() {
        long bytes = addBytes.applyAsLong(0);
        if (bytes == 0) return;
        largestTurnBytes = Math.max(largestTurnBytes, bytes);
        memory.add(-bytes);
        long _ = addBytes.applyAsLong(-bytes);
    }

    public Peaks peaks() {
        return new Peaks(largestTurnBytes, largestEntryBytes, limitBytes);
    }
}
