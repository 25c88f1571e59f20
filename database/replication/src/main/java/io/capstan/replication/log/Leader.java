package io.capstan.replication.log;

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
public final class Leader implements Role {
    public final long firstIndex;
    public final Lease lease;
    public Progress[] peers = {};
    public long uncommittedBytes;
    public HybridTime closed = HybridTime.ZERO;

    /// The latest time that a command or read has named; further entries get later timestamps.
    public HybridTime latestNamedTime = HybridTime.ZERO;

    /// The index of the last `Prepare` or `Stage` of its term; 0 for none.
    public long lastPrepareIndex;

    /// When the last request or entry arrived; for quiescence.
    public long lastActivityNanos;

    /// The leader has asked the members to stop their timers; once all have, it stops its own.
    public boolean quiescing;

    public Leader(long firstIndex, Lease lease, long nowNanos) {
        this.firstIndex = firstIndex;
        this.lease = lease;
        this.lastActivityNanos = nowNanos;
    }

    public @Nullable Progress peer(ReplicaId replica) {
        for (Progress peer : peers) if (peer.id == replica.value()) return peer;
        return null;
    }
}
