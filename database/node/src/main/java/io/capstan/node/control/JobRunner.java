package io.capstan.node.control;

import io.capstan.core.catalog.Job;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogActor;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.copy.CopyJob;
import io.capstan.node.control.job.JobSource;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.job.NodeWatch;
import io.capstan.node.control.job.TargetDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Runs the cluster's jobs while this node leads the system group.
///
/// | part | does |
/// | --- | --- |
/// | [JobSteps] | the steps of every kind of job in [JobKinds], and the jobs that sources propose |
/// | [NodeRemovals] | the jobs that empty a node and remove it; their rows are older than the others |
/// | [ClusterUpkeep] | policy changes, the size of the system group, spares, the cluster's version |
/// | [StandstillWatch] | says which jobs stand still |
///
/// The runner keeps no state that matters: what is left to do follows from the catalog. Every step
/// can be repeated and is guarded, a member change by the shard's epoch, a change of the system
/// table by the rows it was derived from. So a crash only costs time, and two nodes that both
/// believe to lead do no harm.
///
/// On every node it also answers the moves of which the node is the target, and keeps the
/// [JobLeases] of its front ends.
public final class JobRunner implements CatalogActor {
    /// Starts the runner.
    public static final Timer ADVANCE = new Timer("advance-jobs");

    private static final Duration PAUSE = Duration.ofMillis(250);

    /// The pause while nothing is in progress, but something can become due.
    private static final Duration LONG_PAUSE = Duration.ofSeconds(1);

    /// The pause after a shard has carried out a job's step.
    private static final Duration SHORT_PAUSE = Duration.ofMillis(20);

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final NodeId self;
    private final NodeWatch nodes;
    private final TargetDisk disk;
    private final PendingWrites writes;
    private final MemberChanges changes;
    private final NodeRemovals removals;
    private final ClusterUpkeep upkeep;
    private final JobSteps steps;
    private final StepDefects defects;
    private final CopyJob copies;
    private final JobLeases leases;
    private final StandstillWatch standstills;
    private boolean leading;

    /// `calls`: a session of its own, because its calls can take long. `sources`: those that need
    /// more than the catalog; [JobKinds] has the others.
    public JobRunner(
            Catalog catalog,
            SystemTableRequests calls,
            NodeId self,
            NodeWatch nodes,
            MemberVersions members,
            TargetDisk disk,
            List<JobSource> sources,
            CopyJob copies) {
        this.copies = copies;
        this.catalog = catalog;
        this.calls = calls;
        this.self = self;
        this.nodes = nodes;
        this.disk = disk;
        writes = new PendingWrites(calls);
        changes = new MemberChanges(catalog, calls);
        removals = new NodeRemovals(catalog, nodes, changes, writes);
        upkeep = new ClusterUpkeep(catalog, self, nodes, members, changes, writes);
        defects = new StepDefects(catalog);
        standstills = new StandstillWatch(catalog, writes);
        leases = new JobLeases(catalog, self, nodes, writes);
        steps = new JobSteps(catalog, calls, nodes, changes, writes, sources, copies, defects);
    }

    public JobLeases leases() {
        return leases;
    }

    /// A local replica reports the leader of its shard. Returns whether there is something to do.
    public boolean leadership(ShardId shard, NodeId leader) {
        if (!shard.equals(ShardId.SYSTEM)) return false;
        leading = leader.equals(self);
        changes.reset();
        standstills.reset();
        copies.reset();
        nodes.reset(leader);
        return hasWork();
    }

    /// The local replica was closed.
    public void closed(ShardId shard) {
        if (shard.equals(ShardId.SYSTEM)) leading = false;
    }

    /// Whether this node has a job to run or to answer.
    public boolean hasWork() {
        return hasWorkAsLeader()
                || (leading && standstills.hasWork())
                || leases.hasWork()
                || !MoveJob.towards(catalog, self).isEmpty();
    }

    private boolean hasWorkAsLeader() {
        return leading
                && catalog.version() > 0
                && (isBusy() || upkeep.isWaiting() || steps.hasSourceOn());
    }

    private boolean isBusy() {
        return removals.hasWork() || upkeep.hasWork() || steps.hasWork();
    }

    @Override
    public void timerFired(CurrentTime now, Outbox<NoMessage> out) {
        if (!hasWork()) return;
        Turn turn = new Turn(now, out);
        for (Job move : MoveJob.towards(catalog, self))
            MoveJob.atTarget(catalog, move, disk, nodes).ifPresent(next -> steps.save(turn, next));
        leases.advance(turn, steps);
        if (leading) standstills.advance(turn, steps);
        long pauseNanos = (isBusy() ? PAUSE : LONG_PAUSE).toNanos();
        if (hasWorkAsLeader()) pauseNanos = Math.min(pauseNanos, lead(turn));
        out.schedule(ADVANCE, Duration.ofNanos(pauseNanos));
    }

    /// Returns the longest pause that the copies allow.
    private long lead(Turn turn) {
        nodes.observe(catalog.nodes(), turn.now().monotonicNanos());
        upkeep.resizeSystemGroup(turn);
        removals.advance(turn);
        upkeep.advance(turn);
        steps.advance(turn);
        return inCopiers(() -> copies.moveRows(turn.now(), turn.out())).orElse(Long.MAX_VALUE);
    }

    /// After a defect the copiers start again from their checkpoints.
    private <T> Optional<T> inCopiers(Supplier<T> work) {
        Optional<T> result = defects.attempt(work, () -> Jobs.ofKind(catalog, copies.name()));
        if (result.isEmpty()) copies.reset();
        return result;
    }

    @Override
    public void answered(
            CurrentTime now, RequestId call, NodeOutcome outcome, Outbox<NoMessage> out) {
        if (inCopiers(() -> copies.answered(now, call, outcome)).orElse(true)) {
            out.schedule(ADVANCE, Duration.ZERO);
            return;
        }
        calls.answered(call);
        writes.answered(call);
        changes.answered(call, outcome);
        if (steps.answered(now, call, outcome) && outcome instanceof Outcome.Done)
            out.schedule(ADVANCE, SHORT_PAUSE);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                hasWork() ? "moving" : "idle",
                0,
                0,
                catalog.version(),
                0,
                NodeId.NONE,
                "moves=" + changes.inProgress());
    }

    @Override
    public void checkInvariants() {
        changes.checkInvariants();
        defects.checkInvariants();
    }
}
