package io.capstan.replication.quorum;

import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.replication.merge.ReplicaProgress;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.repair.AntiEntropy;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;

/// The progress of a quorum replica, from the members' watermarks and summaries.
record QuorumProgress(
        QuorumState state,
        MutationLog log,
        ClosedTimestamps closedTimestamps,
        StabilityTracker stability,
        AntiEntropy antiEntropy)
        implements ReplicaProgress {
    /// Watermarks say nothing of the writes of replicas that have left.
    @Override
    public HybridTime completeUntil() {
        return DepartedReplicas.isHeld(log.heldMutations(), state.epoch())
                ? closedTimestamps.completeUntil()
                : HybridTime.ZERO;
    }

    @Override
    public VectorClock held() {
        return log.heldMutations()
                .contiguous()
                .merge(closedTimestamps.ownWatermark().lastNumbers());
    }

    @Override
    public VectorClock stable() {
        return stability.stable();
    }

    @Override
    public void askMembers() {
        antiEntropy.requestSummaries();
    }
}
