package io.capstan.sim.simulation;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/// Faults aimed at nodes with replicas of shards that have no leader.
final class LeaderlessFaults {
    private static final long MILLI = FaultActions.MILLI;
    private static final long BURST_GAP_NANOS = 1_500 * MILLI;

    /// The time between two crashes of one fault: the node must have restarted and done some work.
    private static final long RESTART_GAP_NANOS = 700 * MILLI;

    private final World world;
    private final ClusterAdmin admin;
    private final ClusterChanges changes;
    private final FaultActions actions;

    LeaderlessFaults(
            World world, ClusterAdmin admin, ClusterChanges changes, FaultActions actions) {
        this.world = world;
        this.admin = admin;
        this.changes = changes;
        this.actions = actions;
    }

    /// Isolates a node for long without stopping it. It serves its clients alone while both sides
    /// consider each other dead, and returns with writes that the others have missed. Clients send
    /// requests all the time and read again after its return.
    void longIsolation(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        List<SimNode> unled = ShardLeaders.nodesWithLeaderlessReplicas(world);
        if (unled.isEmpty()) return;
        world.countFault(fault.kind());
        long nanos = fault.durationNanos();
        SimNode node = random.pick(unled);
        Randomness peerRandom = random.stream("company");
        List<ShardDescriptor> sloppy = new ArrayList<>(ShardLeaders.leaderlessShardsOn(node));
        sloppy.removeIf(shard -> shard.spares().isEmpty());
        if (sloppy.isEmpty() || peerRandom.nextBoolean())
            actions.partition(List.of(node.place()), nanos);
        else isolateWithSpare(node, peerRandom.pick(sloppy), nanos, peerRandom);
        actions.bursts((int) (nanos / BURST_GAP_NANOS), nanos, random);
        actions.after(nanos, () -> actions.rereads(3, 300 * MILLI, random));
    }

    /// Isolates the node together with a spare. The two accept writes that no other replica has,
    /// while the others are to replace the node's replica.
    private void isolateWithSpare(
            SimNode node, ShardDescriptor shard, long nanos, Randomness random) {
        NodeId spare = random.pick(shard.spares()).node();
        List<Integer> side = new ArrayList<>(List.of(node.place()));
        world.nodeOf(spare).map(SimNode::place).ifPresent(side::add);
        actions.partition(side.stream().sorted().toList(), nanos);
        List<NodeId> free = new ArrayList<>(changes.readyNodes());
        free.removeIf(each -> shard.holdsRowsOn(each) || each.equals(spare));
        if (free.isEmpty() || shard.configuration().isJoint()) return;
        shard.replicaOn(node.id())
                .ifPresent(out -> admin.replaceVoter(shard, out, random.pick(free)));
    }

    /// A node crashes and restarts at once, repeatedly, and receives older frames of another node
    /// only after the restart. What it had promised to others before must still bind it.
    void restartLoop(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        for (long after = 0; after < fault.durationNanos(); after += RESTART_GAP_NANOS)
            actions.after(after, () -> restartLoop(random));
    }

    private void restartLoop(Randomness random) {
        List<SimNode> unled = new ArrayList<>(ShardLeaders.nodesWithLeaderlessReplicas(world));
        if (unled.size() < 2) return;
        world.countFault(FaultKind.RESTART_LOOP);
        SimNode node = unled.remove(/* index */ random.below(unled.size()));
        long late = (80 + random.below(120)) * MILLI;
        actions.delayFrames(random.pick(unled).place(), node.place(), late);
        actions.bursts(1, MILLI, random);
        long dies = (5 + random.below(30)) * MILLI;
        actions.after(dies, () -> node.crash(FaultKind.CRASH, 0, 5 * MILLI));
        actions.after(late, () -> actions.rereads(2, 100 * MILLI, random));
    }
}
