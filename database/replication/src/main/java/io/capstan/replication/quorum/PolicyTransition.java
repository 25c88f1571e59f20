package io.capstan.replication.quorum;

import io.capstan.core.policy.PolicyChange;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Request;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.replication.quorum.repair.MerkleSync;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A replica's part in a [change of its table's policy][PolicyChange]. The node restarts the
/// replica whenever its quorum sizes change, so no request is counted by two policies.
///
/// Earlier writes may be on too few replicas for the new read quorum. So once all coordinators use
/// the larger quorums, this replica compares its rows with every other member, and reports that.
final class PolicyTransition {
    private final QuorumState state;
    private final MerkleSync merkleSync;
    private @Nullable PolicyChange comparingFor;

    PolicyTransition(QuorumState state, MerkleSync merkleSync) {
        this.state = state;
        this.merkleSync = merkleSync;
    }

    void stageReached(PolicyChange change) {
        state.policyChanged(change);
        comparingFor = change.stage() == PolicyChange.Stage.COMPARE ? change : null;
        // Earlier comparisons may have missed writes of the old policy.
        if (comparingFor != null) merkleSync.membersChanged();
    }

    /// Call it after every input.
    void advance() {
        PolicyChange change = comparingFor;
        if (change == null
                || !state.isMember()
                || state.quorums().replicas() != change.to().replicas()) return;
        merkleSync.scheduleAll();
        if (merkleSync.syncedMembers().size() < state.otherMembers.size()
                || !merkleSync.isDurable()) return;
        comparingFor = null;
        state.out.publish(new ActorEvent.RowsCompared(change.step()));
    }

    /// While the number of replicas changes, quorums shrink to fit the members. A request that
    /// names a number must not get fewer, so it is refused, or asks all.
    Optional<Request> admit(Request request) {
        int named = request.replicaCount().number();
        int replicas = state.quorums().replicas();
        if (state.isMember() && named > replicas) {
            state.refuse(
                    request.id(),
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "the request asks for " + named + " replicas; ask for at most " + replicas);
            return Optional.empty();
        }
        return Optional.of(
                state.quorums().mayLower(named)
                        ? request.withReplicaCount(ReplicaCount.ALL)
                        : request);
    }
}
