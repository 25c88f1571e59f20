package io.capstan.node.control;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.control.job.ReplicaMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The member change that replaces a replica which lost its persisted data on a live node. It is
/// conditional on the epoch that was looked at: it adds another replica with an id of its own as a
/// learner, waits until that has caught up, and then exchanges the two in one joint step. The shard
/// never has fewer voters than before.
///
/// Raft thesis 4.2.1 (catching up), 4.3 (joint consensus).
final class ReplicaReplacement {
    private ReplicaReplacement() {}

    /// Empty if there is nothing to change now: no member on `self` is dead, a change in progress
    /// finishes by itself, or no id is left that certainly differs from the dead ones.
    ///
    /// `dead`: replicas that never take part again, and ids that cannot be told from theirs.
    static Optional<AdminOperation.ChangeMembers> of(
            ShardDescriptor shard, NodeId self, Predicate<ReplicaId> dead) {
        List<ReplicaId> gone = unusableReplicas(shard, self, dead);
        Optional<ReplicaId> successor =
                shard.members().stream()
                        .filter(member -> member.node().equals(self))
                        .map(Member::replica)
                        .filter(dead.negate())
                        .reduce((one, other) -> other);
        if (gone.isEmpty() || shard.configuration().isJoint()) return Optional.empty();
        List<MemberChange> changes = new ArrayList<>();
        if (gone.stream().anyMatch(shard.configuration()::isVoter)) {
            if (successor.isEmpty())
                successor = ReplicaMove.findReplicaId(shard, self, dead.negate());
            if (successor.isEmpty()) return Optional.empty();
            changes.add(new MemberChange.AddVoter(new Member(successor.get(), self)));
        }
        gone.forEach(replica -> changes.add(new MemberChange.Remove(replica)));
        return Optional.of(new AdminOperation.ChangeMembers(shard.epoch(), changes));
    }

    /// Like [#of], for a shard without a leader: the dead replica is removed at once, and the new
    /// one copies from the others. A dead spare is only removed ([SparePlacement]).
    static Optional<AdminOperation.ChangeMembers> ofLeaderless(
            ShardDescriptor shard, NodeId self, Predicate<ReplicaId> dead) {
        List<ReplicaId> gone = unusableReplicas(shard, self, dead);
        if (gone.isEmpty()) return Optional.empty();
        List<MemberChange> changes = new ArrayList<>();
        if (gone.stream().anyMatch(shard.configuration().voters()::contains)) {
            Optional<ReplicaId> successor = ReplicaMove.findReplicaId(shard, self, dead.negate());
            if (successor.isEmpty()) return Optional.empty();
            changes.add(new MemberChange.AddVoter(new Member(successor.get(), self)));
        }
        gone.forEach(replica -> changes.add(new MemberChange.RemoveLost(replica)));
        return Optional.of(new AdminOperation.ChangeMembers(shard.epoch(), changes));
    }

    private static List<ReplicaId> unusableReplicas(
            ShardDescriptor shard, NodeId self, Predicate<ReplicaId> dead) {
        return shard.members().stream()
                .filter(member -> member.node().equals(self))
                .map(Member::replica)
                .filter(dead)
                .toList();
    }
}
