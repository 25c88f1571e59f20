package io.capstan.sim.simulation;

import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Sends a voter the same snapshot twice. The steps: the voter is cut off until the leader's log no
/// longer reaches back to it; it receives a snapshot; it and the leader alone get the entries
/// written next; the snapshot arrives a second time, and the leader is cut off. The voter must have
/// kept the entries that it acknowledged.
final class StaleSnapshotFault {
    private static final long MILLI = FaultActions.MILLI;

    /// How long a voter is cut off at most, and how often to check whether it needs a snapshot yet.
    private static final long MAX_ISOLATION_NANOS = 4_000 * MILLI;

    private static final long POLL_NANOS = 120 * MILLI;

    /// With logs that retain more entries than this, the fault is not worth the wait.
    private static final int MAX_RETAINED_ENTRIES = 120;

    private final World world;
    private final FaultActions actions;
    private final EventTriggers triggers;

    /// A voter that is cut off.
    ///
    /// - `targetIndex`: the index that the leader must have applied before the voter is
    ///   reconnected.
    /// - `repeatDelayNanos`: how much later the voter's frames arrive again.
    /// - `finalPartitionNanos`: how long the leader is cut off at the end.
    private record IsolatedVoter(
            ShardId shard,
            int place,
            long targetIndex,
            long repeatDelayNanos,
            long finalPartitionNanos,
            Runnable reconnect,
            Randomness random) {}

    StaleSnapshotFault(World world, FaultActions actions, EventTriggers triggers) {
        this.world = world;
        this.actions = actions;
        this.triggers = triggers;
    }

    void inject(Fault fault) {
        isolate(fault, this::reconnect);
    }

    /// Only the first step.
    void makeVoterNeedSnapshot(Fault fault) {
        isolate(fault, away -> away.reconnect.run());
    }

    private void isolate(Fault fault, Consumer<IsolatedVoter> onceBehind) {
        Randomness random = RoleFaults.randomOf(fault);
        int retained = world.options().replication().retainedEntries();
        ShardLeaders.pickUserShard(world, random.below(1_000))
                .filter(view -> view.others().size() > 1 && retained <= MAX_RETAINED_ENTRIES)
                .ifPresent(view -> {
                    int place = random.pick(view.others());
                    long enough = view.applied() + retained + retained / 4 + 2;
                    long later = (400 + random.below(1_000)) * MILLI;
                    Runnable back =
                            actions.partitionUntilEnded(List.of(place), MAX_ISOLATION_NANOS);
                    isolateUntilBehind(
                            new IsolatedVoter(
                                    view.shard().shard(),
                                    place,
                                    enough,
                                    later,
                                    fault.durationNanos(),
                                    back,
                                    random),
                            world.now() + MAX_ISOLATION_NANOS,
                            onceBehind);
                });
    }

    private void isolateUntilBehind(
            IsolatedVoter away, long until, Consumer<IsolatedVoter> onceBehind) {
        boolean enough =
                ShardLeaders.leaderOf(world, away.shard)
                        .filter(view -> view.applied() >= away.targetIndex)
                        .isPresent();
        if (enough) {
            onceBehind.accept(away);
        } else if (world.now() < until) {
            actions.bursts(1, POLL_NANOS / 2, away.random);
            actions.after(POLL_NANOS, () -> isolateUntilBehind(away, until, onceBehind));
        }
    }

    private void reconnect(IsolatedVoter away) {
        away.reconnect.run();
        actions.repeatFrames(away.place, away.repeatDelayNanos, away.repeatDelayNanos / 2);
        triggers.onceSnapshotInstalled(
                away.shard, away.place, away.repeatDelayNanos, node -> isolateWithLeader(away));
    }

    /// Leaves the voter with the leader and only as many others as they need for a majority.
    private void isolateWithLeader(IsolatedVoter away) {
        ShardLeaders.leaderOf(world, away.shard)
                .ifPresent(view -> {
                    world.countFault(FaultKind.STALE_SNAPSHOT);
                    List<Integer> deaf = new ArrayList<>(view.others());
                    deaf.removeIf(place -> place == away.place);
                    List<Integer> old = new ArrayList<>(List.of(view.leader().place()));
                    while (old.size() < view.others().size() / 2) old.add(deaf.removeFirst());
                    long again = away.repeatDelayNanos + 60 * MILLI;
                    actions.partition(deaf, again);
                    actions.bursts(2, away.repeatDelayNanos * 3 / 4, away.random);
                    actions.after(again, () -> isolateLeader(away, old));
                });
    }

    private void isolateLeader(IsolatedVoter away, List<Integer> old) {
        int leader = old.getFirst();
        actions.partition(old.stream().sorted().toList(), away.finalPartitionNanos);
        triggers.onceLeaderElected(
                away.shard,
                leader,
                away.finalPartitionNanos,
                newLeader -> actions.rereads(4, 100 * MILLI, away.random));
        actions.bursts(1, away.finalPartitionNanos, away.random);
    }
}
