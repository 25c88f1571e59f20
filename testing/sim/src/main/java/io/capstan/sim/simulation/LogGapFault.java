package io.capstan.sim.simulation;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.Protocols;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.List;

/// Cuts a leader off while its followers hold entries beyond a gap. Lost frames alone hardly ever
/// lead there, because a leader closes a gap within one round trip.
///
/// | | the first entries reach | the next ones reach | the next leader must |
/// | --- | --- | --- | --- |
/// | common gap | nobody | all, whose answers are lost | fill the gap |
/// | different gaps | one voter | another, until one is applied | combine what both hold |
final class LogGapFault {
    private final World world;
    private final FaultActions actions;
    private final EventTriggers triggers;

    LogGapFault(World world, FaultActions actions, EventTriggers triggers) {
        this.world = world;
        this.actions = actions;
        this.triggers = triggers;
    }

    static boolean suits(ShardLeaders.LeaderView view) {
        return view.others().size() > 1
                && view.leader().status().stream()
                        .flatMap(status -> status.replicas().stream())
                        .filter(replica -> replica.address().equals(view.address()))
                        .flatMap(replica -> replica.policy().stream())
                        .flatMap(policy -> Protocols.named(policy.replication()).stream())
                        .anyMatch(ReplicationProtocol::acceptsOutOfOrder);
    }

    void inject(ShardLeaders.LeaderView view, long nanos, Randomness random) {
        long stepNanos = (10 + random.below(50)) * FaultActions.MILLI;
        actions.bursts(2, stepNanos / 2, random);
        actions.after(stepNanos, () -> actions.bursts(2, stepNanos / 2, random));
        if (random.chance(0.6)) leaveCommonGap(view.leader().place(), stepNanos, nanos, random);
        else leaveDifferentGaps(view, stepNanos, nanos, random);
    }

    /// Clients wait for their first writes, so the requests that some nodes pass on are held back
    /// until the leader is heard again.
    private void leaveCommonGap(int leader, long stepNanos, long nanos, Randomness random) {
        for (SimNode node : world.nodes())
            if (node.place() != leader && random.nextBoolean())
                actions.delayFrames(node.place(), leader, stepNanos + FaultActions.MILLI);
        Fault mute = new Fault(world.now(), FaultKind.ONE_WAY, List.of(leader), stepNanos, 0);
        FaultActions.scheduleEnd(world, mute, world.beginOnNetwork(mute));
        actions.after(stepNanos, () -> actions.blockInbound(leader, nanos));
        actions.after(2 * stepNanos, () -> actions.partition(List.of(leader), nanos));
    }

    private void leaveDifferentGaps(
            ShardLeaders.LeaderView view, long stepNanos, long nanos, Randomness random) {
        int leader = view.leader().place();
        List<Integer> voters = view.others();
        int first = random.below(voters.size());
        actions.bridgePartition(leader, voters.get(first), stepNanos);
        actions.after(
                stepNanos,
                () -> {
                    actions.bridgePartition(leader, voters.get((first + 1) % voters.size()), nanos);
                    triggers.onceCommandApplied(
                            view.address().shard(),
                            leader,
                            nanos,
                            _ -> actions.partition(List.of(leader), nanos));
                });
    }
}
