package io.capstan.replication.quorum;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.time.DotSet;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// What a new replica waits for besides, if its table uses `local_majority`.
///
/// It must have compared its rows with a member of every local majority. And if a replica leaves a
/// region without a successor there, those that stay must hold what was copied. Otherwise: `a`, `b`
/// and `c` are in one region, and `a` and `c` acknowledge a write. `c` moves to another region,
/// then `a` does. Now `b` is the region's majority, and may never have got the write.
final class LocalHandOver {
    private final QuorumState state;
    private final StabilityTracker stabilityTracker;

    /// What this replica held when it had first caught up in `epoch`. Later writes counted the new
    /// members themselves.
    private @Nullable DotSet copied;

    private long epoch;

    LocalHandOver(QuorumState state, StabilityTracker stabilityTracker) {
        this.state = state;
        this.stabilityTracker = stabilityTracker;
    }

    /// Call it once this replica has compared its rows with `synced`, and holds them durably.
    boolean isSafe(Collection<ReplicaId> synced) {
        if (!state.localQuorums.areInPolicy()) return true;
        if (LocalMajority.existsAmong(
                node -> !isAmong(node, synced), state.localQuorums.localities(), state.descriptor))
            return false;
        if (copied == null || epoch != state.epoch()) {
            copied = DepartedReplicas.withoutShardEvents(stabilityTracker.heldBy(state.self));
            epoch = state.epoch();
        }
        for (ReplicaId member : state.localQuorums.remainingInShrinkingRegions())
            if (!copied.minus(stabilityTracker.heldBy(member)).isEmpty()) return false;
        return true;
    }

    private boolean isAmong(NodeId node, Collection<ReplicaId> replicas) {
        return state.descriptor.replicaOn(node).filter(replicas::contains).isPresent();
    }
}
