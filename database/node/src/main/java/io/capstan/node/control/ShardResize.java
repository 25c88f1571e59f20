package io.capstan.node.control;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.node.control.job.ReplicaMove;
import io.capstan.placement.PlacementRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Works out the member change that brings a shard to a number of replicas. New replicas go to the
/// first free nodes of the ring. The replicas on unavailable nodes leave first, then the ring's
/// last. The [PlacementRule] goes before the ring's order.
record ShardResize(int replicas, ReplicaPlacement placement) {
    boolean hasSize(ShardDescriptor shard) {
        return shard.configuration().voters().size() == replicas;
    }

    /// The next row of a shard without a leader; empty if there is nothing to do now.
    Optional<ShardDescriptor> ofLeaderless(ShardDescriptor shard) {
        return voters(shard).map(voters -> MembershipTransition.resize(shard, voters));
    }

    /// The request to a shard whose log decides its members; empty if there is nothing to do now.
    Optional<AdminOperation.ChangeMembers> of(ShardDescriptor shard) {
        return voters(shard)
                .map(voters ->
                        new AdminOperation.ChangeMembers(shard.epoch(), changes(shard, voters)));
    }

    /// The request that makes the replicas on exactly these nodes the voters.
    static AdminOperation.ChangeMembers toVoters(ShardDescriptor shard, List<NodeId> nodes) {
        List<Member> voters = new ArrayList<>(shard.members());
        voters.removeIf(member -> !isVoter(shard, member) || !nodes.contains(member.node()));
        for (NodeId node : nodes)
            if (voters.stream().noneMatch(voter -> voter.node().equals(node)))
                voters.add(newVoter(shard, node, voters));
        return new AdminOperation.ChangeMembers(shard.epoch(), changes(shard, voters));
    }

    private static List<MemberChange> changes(ShardDescriptor shard, List<Member> voters) {
        List<MemberChange> changes = new ArrayList<>();
        for (Member voter : voters)
            if (!isVoter(shard, voter)) changes.add(new MemberChange.AddVoter(voter));
        for (Member member : shard.members())
            if (!voters.contains(member)
                    && (isVoter(shard, member) || ReplicaMove.isUnfinishedLearner(shard, member)))
                changes.add(new MemberChange.Remove(member.replica()));
        return changes;
    }

    private Optional<List<Member>> voters(ShardDescriptor shard) {
        if (hasSize(shard) || shard.configuration().isJoint() || isReplacingLostReplica(shard))
            return Optional.empty();
        List<NodeId> nodes = placement.inOrder(shard);
        List<Member> voters = new ArrayList<>(shard.members());
        voters.removeIf(member -> !isVoter(shard, member));
        voters.sort(
                Comparator.comparingInt(member ->
                        nodes.contains(member.node())
                                ? nodes.indexOf(member.node())
                                : nodes.size()));
        List<NodeId> present = voters.stream().map(Member::node).toList();
        List<NodeId> chosen = choose(placement.ruleOf(shard), present, nodes);
        voters.removeIf(voter -> !chosen.contains(voter.node()));
        for (NodeId node : chosen)
            if (!present.contains(node)) voters.add(newVoter(shard, node, voters));
        return voters.size() < replicas ? Optional.empty() : Optional.of(voters);
    }

    /// A shard either gains voters or loses some. In `present`, the unavailable nodes come last.
    private List<NodeId> choose(PlacementRule rule, List<NodeId> present, List<NodeId> available) {
        if (present.size() < replicas)
            return rule.choose(
                    present,
                    available.stream().filter(node -> !present.contains(node)).toList(),
                    replicas);
        List<NodeId> usable = present.stream().filter(available::contains).toList();
        return usable.size() < replicas
                ? present.subList(0, replicas)
                : rule.choose(List.of(), usable, replicas);
    }

    /// Only then does a node have two members ([ReplicaReplacement]).
    private static boolean isReplacingLostReplica(ShardDescriptor shard) {
        return shard.members().stream().map(Member::node).distinct().count()
                < shard.members().size();
    }

    /// The learner of an earlier attempt continues.
    private static Member newVoter(ShardDescriptor shard, NodeId node, List<Member> others) {
        Predicate<ReplicaId> unused =
                id -> others.stream().noneMatch(other -> other.replica().equals(id));
        return new Member(
                shard.replicaOn(node)
                        .filter(shard.configuration()::isLearner)
                        .or(() -> ReplicaMove.findReplicaId(shard, node, unused))
                        .orElseThrow(),
                node);
    }

    private static boolean isVoter(ShardDescriptor shard, Member member) {
        return shard.configuration().isVoter(member.replica());
    }
}
