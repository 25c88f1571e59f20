package io.capstan.sim.simulation;

import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/// Faults in which a replica lacks entries that others count on: a leader that loses its unsynced
/// log, and a transfer target that falls behind.
final class DurabilityFaults {
    private static final long MILLI = FaultActions.MILLI;

    private final World world;
    private final ClusterAdmin admin;
    private final FaultActions actions;
    private final EventTriggers triggers;

    DurabilityFaults(
            World world, ClusterAdmin admin, FaultActions actions, EventTriggers triggers) {
        this.world = world;
        this.admin = admin;
        this.actions = actions;
        this.triggers = triggers;
    }

    /// The leader and half of the other voters have new entries, but on the leader's disk they are
    /// not durable. These entries must not count as committed: the leader crashes and then forms
    /// another majority with the voters that never received them.
    void loseUnsyncedLog(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        ShardLeaders.pickUserShard(world, random.below(1_000))
                .filter(view -> view.others().size() > 1)
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    List<Integer> helpers = new ArrayList<>(view.others());
                    List<Integer> deaf = new ArrayList<>();
                    while (deaf.size() < view.others().size() / 2)
                        deaf.add(helpers.remove(/* index */ random.below(helpers.size())));
                    long stall = (100 + random.below(500)) * MILLI;
                    actions.partition(deaf.stream().sorted().toList(), stall);
                    view.leader().stallDisk(stall + 100 * MILLI);
                    actions.bursts(2, stall * 2 / 3, random);
                    long nanos = fault.durationNanos();
                    ShardId shard = view.address().shard();
                    actions.after(
                            stall, () -> crashLeader(shard, view.leader(), helpers, nanos, random));
                });
    }

    private void crashLeader(
            ShardId shard, SimNode leader, List<Integer> helpers, long nanos, Randomness random) {
        leader.crash(FaultKind.CRASH, 0, (5 + random.below(40)) * MILLI);
        actions.partition(helpers, nanos);
        actions.bursts(3, nanos, random);
        triggers.onceLeaderElected(
                shard, 0, nanos, newLeader -> actions.rereads(3, 60 * MILLI, random));
    }

    /// The transfer target had a complete log when it was told to start an election, but no longer
    /// when it does so.
    void slowTransferTarget(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        ShardLeaders.pickUserShard(world, random.below(1_000))
                .filter(view -> !view.others().isEmpty())
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    SimNode newLeader = world.node(random.pick(view.others()));
                    admin.transferLeadership(view.shard(), newLeader.id());
                    long nanos = fault.durationNanos();
                    actions.after(random.below(6 * MILLI), () -> newLeader.pause(0, nanos));
                    // The leader waits for an election timeout before it serves requests again.
                    actions.after(nanos / 2, () -> actions.bursts(2, nanos / 2, random));
                    triggers.onceLeaderElected(
                            view.address().shard(),
                            view.leader().place(),
                            2 * nanos,
                            any -> actions.rereads(3, 60 * MILLI, random));
                });
    }
}
