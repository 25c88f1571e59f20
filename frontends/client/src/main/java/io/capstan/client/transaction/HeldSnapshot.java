package io.capstan.client.transaction;

import io.capstan.core.time.HybridTime;

/// The snapshot of a statement under READ COMMITTED, put aside while others run inside it.
public final class HeldSnapshot {
    /// Zero if the statement has read nothing yet.
    final HybridTime time;

    final boolean usedCommitWait;

    /// The oldest snapshot of the statements around it, or zero.
    final HybridTime oldestAround;

    final Uncertainty uncertainty;

    HeldSnapshot(
            HybridTime time,
            boolean usedCommitWait,
            HybridTime oldestAround,
            Uncertainty uncertainty) {
        this.uncertainty = uncertainty;
        this.time = time;
        this.usedCommitWait = usedCommitWait;
        this.oldestAround = oldestAround;
    }
}
