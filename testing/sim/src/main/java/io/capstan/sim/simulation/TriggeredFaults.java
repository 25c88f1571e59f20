package io.capstan.sim.simulation;

import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.replication.log.LogMark;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.transaction.coordinator.ThreePhaseMark;
import io.capstan.transaction.coordinator.VotesMark;
import io.capstan.transaction.participant.PassedLockMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Faults that hit a replica when it reports an event, at that moment or soon after: that it has
/// become leader, or that it has reached a coverage mark.
final class TriggeredFaults {
    private static final long MILLI = FaultActions.MILLI;

    /// The most new leaders that one fault hits.
    private static final int MAX_LEADERS_HIT = 8;

    private final World world;
    private final FaultActions actions;
    private final EventTriggers triggers;
    private final RunCounters counters;
    private final CoordinatorFaults coordinators;
    private final List<NewLeaderFault> leaderFaults = new ArrayList<>();
    private Optional<MarkFault> markFault = Optional.empty();

    /// Until then the next replica that is in the middle of receiving a snapshot crashes.
    private long receiverUntilNanos;

    private static final class NewLeaderFault {
        final ShardId shard;
        final long untilNanos;
        final Randomness random;
        int leadersHit;

        NewLeaderFault(ShardId shard, long untilNanos, Randomness random) {
            this.shard = shard;
            this.untilNanos = untilNanos;
            this.random = random;
        }
    }

    private record MarkFault(
            CoverageMark mark, long untilNanos, long faultNanos, Randomness random) {}

    TriggeredFaults(
            World world, FaultActions actions, EventTriggers triggers, RunCounters counters) {
        this.world = world;
        this.actions = actions;
        this.triggers = triggers;
        this.counters = counters;
        coordinators = new CoordinatorFaults(world, actions);
    }

    /// Hits the current leader of a shard, then each of its successors until the fault ends.
    void hitNewLeaders(Fault fault) {
        Randomness random = RoleFaults.randomOf(fault);
        ShardLeaders.pickShard(world, random.below(1_000))
                .ifPresent(view -> {
                    world.countFault(fault.kind());
                    long until = world.now() + fault.durationNanos();
                    NewLeaderFault leaderFault =
                            new NewLeaderFault(view.address().shard(), until, random);
                    leaderFaults.add(leaderFault);
                    hitLeader(leaderFault, view.leader());
                });
    }

    /// Waits for a coverage mark that was reached before. Of two random marks it takes the one that
    /// was first reached later.
    void hitAtMark(Fault fault) {
        coordinators.begin(fault);
        receiverUntilNanos = world.now() + fault.durationNanos();
        Randomness random = RoleFaults.randomOf(fault);
        List<CoverageMark> known = counters.marksReached();
        if (known.isEmpty()) return;
        int one = random.below(known.size());
        int other = random.below(known.size());
        CoverageMark at = known.get(Math.max(one, other));
        long nanos = (50 + random.below(1_500)) * MILLI;
        markFault =
                Optional.of(new MarkFault(at, world.now() + fault.durationNanos(), nanos, random));
    }

    /// A replica starts an election.
    void electionStarted(ActorAddress replica) {
        triggers.electionStarted(replica);
    }

    /// A replica applies a command.
    void commandApplied(ActorAddress replica) {
        triggers.commandApplied(replica);
    }

    /// A replica has installed a snapshot.
    void snapshotInstalled(ActorAddress replica) {
        triggers.snapshotInstalled(replica);
    }

    /// A replica has become the leader of its shard.
    void leaderElected(ActorAddress replica) {
        triggers.leaderElected(replica);
        leaderFaults.removeIf(leaderFault ->
                leaderFault.untilNanos < world.now() || leaderFault.leadersHit >= MAX_LEADERS_HIT);
        for (NewLeaderFault leaderFault : List.copyOf(leaderFaults)) {
            if (leaderFault.shard.equals(replica.shard()))
                world.nodeOf(replica.node()).ifPresent(node -> hitLeader(leaderFault, node));
        }
    }

    /// Hits the leader at once, or more often after it has begun its work. Sometimes another node,
    /// which may just have voted for it, crashes too.
    private void hitLeader(NewLeaderFault leaderFault, SimNode leader) {
        Randomness random = leaderFault.random;
        leaderFault.leadersHit++;
        long soon = random.chance(0.4) ? 0 : random.below(150 * MILLI);
        long nanos = (300 + random.below(1_700)) * MILLI;
        actions.after(soon, () -> actions.injectRandomFault(leader, nanos, random));
        actions.bursts(2, soon + nanos, random);
        if (random.chance(0.5)) actions.after(0, () -> crashOtherNode(leader, random));
    }

    private void crashOtherNode(SimNode leader, Randomness random) {
        List<SimNode> others =
                world.nodes().stream().filter(node -> node.place() != leader.place()).toList();
        long down = (5 + random.below(60)) * MILLI;
        random.pick(others).crash(FaultKind.CRASH, 0, down);
    }

    /// A replica has reached a coverage mark.
    void markReached(ActorAddress replica, CoverageMark mark) {
        if (mark instanceof ThreePhaseMark
                || mark instanceof VotesMark
                || mark instanceof PassedLockMark) coordinators.markReached(replica, mark);
        if (mark == LogMark.SNAPSHOT_AWAITED_STORE) crashReceiver(replica);
        MarkFault waiting = markFault.orElse(null);
        if (waiting == null || !waiting.mark.equals(mark)) return;
        markFault = Optional.empty();
        if (world.now() > waiting.untilNanos) return;
        world.countFault(FaultKind.HIT_AT_MARK);
        world.logEvent(0, replica + " is hit at mark " + mark.name());
        world.nodeOf(replica.node())
                .ifPresent(node ->
                        actions.injectRandomFault(node, waiting.faultNanos, waiting.random));
        actions.bursts(2, waiting.faultNanos, waiting.random);
    }

    /// A transfer takes milliseconds, so a crash at a random time would almost never leave one to
    /// be resumed.
    private void crashReceiver(ActorAddress replica) {
        if (world.now() >= receiverUntilNanos || actions.isStopped()) return;
        receiverUntilNanos = 0;
        world.countFault(FaultKind.HIT_AT_MARK);
        world.logEvent(0, replica + " crashes while it receives a snapshot");
        world.nodeOf(replica.node()).ifPresent(node -> node.crash(FaultKind.CRASH, 0, 20 * MILLI));
    }
}
