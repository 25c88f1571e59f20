package io.capstan.sim.simulation;

import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.List;

/// Faults in several steps, in which messages or decisions of one step take effect in a later one.
final class MultiStepFaults {
    private static final long MILLI = FaultActions.MILLI;

    private final World world;
    private final FaultActions actions;
    private final EventTriggers triggers;

    /// This fault needs three elections, so a second one must not begin meanwhile.
    private long oldLeaderReturnsUntil;

    MultiStepFaults(World world, FaultActions actions, EventTriggers triggers) {
        this.world = world;
        this.actions = actions;
        this.triggers = triggers;
    }

    /// Delays the acknowledgements of a heartbeat round until another leader has been elected and
    /// has served requests. They must not confirm the old leader any more.
    void staleAcks(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        ShardLeaders.pickShard(world, random.below(1_000))
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    long timeoutNanos = actions.electionTimeout();
                    long late = (long) (timeoutNanos * (1.5 + random.nextDouble()));
                    int leader = view.leader().place();
                    view.others().forEach(other -> actions.delayFrames(other, leader, late));
                    long spoken = actions.heartbeatInterval() + random.below(20 * MILLI);
                    actions.after(spoken, () -> isolateAndPause(view.leader(), late - spoken));
                    triggers.onceLeaderElected(
                            view.address().shard(),
                            leader,
                            late,
                            newLeader -> actions.burstNow(random));
                });
    }

    private void isolateAndPause(SimNode leader, long nanos) {
        actions.partition(List.of(leader.place()), nanos);
        leader.pause(0, nanos + 2 * MILLI);
    }

    /// Two leaders append entries while cut off, one after the other. The first one returns, leads
    /// again and replicates a part of its entries before it is cut off once more. Then the second
    /// one returns, whose entries are fewer but of a newer term.
    ///
    /// Raft thesis 3.6.2 (figure 3.7).
    void oldLeaderReturns(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        if (world.now() < oldLeaderReturnsUntil) return;
        ShardLeaders.pickShard(world, random.below(1_000))
                .filter(view -> view.others().size() > 1)
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    int first = view.leader().place();
                    Runnable end = actions.partitionUntilEnded(List.of(first), phaseNanos());
                    oldLeaderReturnsUntil = world.now() + 3 * phaseNanos();
                    actions.burstNow(random);
                    triggers.onceLeaderElected(
                            view.address().shard(),
                            first,
                            phaseNanos(),
                            second -> swapIsolatedLeader(view, second, end, random));
                });
    }

    /// Cuts the second leader off before any of its messages has left, and reconnects the first.
    private void swapIsolatedLeader(
            ShardLeaders.LeaderView view, SimNode second, Runnable end, Randomness random) {
        Runnable endSecond = actions.partitionUntilEnded(List.of(second.place()), 2 * phaseNanos());
        end.run();
        triggers.onceLeaderElected(
                view.address().shard(),
                second.place(),
                phaseNanos(),
                again ->
                        triggers.onceCommandApplied(
                                view.address().shard(),
                                again.place(),
                                phaseNanos(),
                                node ->
                                        oldLeaderReturns(
                                                view.address().shard(), node, endSecond, random)));
    }

    /// Cuts the leader off when it has committed its first entry, before it can tell anybody.
    /// Reconnects it soon after the next leader was elected, with everything that it considers
    /// committed.
    private void oldLeaderReturns(
            ShardId shard, SimNode again, Runnable endSecond, Randomness random) {
        Runnable end = actions.partitionUntilEnded(List.of(again.place()), phaseNanos());
        endSecond.run();
        oldLeaderReturnsUntil = world.now() + phaseNanos() / 2;
        actions.bursts(2, phaseNanos(), random);
        long soon = random.below(40 * MILLI);
        triggers.onceLeaderElected(
                shard, again.place(), phaseNanos(), third -> actions.after(soon, end));
    }

    /// Long enough for an election.
    private long phaseNanos() {
        return 4 * actions.electionTimeout();
    }

    /// A voter crashes right after voting. It must not have sent its vote before that was durable,
    /// because another candidate, which does not know of the first one, asks for a vote in the same
    /// term.
    void crashBeforeVoteSync(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        ShardLeaders.pickShard(world, random.below(1_000))
                .filter(view -> view.others().size() > 1)
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    int leader = view.leader().place();
                    long nanos = 3 * actions.electionTimeout();
                    Runnable end = actions.partitionUntilEnded(List.of(leader), nanos);
                    triggers.onceElectionStarts(
                            view.address().shard(),
                            leader,
                            nanos,
                            candidate -> crashVoterBeforeSync(view, candidate, end, random));
                });
    }

    private void crashVoterBeforeSync(
            ShardLeaders.LeaderView view, SimNode candidate, Runnable end, Randomness random) {
        List<Integer> others =
                view.others().stream().filter(place -> place != candidate.place()).toList();
        if (others.isEmpty()) return;
        SimNode voter = world.node(random.pick(others));
        voter.stallDisk(60 * MILLI);
        actions.after(
                (4 + random.below(30)) * MILLI,
                () -> {
                    voter.crash(FaultKind.CRASH, 0, (2 + random.below(20)) * MILLI);
                    long nanos = 4 * actions.electionTimeout();
                    actions.partition(List.of(candidate.place()), nanos);
                    end.run();
                    actions.bursts(3, nanos, random);
                });
    }
}
