package io.capstan.sim.simulation;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Partitions that follow the membership of a shard. One side has the leader with as many replicas
/// as possible without a quorum; the other side has those that may continue without it.
final class MembershipPartitions {
    private static final long MILLI = FaultActions.MILLI;

    /// How long a fault waits for its precondition: learners that were added, or a membership
    /// change that has begun.
    private static final long PREPARATION_TIMEOUT_NANOS = 6_000 * MILLI;

    /// After this time a silent member is considered dead.
    private static final long UNTIL_DEAD_NANOS = 6_000 * MILLI;

    private static final long POLL_NANOS = 200 * MILLI;
    private static final int MIN_LEARNERS = 2;

    private final World world;
    private final ClusterAdmin admin;
    private final ClusterChanges changes;
    private final FaultActions actions;
    private final EventTriggers triggers;
    private final Map<ShardId, PendingPartition> pendingPartitions = new TreeMap<>();

    private record PendingPartition(long untilNanos, long durationNanos, Randomness random) {}

    MembershipPartitions(
            World world,
            ClusterAdmin admin,
            ClusterChanges changes,
            FaultActions actions,
            EventTriggers triggers) {
        this.world = world;
        this.admin = admin;
        this.changes = changes;
        this.actions = actions;
        this.triggers = triggers;
    }

    // ------------------------------------------------------------------ learners

    /// Isolates the leader together with its learners as soon as there are some.
    void isolateLeaderAndLearners(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        ShardLeaders.pickUserShard(world, random.below(1_000))
                .ifPresent(view -> {
                    if (view.learners().size() < MIN_LEARNERS)
                        admin.addLearners(view.shard(), changes.readyNodes());
                    long until = world.now() + PREPARATION_TIMEOUT_NANOS;
                    awaitLearners(view.shard().shard(), until, fault.durationNanos(), random);
                });
    }

    private void awaitLearners(ShardId shard, long until, long nanos, Randomness random) {
        ShardLeaders.LeaderView view = ShardLeaders.leaderOf(world, shard).orElse(null);
        if (view != null && view.learners().size() >= MIN_LEARNERS) {
            // The learners were added; some time later they have also caught up.
            actions.after(
                    random.below(600 * MILLI),
                    () -> isolateLeaderAndLearners(shard, nanos, random));
        } else if (world.now() < until) {
            actions.after(POLL_NANOS, () -> awaitLearners(shard, until, nanos, random));
        }
    }

    private void isolateLeaderAndLearners(ShardId shard, long nanos, Randomness random) {
        ShardLeaders.leaderOf(world, shard)
                .filter(view -> view.learners().size() >= MIN_LEARNERS)
                .ifPresent(view -> {
                    world.countFault(FaultKind.ISOLATE_LEADER_AND_LEARNERS);
                    List<Integer> side = new ArrayList<>(view.learners());
                    side.add(view.leader().place());
                    side.addAll(minorityWithLeader(view.others(), random));
                    Runnable end =
                            actions.partitionUntilEnded(
                                    side.stream().distinct().sorted().toList(), nanos);
                    actions.bursts(1, 10 * MILLI, random);
                    triggers.onceLeaderElected(
                            shard,
                            view.leader().place(),
                            nanos,
                            newLeader -> healSoon(end, nanos, random));
                });
    }

    /// Ends the partition soon after the other side has a leader. What that leader then commits
    /// with all replicas is what must last.
    private void healSoon(Runnable end, long nanos, Randomness random) {
        long soon = (20 + random.below(300)) * MILLI;
        actions.after(soon, end);
        actions.after(soon, () -> actions.rereads(4, 200 * MILLI, random));
        actions.bursts(1, soon + nanos, random);
    }

    /// A random set of other voters that, with the leader, is one short of a majority.
    private static List<Integer> minorityWithLeader(List<Integer> others, Randomness random) {
        List<Integer> some = new ArrayList<>(others);
        int count = Math.max(0, (others.size() + 1) / 2 - 1);
        while (some.size() > count) some.remove(/* index */ random.below(some.size()));
        return some;
    }

    /// Sends writes before any node has noticed the partition, and reads once the other side also
    /// has a leader.
    private void writeThenReread(ShardId shard, int leader, long nanos, Randomness random) {
        actions.bursts(1, 10 * MILLI, random);
        triggers.onceLeaderElected(
                shard,
                leader,
                nanos,
                newLeader -> {
                    actions.rereads(3, 60 * MILLI, random);
                    actions.after(60 * MILLI, () -> actions.bursts(2, nanos / 2, random));
                });
    }

    // ------------------------------------------------------------------ joint configurations

    /// Moves a voter other than the leader to a node without a replica; see
    /// [#configurationApplied].
    void partitionJointConfiguration(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        if (!admin.catalog().leaderlessShards().isEmpty()) {
            admin.readCatalog(_ -> partitionLeaderlessShard(fault.durationNanos(), random));
            return;
        }
        ShardLeaders.pickUserShard(world, random.below(1_000))
                .filter(view -> !view.others().isEmpty())
                .ifPresent(view -> {
                    List<NodeId> free = new ArrayList<>(changes.readyNodes());
                    free.removeIf(node -> view.shard().replicaOn(node).isPresent());
                    if (free.isEmpty()) return;
                    long until = world.now() + PREPARATION_TIMEOUT_NANOS;
                    pendingPartitions.put(
                            view.shard().shard(),
                            new PendingPartition(until, fault.durationNanos(), random));
                    SimNode leaves = world.node(random.pick(view.others()));
                    view.shard()
                            .replicaOn(leaves.id())
                            .ifPresent(out ->
                                    admin.replaceVoter(view.shard(), out, random.pick(free)));
                });
    }

    private void partitionLeaderlessShard(long nanos, Randomness random) {
        ShardDescriptor shard = random.pick(admin.catalog().leaderlessShards());
        List<NodeId> free = new ArrayList<>(changes.readyNodes());
        free.removeIf(node -> shard.replicaOn(node).isPresent());
        if (free.isEmpty() || shard.configuration().isJoint()) return;
        pendingPartitions.put(
                shard.shard(),
                new PendingPartition(world.now() + PREPARATION_TIMEOUT_NANOS, nanos, random));
        ReplicaId out = random.pick(List.copyOf(shard.configuration().voters()));
        admin.replaceVoter(shard, out, random.pick(free));
    }

    /// A replica applies a configuration. It is the first one to do so, and no other knows yet. A
    /// leader applies a configuration before it is `committed`; without a leader it is committed
    /// from the start.
    void configurationApplied(ActorAddress replica, ShardDescriptor shard, boolean committed) {
        boolean leaderless = admin.catalog().isLeaderless(shard.table());
        if (!shard.configuration().isJoint() || committed != leaderless) return;
        PendingPartition waiting = pendingPartitions.remove(shard.shard());
        if (waiting == null || world.now() > waiting.untilNanos) return;
        world.countFault(FaultKind.PARTITION_JOINT_CONFIG);
        world.logEvent(0, shard.shard() + " is partitioned during its membership change");
        if (leaderless) {
            partitionLeaderlessMembers(replica.replica(), shard, waiting);
            return;
        }
        actions.partition(newMajority(replica.replica(), shard), waiting.durationNanos);
        int leader = world.nodeOf(replica.node()).map(SimNode::place).orElse(0);
        writeThenReread(shard.shard(), leader, waiting.durationNanos, waiting.random);
    }

    /// Either separates old and new members, or lets one staying replica reach only the leaving
    /// one, for so long that the others continue without it.
    private void partitionLeaderlessMembers(
            ReplicaId first, ShardDescriptor shard, PendingPartition split) {
        long nanos = split.durationNanos;
        Configuration now = shard.configuration();
        List<Integer> staying = new ArrayList<>();
        List<Integer> leaving = new ArrayList<>();
        for (ReplicaId old : now.outgoing())
            if (!old.equals(first))
                (now.voters().contains(old) ? staying : leaving).addAll(places(shard, old));
        if (staying.isEmpty() || leaving.isEmpty() || split.random.nextBoolean()) {
            actions.partition(newMajority(first, shard), nanos);
        } else {
            nanos += UNTIL_DEAD_NANOS;
            actions.bridgePartition(staying.getFirst(), leaving.getFirst(), nanos);
        }
        actions.bursts((int) (nanos / (400 * MILLI)), nanos, split.random);
    }

    private List<Integer> places(ShardDescriptor shard, ReplicaId replica) {
        return shard.nodeOf(replica).stream()
                .flatMap(node -> world.nodeOf(node).stream())
                .map(SimNode::place)
                .toList();
    }

    /// The places of the leader, of the new members, and of enough staying ones for a majority of
    /// the new voters. They are no majority of the old voters.
    private List<Integer> newMajority(ReplicaId leader, ShardDescriptor shard) {
        Configuration now = shard.configuration();
        List<ReplicaId> side = new ArrayList<>(List.of(leader));
        for (ReplicaId voter : now.voters())
            if (!now.outgoing().contains(voter) && !side.contains(voter)) side.add(voter);
        for (ReplicaId voter : now.voters())
            if (side.size() <= now.voters().size() / 2 && !side.contains(voter)) side.add(voter);
        return side.stream().flatMap(each -> places(shard, each).stream()).sorted().toList();
    }
}
