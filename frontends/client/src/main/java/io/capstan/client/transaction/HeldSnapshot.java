package io.capstan.client.transaction;

import io.capstan.core.time.HybridTime;

/// The snapshot of a statement under READ COMMITTED, put aside while others run inside it.
public final class HeldSnapshot {
    /// Zero if the statement has read nothing yet.
    final HybridTime time;

    final boolean usedCommitWait;

    /// The oldest snapshot of the statements around it, or zero.
    final HybridTime oldestAround;

    HeldSnapshot(HybridTime time, boolean usedCommitWait, HybridTime oldestAround) {
        this.time = time;
        this.usedCommitWait = usedCommitWait;
        this.oldestAround = oldestAround;
    }
}
