package io.capstan.node.control.job;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The member change that moves one shard off a node. It is conditional on the epoch that was
/// looked at: it adds a replica on another node as a learner, waits until that has caught up, and
/// then exchanges the two in one joint step. It is derived from the catalog again for every
/// attempt, so that an interrupted move is continued, not started over.
///
/// Raft thesis 4.2.1 (catching up), 4.3 (joint consensus).
public final class ReplicaMove {
    /// Replicas added by jobs have ids from this up, those of new tables below.
    private static final int EPOCH_BITS = 16;

    /// How many ids are tried on a node that cannot tell some of them from ids it has lost.
    private static final int MAX_IDS = 64;

    /// After so many failed changes, the first new replica is replaced by one with another id.
    public static final int MAX_FAILURES = 3;

    private ReplicaMove() {}

    /// Empty if there is nothing to change now: a change in progress finishes by itself.
    ///
    /// `target`: where the replica goes. Learners that earlier attempts left elsewhere are removed.
    static Optional<AdminOperation.ChangeMembers> of(
            ShardDescriptor shard, NodeId leaving, NodeId target) {
        Optional<ReplicaId> old = shard.replicaOn(leaving);
        if (old.isEmpty() || shard.configuration().isJoint()) return Optional.empty();
        List<MemberChange> changes = new ArrayList<>();
        if (!shard.configuration().isLearner(old.get()))
            changes.add(
                    new MemberChange.AddVoter(
                            new Member(
                                    shard.replicaOn(target)
                                            .orElseGet(() -> newReplicaId(shard, target)),
                                    target)));
        changes.add(new MemberChange.Remove(old.get()));
        for (Member member : shard.members()) {
            boolean left =
                    isUnfinishedLearner(shard, member)
                            && !NodeStates.hasVoter(shard, member.node());
            if (left && !member.node().equals(target) && !member.node().equals(leaving))
                changes.add(new MemberChange.Remove(member.replica()));
        }
        return Optional.of(new AdminOperation.ChangeMembers(shard.epoch(), changes));
    }

    /// Like [#of], for a shard without a leader: the new replica takes over by itself, and the old
    /// one is removed then, or at once if it is `lost`. A spare is removed at once: its
    /// coordinators still have what it kept, and another spare is added separately.
    public static Optional<AdminOperation.ChangeMembers> ofLeaderless(
            ShardDescriptor shard, NodeId leaving, NodeId target, boolean lost) {
        Optional<ReplicaId> old = shard.replicaOn(leaving);
        if (old.isEmpty()) return Optional.empty();
        List<MemberChange> changes = new ArrayList<>();
        if (shard.configuration().isSpare(old.get()))
            return Optional.of(
                    new AdminOperation.ChangeMembers(
                            shard.epoch(), List.of(new MemberChange.Remove(old.get()))));
        if (shard.configuration().voters().contains(old.get())) {
            ReplicaId successor =
                    shard.replicaOn(target)
                            .filter(there -> !shard.configuration().isSpare(there))
                            .orElseGet(() -> newReplicaId(shard, target));
            changes.add(new MemberChange.AddVoter(new Member(successor, target)));
            if (!lost) changes.add(new MemberChange.Remove(old.get()));
        }
        if (lost) changes.add(new MemberChange.RemoveLost(old.get()));
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(new AdminOperation.ChangeMembers(shard.epoch(), changes));
    }

    /// Takes back [#ofLeaderless]; empty unless the replica on `target` is still catching up. Until
    /// then every write also needs a quorum of the old members, so they lack nothing.
    static Optional<AdminOperation.ChangeMembers> backOfLeaderless(
            ShardDescriptor shard, NodeId leaving, NodeId target) {
        if (!isWaitingForSuccessor(shard, leaving)) return Optional.empty();
        Member old = new Member(shard.replicaOn(leaving).orElseThrow(), leaving);
        return shard.replicaOn(target)
                .filter(shard.configuration().voters()::contains)
                .filter(successor -> !shard.configuration().outgoing().contains(successor))
                .map(successor ->
                        new AdminOperation.ChangeMembers(
                                shard.epoch(),
                                List.of(
                                        new MemberChange.AddVoter(old),
                                        new MemberChange.Remove(successor))));
    }

    /// Whether the replica on `leaving` is removed as soon as its successor has taken over.
    public static boolean isWaitingForSuccessor(ShardDescriptor shard, NodeId leaving) {
        return shard.replicaOn(leaving)
                .filter(old -> shard.configuration().isVoter(old))
                .filter(old -> !shard.configuration().voters().contains(old))
                .isPresent();
    }

    /// The node whose replica must be moved first, in a shard without a leader: `leaving`, or the
    /// node of its successor if that one is lost itself.
    public static NodeId nodeToMoveFirst(
            ShardDescriptor shard, NodeId leaving, Predicate<NodeId> lost) {
        if (!isWaitingForSuccessor(shard, leaving)) return leaving;
        return shard.members().stream()
                .filter(member -> shard.configuration().voters().contains(member.replica()))
                .filter(member -> !shard.configuration().outgoing().contains(member.replica()))
                .map(Member::node)
                .filter(lost)
                .findFirst()
                .orElse(leaving);
    }

    /// Removes the learner on `target`: its node may be unable to create it under this id.
    public static Optional<AdminOperation.ChangeMembers> removeLearner(
            ShardDescriptor shard, NodeId target) {
        return shard.members().stream()
                .filter(member ->
                        member.node().equals(target) && isUnfinishedLearner(shard, member))
                .findFirst()
                .map(member ->
                        new AdminOperation.ChangeMembers(
                                shard.epoch(), List.of(new MemberChange.Remove(member.replica()))));
    }

    /// A learner that an earlier attempt of a job added.
    public static boolean isUnfinishedLearner(ShardDescriptor shard, Member member) {
        return shard.configuration().isLearner(member.replica())
                && member.replica().value() >= 1L << EPOCH_BITS;
    }

    private static ReplicaId newReplicaId(ShardDescriptor shard, NodeId target) {
        return findReplicaId(shard, target, id -> true).orElseThrow();
    }

    /// At most one change is made per epoch. So no two replicas of a shard ever get the same id,
    /// and a repeated attempt uses the same id on the same node.
    ///
    /// `fits`: a further condition on the id; empty if none of [#MAX_IDS] candidates meets it.
    public static Optional<ReplicaId> findReplicaId(
            ShardDescriptor shard, NodeId target, Predicate<ReplicaId> fits) {
        long hash = KeyHash.of(Bytes.ofLong(target.value()));
        for (int i = 0; i < MAX_IDS; i++) {
            long low = (hash + i) & ((1L << EPOCH_BITS) - 1);
            ReplicaId id = new ReplicaId((shard.epoch() << EPOCH_BITS) | low);
            if (fits.test(id)) return Optional.of(id);
        }
        return Optional.empty();
    }
}
