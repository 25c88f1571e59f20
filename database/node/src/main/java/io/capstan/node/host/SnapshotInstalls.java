package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.replica.MemoryTables;
import io.capstan.node.replica.SnapshotTransfers;

/// Adds the waiting chunks of snapshots to the turn's batch, and reports each snapshot's end.
/// Memory tables also evict here.
record SnapshotInstalls(
        SnapshotTransfers transfers, MemoryTables memory, SnapshotTransfers.Listener listener)
        implements HostPart {
    /// Switches to the installed states whose flush is complete.
    void activateFlushed() {
        transfers.activateFlushed(listener);
    }

    @Override
    public void run(CurrentTime now) {
        transfers.installNext(now.monotonicNanos(), listener);
        memory.run(now, listener);
    }

    @Override
    public boolean hasWork() {
        return transfers.hasWork() || memory.hasWork();
    }

    @Override
    public long nextTimerNanos() {
        return Math.min(transfers.nextCleanupNanos(), memory.nextTimerNanos());
    }
}
