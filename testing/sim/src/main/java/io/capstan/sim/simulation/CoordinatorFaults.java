package io.capstan.sim.simulation;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.transaction.coordinator.ThreePhaseMark;
import io.capstan.transaction.coordinator.VotesMark;
import io.capstan.transaction.participant.PassedLockMark;

/// Hits the nodes that run commits with votes between their phases. A phase takes milliseconds, so
/// faults at random times would seldom leave a commit half done, and almost never two ballots.
final class CoordinatorFaults {
    private static final long MILLI = FaultActions.MILLI;

    /// The most hits for one fault of the schedule.
    private static final int MAX_HITS = 6;

    private static final double CHANCE = 0.2;

    private final World world;
    private final FaultActions actions;
    private Randomness random = new Randomness(0);
    private int hitsLeft;

    CoordinatorFaults(World world, FaultActions actions) {
        this.world = world;
        this.actions = actions;
    }

    void begin(Fault fault) {
        random = RoleFaults.randomOf(fault).stream("coordinators");
        hitsLeft = MAX_HITS;
    }

    void markReached(ActorAddress coordinator, CoverageMark mark) {
        if (hitsLeft == 0
                || actions.isStopped()
                || !isBetweenPhases(mark)
                || !random.chance(CHANCE)) return;
        hitsLeft--;
        world.countFault(FaultKind.HIT_AT_MARK);
        world.logEvent(0, coordinator + " is hit at mark " + mark.name());
        world.nodeOf(coordinator.node()).ifPresent(this::hit);
    }

    private static boolean isBetweenPhases(CoverageMark mark) {
        return mark == VotesMark.BINDING_VOTES_REQUESTED
                || mark == VotesMark.COMMITTED_IN_ONE_ROUND
                || mark == VotesMark.INQUIRY_FOUND_ALL_VOTES
                || mark == PassedLockMark.LOCK_PASSED_BEFORE_FINISH
                || mark == ThreePhaseMark.OUTCOME_PROPOSED
                || mark == ThreePhaseMark.COMMITTED_IN_FIRST_BALLOT
                || mark == ThreePhaseMark.TERMINATION_COMMITTED
                || mark == ThreePhaseMark.TERMINATION_ABORTED;
    }

    /// Delayed requests reach some voters only after others have begun a ballot of their own.
    private void hit(SimNode node) {
        if (random.nextBoolean()) actions.injectRandomFault(node, someTime(), random);
        else
            for (SimNode other : world.nodes())
                if (other != node && random.chance(0.7))
                    actions.delayFrames(node.place(), other.place(), someTime());
        actions.bursts(2, someTime(), random);
    }

    /// Around the second for which voters wait.
    private long someTime() {
        return random.between(900, 2_500) * MILLI;
    }
}
