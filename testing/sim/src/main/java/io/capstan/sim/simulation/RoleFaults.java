package io.capstan.sim.simulation;

import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/// Faults aimed at a role, such as the leader, which a fault at a fixed place would meet only by
/// luck. Clients send requests in bursts meanwhile, because an old leader without requests does no
/// harm.
///
/// Every random detail comes from the fault's parameter, so that a fault stays the same in another
/// schedule.
final class RoleFaults {
    private final World world;
    private final ClusterAdmin admin;
    private final FaultActions actions;
    private final EventTriggers triggers;

    RoleFaults(World world, ClusterAdmin admin, FaultActions actions, EventTriggers triggers) {
        this.world = world;
        this.admin = admin;
        this.actions = actions;
        this.triggers = triggers;
    }

    static Randomness randomOf(Fault fault) {
        return new Randomness(fault.parameter()).stream(fault.kind().randomStream());
    }

    /// Cuts the leader off and pauses it for a part of that time. What it answers when it resumes,
    /// before it hears from any other node, must still be correct.
    void isolateLeader(Fault fault) {
        Randomness random = randomOf(fault);
        ShardLeaders.pickShard(world, random.below(1_000))
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    long nanos = fault.durationNanos();
                    if (LogGapFault.suits(view) && random.chance(0.6)) {
                        new LogGapFault(world, actions, triggers).inject(view, nanos, random);
                        burstOnceLeaderElected(view, nanos, random);
                        return;
                    }
                    List<Integer> side = new ArrayList<>(List.of(view.leader().place()));
                    if (random.chance(0.7)) side.addAll(view.learners());
                    actions.partition(side.stream().distinct().sorted().toList(), nanos);
                    // Only the writes that it takes before it notices can be lost.
                    if (ShardLeaders.leadsLossyShard(view.leader())) actions.burstNow(random);
                    burstOnceLeaderElected(view, nanos, random);
                    if (random.chance(0.4)) pauseLeader(view.leader(), nanos, random);
                    else if (random.chance(0.6)) pauseUntilNextLeader(view, nanos, random);
                });
    }

    /// Suspends the leader's machine, mostly until another leader has begun to answer. For its own
    /// monotonic clock no time has passed when it continues, and clients reach it before the other
    /// nodes do.
    void suspendLeader(Fault fault) {
        Randomness random = randomOf(fault);
        ShardLeaders.pickShard(world, random.below(1_000))
                .ifPresent(view -> {
                    SimNode leader = view.leader();
                    long nanos = fault.durationNanos();
                    leader.suspend(random.chance(0.3) ? 1 + random.below(24) : 0, nanos);
                    burstOnceLeaderElected(view, nanos, random);
                    long soon = (20 + random.below(200)) * FaultActions.MILLI;
                    triggers.onceLeaderElected(
                            view.address().shard(),
                            leader.place(),
                            nanos,
                            newLeader ->
                                    actions.after(
                                            soon,
                                            () -> {
                                                leader.resume();
                                                actions.rereads(4, SimNode.RECONNECT_NANOS, random);
                                            }));
                });
    }

    private void pauseLeader(SimNode leader, long nanos, Randomness random) {
        long begins = random.below(nanos / 4);
        long lasts = (long) ((nanos - begins) * (0.4 + 0.55 * random.nextDouble()));
        // At the first call of a turn, which reads the clock, or between two turns.
        int calls = random.chance(0.5) ? 1 : 0;
        actions.after(begins, () -> leader.pause(calls, lasts));
        long late = Math.min(lasts, 1_000 * FaultActions.MILLI);
        actions.after(begins + lasts - late, () -> actions.bursts(2, late, random));
    }

    /// Resumes the old leader soon after another one was elected, when that one has just begun to
    /// answer.
    private void pauseUntilNextLeader(ShardLeaders.LeaderView view, long nanos, Randomness random) {
        SimNode leader = view.leader();
        leader.pause(0, nanos);
        long soon = random.below(120 * FaultActions.MILLI);
        triggers.onceLeaderElected(
                view.address().shard(),
                leader.place(),
                nanos,
                newLeader -> actions.after(soon, leader::resume));
    }

    private void burstOnceLeaderElected(
            ShardLeaders.LeaderView view, long nanos, Randomness random) {
        triggers.onceLeaderElected(
                view.address().shard(),
                view.leader().place(),
                nanos,
                newLeader -> actions.burstNow(random));
    }

    /// One voter cannot reach the leader and starts an election. The others know that the leader is
    /// alive, until one of them restarts and may have forgotten it. If that one voted at once, the
    /// old leader would not learn of the new one.
    void isolateVoter(Fault fault) {
        Randomness random = randomOf(fault);
        ShardLeaders.pickShard(world, random.below(1_000))
                .filter(view -> view.others().size() > 1)
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    int leader = view.leader().place();
                    int isolated = random.pick(view.others());
                    long nanos = fault.durationNanos();
                    actions.bridgePartition(leader, isolated, nanos);
                    isolateLeaderOnceElectionStarts(view, nanos);
                    burstOnceLeaderElected(view, 2 * nanos, random);
                    actions.after(
                            nanos,
                            () -> isolateLeaderAndRestartVoter(leader, isolated, nanos, random));
                });
    }

    private void isolateLeaderAndRestartVoter(
            int leader, int isolated, long nanos, Randomness random) {
        actions.partition(List.of(leader), nanos);
        SimNode node = world.node(isolated);
        long down = (5 + random.below(40)) * FaultActions.MILLI;
        node.crash(FaultKind.CRASH, 0, down);
        actions.bursts(2, Math.min(nanos, 1_200 * FaultActions.MILLI), random);
    }

    private void isolateLeaderOnceElectionStarts(ShardLeaders.LeaderView view, long nanos) {
        int leader = view.leader().place();
        long dark = 2 * actions.electionTimeout();
        triggers.onceElectionStarts(
                view.address().shard(),
                leader,
                nanos,
                candidate -> actions.partition(List.of(leader), dark));
    }

    /// Transfers leadership to another voter and cuts the old leader off from the result.
    void partitionDuringTransfer(Fault fault) {
        Randomness random = randomOf(fault);
        ShardLeaders.pickShard(world, random.below(1_000))
                .filter(view -> !view.others().isEmpty())
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    int newLeader = random.pick(view.others());
                    admin.transferLeadership(view.shard(), world.node(newLeader).id());
                    int leader = view.leader().place();
                    long soon = random.below(8 * FaultActions.MILLI);
                    if (random.chance(0.3))
                        actions.after(
                                soon, () -> actions.blockInbound(leader, fault.durationNanos()));
                    else isolateLeaderOnceElectionStarts(view, fault.durationNanos());
                    burstOnceLeaderElected(view, fault.durationNanos(), random);
                });
    }
}
