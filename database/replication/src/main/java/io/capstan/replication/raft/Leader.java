package io.capstan.replication.raft;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.HybridTime;
import org.jspecify.annotations.Nullable;

/// The state of a leader during its term.
///
/// - `firstIndex`: its no-op, the first entry of its term. Before that entry is committed, the
///   leader answers no linearizable read and changes no members.
/// - `peers`: every other member of the configuration in force, in ascending order.
/// - `uncommittedBytes`: the size of the entries that it has appended and not committed.
/// - `closed`: it will give no further entry a timestamp at or below this one.
final class Leader implements Role {
    final long firstIndex;
    final Lease lease;
    Progress[] peers = {};
    long uncommittedBytes;
    HybridTime closed = HybridTime.ZERO;

    /// The latest time that a command or read has named; further entries get later timestamps.
    HybridTime latestNamedTime = HybridTime.ZERO;

    /// The index of the last `Prepare` of its term; 0 for none.
    long lastPrepareIndex;

    /// When the last request or entry arrived; for quiescence.
    long lastActivityNanos;

    /// The leader has asked the members to stop their timers; once all have, it stops its own.
    boolean quiescing;

    Leader(long firstIndex, Lease lease, long nowNanos) {
        this.firstIndex = firstIndex;
        this.lease = lease;
        this.lastActivityNanos = nowNanos;
    }

    @Nullable Progress peer(ReplicaId replica) {
        for (Progress peer : peers) if (peer.id == replica.value()) return peer;
        return null;
    }
}
