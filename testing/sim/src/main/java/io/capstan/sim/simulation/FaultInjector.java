package io.capstan.sim.simulation;

import io.capstan.sim.byzantine.Liars;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;

/// Injects the faults of the schedule: at its time, passes each one to the class that implements
/// its kind.
///
/// Faults of network, process and clock may hit any node, since they only cost time. Faults that
/// lose data are limited to what the cluster claims to tolerate ([DataLossFaults]).
final class FaultInjector {
    private final World world;
    private final SimulationPlan plan;
    private final DataLossFaults dataLoss;
    private final DeviceFaults deviceFaults;
    private final ClusterChanges clusterChanges;
    private final RoleFaults roleFaults;
    private final MultiStepFaults multiStepFaults;
    private final TriggeredFaults triggeredFaults;
    private final MembershipPartitions membershipPartitions;
    private final DurabilityFaults durabilityFaults;
    private final StaleSnapshotFault staleSnapshotFault;
    private final LeaderlessFaults leaderlessFaults;
    private final Liars liars;
    private final ClientLoad workload;
    private final ClusterAdmin admin;
    private final FaultActions actions;
    private boolean stopped;

    FaultInjector(
            World world,
            SimulationPlan plan,
            ClusterAdmin admin,
            ClientLoad workload,
            RunCounters counters,
            Liars liars) {
        this.liars = liars;
        this.workload = workload;
        this.world = world;
        this.plan = plan;
        this.admin = admin;
        this.actions = new FaultActions(world, workload, this::isStopped);
        this.dataLoss = new DataLossFaults(world, plan, admin, this::isStopped);
        this.deviceFaults = new DeviceFaults(world, dataLoss);
        this.clusterChanges =
                new ClusterChanges(
                        world,
                        admin,
                        workload,
                        dataLoss,
                        liars,
                        plan.config().tables().getFirst(),
                        this::isStopped);
        EventTriggers triggers = new EventTriggers(world, this::isStopped);
        this.roleFaults = new RoleFaults(world, admin, actions, triggers);
        this.multiStepFaults = new MultiStepFaults(world, actions, triggers);
        this.triggeredFaults = new TriggeredFaults(world, actions, triggers, counters);
        this.membershipPartitions =
                new MembershipPartitions(world, admin, clusterChanges, actions, triggers);
        this.durabilityFaults = new DurabilityFaults(world, admin, actions, triggers);
        this.staleSnapshotFault = new StaleSnapshotFault(world, actions, triggers);
        this.leaderlessFaults = new LeaderlessFaults(world, admin, clusterChanges, actions);
    }

    /// All faults come `delayNanos` later than their schedule says.
    void start(long delayNanos) {
        for (Fault fault : plan.schedule().faults())
            world.scheduler().at(fault.atNanos() + delayNanos, () -> inject(fault));
    }

    /// Injects no further faults.
    void stop() {
        stopped = true;
    }

    private boolean isStopped() {
        return stopped;
    }

    DataLossFaults dataLoss() {
        return dataLoss;
    }

    TriggeredFaults triggeredFaults() {
        return triggeredFaults;
    }

    MembershipPartitions membershipPartitions() {
        return membershipPartitions;
    }

    private void inject(Fault fault) {
        if (stopped || !plan.overrides().tolerates(fault.kind())) return;
        int calls = (int) fault.parameter();
        switch (fault.kind()) {
            case DROP,
                    DUPLICATE,
                    REORDER,
                    DELAY,
                    CLOG,
                    CORRUPT,
                    PARTITION,
                    ONE_WAY,
                    BRIDGE,
                    RING,
                    REPEAT,
                    MUTE,
                    CUT_LINK,
                    SILENT_CONNECTION,
                    LARGE_PACKETS ->
                    FaultActions.scheduleEnd(world, fault, world.beginOnNetwork(fault));
            case PAUSE -> target(fault).pause(calls, fault.durationNanos());
            case SUSPEND -> roleFaults.suspendLeader(fault);
            case CRASH, TORN_WRITE ->
                    target(fault).crash(fault.kind(), calls, fault.durationNanos());
            case POWER_LOSS ->
                    world.nodes().forEach(n -> n.crash(fault.kind(), 0, fault.durationNanos()));
            case WIPE -> dataLoss.wipe(fault);
            case ROT -> dataLoss.corruptLog(fault);
            case STORE_ROT -> dataLoss.damageStore(fault);
            case SHORT_LOG -> dataLoss.shortenLog(fault);
            case RESTORE -> dataLoss.restoreOldCopy(fault);
            case SLOW_DISK -> deviceFaults.slowDisk(fault);
            case STALLED_DISK -> deviceFaults.stallDisk(fault);
            case FULL_DISK -> deviceFaults.fillDisk(fault);
            case FAILED_SYNC -> deviceFaults.failSync(fault);
            case STALLED_STORE -> deviceFaults.stallStore(fault);
            case CLOCK_JUMP -> deviceFaults.jumpClock(fault);
            case CLOCK_SKEW -> deviceFaults.skewClock(fault);
            case CLOCK_DRIFT -> deviceFaults.driftClock(fault);
            case ISOLATE_LEADER -> roleFaults.isolateLeader(fault);
            case STALE_ACKS -> multiStepFaults.staleAcks(fault);
            case OLD_LEADER_RETURNS -> multiStepFaults.oldLeaderReturns(fault);
            case CRASH_BEFORE_VOTE_SYNC -> multiStepFaults.crashBeforeVoteSync(fault);
            case ISOLATE_VOTER -> roleFaults.isolateVoter(fault);
            case PARTITION_DURING_TRANSFER -> roleFaults.partitionDuringTransfer(fault);
            case HIT_NEW_LEADERS -> triggeredFaults.hitNewLeaders(fault);
            case HIT_AT_MARK -> triggeredFaults.hitAtMark(fault);
            case ISOLATE_LEADER_AND_LEARNERS ->
                    membershipPartitions.isolateLeaderAndLearners(fault);
            case PARTITION_JOINT_CONFIG -> membershipPartitions.partitionJointConfiguration(fault);
            case LOSE_UNSYNCED_LOG -> durabilityFaults.loseUnsyncedLog(fault);
            case SLOW_TRANSFER_TARGET -> durabilityFaults.slowTransferTarget(fault);
            case STALE_SNAPSHOT -> staleSnapshotFault.inject(fault);
            case LONG_ISOLATION -> leaderlessFaults.longIsolation(fault);
            case RESTART_LOOP -> leaderlessFaults.restartLoop(fault);
            case EQUIVOCATE, FALSE_ANSWER, FORGE_ANSWER, REPLAY, FORGE_MESSAGE, SILENCE, COLLUDE ->
                    lie(fault);
            case SLOW_PRIMARY -> {
                liars.inject(fault);
                liars.backups()
                        .forEach(its ->
                                admin.transferLeadership(its.descriptor(), its.address().node()));
                actions.after(fault.durationNanos() / 2, workload::burst);
            }
            case CORRUPT_SNAPSHOT -> {
                liars.inject(fault);
                staleSnapshotFault.makeVoterNeedSnapshot(fault);
            }
            case MEMBERSHIP -> clusterChanges.changeMembers(fault);
            case TRANSFER -> clusterChanges.transferLeadership(fault);
            case CREATE_TABLE -> clusterChanges.createTable();
        }
    }

    /// Between two bursts of requests there is nothing to lie about.
    private void lie(Fault fault) {
        liars.inject(fault);
        workload.burst();
    }

    private SimNode target(Fault fault) {
        return world.node(fault.target());
    }
}
