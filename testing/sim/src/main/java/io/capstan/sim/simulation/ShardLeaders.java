package io.capstan.sim.simulation;

import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Finds the current leaders and other roles, according to the status of the nodes.
final class ShardLeaders {
    private ShardLeaders() {}

    /// A shard as its leader sees it.
    ///
    /// - `applied`: the leader's applied index.
    /// - `others`, `learners`: the places of the other voters and of the learners, ascending,
    ///   without lost nodes.
    record LeaderView(
            SimNode leader,
            ActorAddress address,
            ShardDescriptor shard,
            long applied,
            List<Integer> others,
            List<Integer> learners) {}

    static boolean leadsAnyShard(SimNode node) {
        return replicas(node).stream().anyMatch(ShardLeaders::isLeader);
    }

    /// Whether the node leads a shard whose failover may lose acknowledged writes.
    static boolean leadsLossyShard(SimNode node) {
        return replicas(node).stream()
                .filter(ShardLeaders::isLeader)
                .flatMap(replica -> replica.policy().stream())
                .anyMatch(policy -> policy.has(Trait.LOSSY_FAILOVER));
    }

    private static List<ReplicaStatus> replicas(SimNode node) {
        return node.status().map(status -> status.replicas()).orElse(List.of());
    }

    /// The nodes with a replica of a shard that has no leader.
    static List<SimNode> nodesWithLeaderlessReplicas(World world) {
        return world.nodes().stream()
                .filter(node -> replicas(node).stream().anyMatch(ShardLeaders::isLeaderless))
                .toList();
    }

    /// The shards of these replicas on one node.
    static List<ShardDescriptor> leaderlessShardsOn(SimNode node) {
        return replicas(node).stream()
                .filter(ShardLeaders::isLeaderless)
                .map(ReplicaStatus::descriptor)
                .toList();
    }

    private static boolean isLeaderless(ReplicaStatus replica) {
        return replica.failure().isEmpty() && replica.status().role() == ReplicaRole.QUORUM_MEMBER;
    }

    private static boolean isLeader(ReplicaStatus replica) {
        return replica.failure().isEmpty() && replica.status().isLeader();
    }

    /// One of the shards with a leader.
    static Optional<LeaderView> pickShard(World world, long choice) {
        return pick(all(world), choice);
    }

    /// One of the shards with a leader, other than the system shard.
    static Optional<LeaderView> pickUserShard(World world, long choice) {
        List<LeaderView> all = all(world);
        all.removeIf(view -> view.address().shard().equals(ShardId.SYSTEM));
        return pick(all, choice);
    }

    /// This shard, if it has a leader.
    static Optional<LeaderView> leaderOf(World world, ShardId shard) {
        List<LeaderView> all = all(world);
        all.removeIf(view -> !view.address().shard().equals(shard));
        return pick(all, 0);
    }

    private static Optional<LeaderView> pick(List<LeaderView> all, long choice) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get((int) (choice % all.size())));
    }

    private static List<LeaderView> all(World world) {
        List<LeaderView> all = new ArrayList<>();
        for (SimNode node : world.nodes()) {
            for (ReplicaStatus replica : replicas(node)) {
                if (isLeader(replica)) all.add(pickShard(world, node, replica));
            }
        }
        all.sort(Comparator.comparing((LeaderView view) -> view.address().shard()));
        return all;
    }

    private static LeaderView pickShard(World world, SimNode leader, ReplicaStatus replica) {
        ShardDescriptor shard = replica.descriptor();
        return new LeaderView(
                leader,
                replica.address(),
                shard,
                replica.status().applied(),
                places(world, leader, shard, true),
                places(world, leader, shard, false));
    }

    private static List<Integer> places(
            World world, SimNode leader, ShardDescriptor shard, boolean voters) {
        return shard.members().stream()
                .filter(member -> shard.configuration().isVoter(member.replica()) == voters)
                .map(Member::node)
                .filter(node -> !node.equals(leader.id()))
                .flatMap(node -> place(world, node).stream())
                .sorted()
                .toList();
    }

    private static Optional<Integer> place(World world, NodeId node) {
        return world.nodeOf(node).map(SimNode::place);
    }
}
