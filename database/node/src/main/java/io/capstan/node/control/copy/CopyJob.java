package io.capstan.node.control.copy;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.ConfirmedSteps;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableCopy.Stage;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobKind;
import io.capstan.node.control.job.JobStep;
import io.capstan.node.control.job.Jobs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The steps of an online copy. Unlike other kinds it keeps something in memory, the [Copier]s, and
/// takes a lease in the job's row before one of them writes.
///
/// | stage | step |
/// | --- | --- |
/// | any, without the lease | lifts a fence, and waits until the last owner's writes have expired |
/// | copying | stores a checkpoint every second; fences once it has caught up and all nodes are alive |
/// | fenced | waits for every node, has the [LastRound] run, and switches; or lifts the fence in time |
public final class CopyJob implements JobKind {

    private static final long LEASE_MILLIS = 4_000;
    private static final long CHECKPOINT_MILLIS = 1_000;

    /// The longest that writers wait for the nodes' confirmations, and for the whole switch.
    private static final long MAX_CONFIRMATION_MILLIS = 1_500;

    private static final long MAX_FENCE_MILLIS = 3_000;

    /// The pause before the next fence doubles from the first to the second.
    private static final long FIRST_PAUSE_MILLIS = 2_000;

    private static final long MAX_PAUSE_MILLIS = 60_000;

    /// What the owner remembers of a job beside its copier.
    private static final class Run {
        final Copier copier;
        List<ShardDescriptor> fencedShards = List.of();
        HybridTime nextFence = HybridTime.ZERO;
        long pauseMillis = FIRST_PAUSE_MILLIS;
        String lastFailure = "";

        Run(Copier copier) {
            this.copier = copier;
        }
    }

    private final Catalog catalog;
    private final CopyCalls calls;
    private final BooleanSupplier mustYield;
    private final SortedMap<Long, Run> runs = new TreeMap<>();

    /// `client` is drawn anew for every process. `mustYield`: whether background work should make
    /// room for the requests of clients.
    public CopyJob(Catalog catalog, NodeId self, ClientId client, BooleanSupplier mustYield) {
        this.catalog = catalog;
        this.mustYield = mustYield;
        calls = new CopyCalls(self, client);
    }

    @Override
    public String name() {
        return TableCopy.JOB_KIND;
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        TableCopy copy = catalog.copies().of(job).orElse(null);
        if (copy == null) return new JobStep.Wait(job.note());
        Optional<String> failure = failure(job, copy);
        if (failure.isPresent()) return store(job.failing(failure.get()), copy.at(Stage.COPYING));
        Run run = runs.get(job.id());
        if (run == null || Checkpoint.of(job).owner() != run.copier.owner)
            return takeOver(job, copy, context.now().hybrid());
        return copy.stage() == Stage.FENCED
                ? whileFenced(job, copy, run, context)
                : whileCopying(job, copy, run, context);
    }

    @Override
    public JobStep undo(Job job, JobContext context) {
        runs.remove(job.id());
        return catalog.copies()
                .of(job)
                .map(copy -> new CopyRows(catalog).cancel(job.cancelled(), copy))
                .orElseGet(() -> new JobStep.Wait(job.note()));
    }

    private Optional<String> failure(Job job, TableCopy copy) {
        TableEntry source = catalog.table(copy.source().id()).orElse(null);
        if (source == null) return Optional.of("table '" + copy.source().name() + "' was dropped");
        if (!source.policy().equals(copy.source().policy())
                || catalog.policyChange(source.id()).filter(PolicyChange::isRunning).isPresent())
            return Optional.of("table '" + source.name() + "' was altered meanwhile");
        return Optional.ofNullable(runs.get(job.id()))
                .flatMap(run -> run.copier.failure())
                .map(Refusal::message);
    }

    private JobStep takeOver(Job job, TableCopy copy, HybridTime now) {
        if (copy.stage() == Stage.FENCED) return store(job, copy.at(Stage.COPYING));
        if (!now.isAfter(Checkpoint.of(job).leaseEnd())) return new JobStep.Wait(job.note());
        String missing = unconfirmed(copy);
        if (job.data().isEmpty() && copy.keepsDeletions() && !missing.isEmpty())
            return new JobStep.Wait("waits for " + missing + " to keep the table's deletions");
        Run run = new Run(new Copier(catalog, calls, copy, job));
        runs.put(job.id(), run);
        return JobStep.save(withCheckpoint(job, run, now));
    }

    private JobStep whileCopying(Job job, TableCopy copy, Run run, JobContext context) {
        HybridTime now = context.now().hybrid();
        run.copier.cancelLastRound();
        Optional<String> obstacle = obstacleToFence(copy, context);
        if (run.copier.hasCaughtUp(now) && obstacle.isEmpty() && now.isAfter(run.nextFence)) {
            run.fencedShards = List.copyOf(catalog.shardsOf(copy.source().id()).values());
            return store(
                    withCheckpoint(job, run, now).withDetail("switching"), copy.at(Stage.FENCED));
        }
        if (context.sinceUpdate(job).toMillis() < CHECKPOINT_MILLIS
                && !run.copier.needsCheckpoint(Checkpoint.of(job)))
            return new JobStep.Wait(job.note());
        Job next = withCheckpoint(job, run, now);
        String waitsFor = obstacle.or(run.copier::obstacle).orElse(run.lastFailure);
        return new JobStep.Write(
                next.withDetail(
                        (run.copier.isScanning() ? "copying, " : "following the changes, ")
                                + Checkpoint.of(next).rows()
                                + " rows so far"
                                + (waitsFor.isEmpty() ? "" : "; " + waitsFor)),
                List.of(),
                CopyRows.hold(copy, run.copier.writtenUntil()));
    }

    /// Writers should not wait for what is known to be missing.
    private Optional<String> obstacleToFence(TableCopy copy, JobContext context) {
        String away = names(node -> !context.isAlive(node));
        if (!away.isEmpty())
            return Optional.of("the switch waits for " + away + " to be back, replaced or removed");
        return isReshaping(copy)
                ? Optional.of("the switch waits for a split, merge or move")
                : Optional.empty();
    }

    private boolean isReshaping(TableCopy copy) {
        List<TableId> both = List.of(copy.source().id(), copy.target().id());
        return catalog.intents().stream().anyMatch(intent -> both.contains(intent.table()))
                || catalog.shardsOf(copy.source().id()).values().stream()
                        .anyMatch(shard -> shard.configuration().isJoint());
    }

    /// A confirmation speaks only for the replicas that its node had.
    private JobStep whileFenced(Job job, TableCopy copy, Run run, JobContext context) {
        long millis = context.sinceUpdate(job).toMillis();
        if (isReshaping(copy)
                || !run.fencedShards.equals(
                        List.copyOf(catalog.shardsOf(copy.source().id()).values())))
            return lift(job, copy, run, context, "a change of the shards");
        String missing = unconfirmed(copy);
        if (!missing.isEmpty())
            return millis < MAX_CONFIRMATION_MILLIS
                    ? new JobStep.Wait(job.note())
                    : lift(job, copy, run, context, missing + " to drain the table");
        Optional<HybridTime> complete = run.copier.lastRound(context.now()).completeAt();
        if (complete.isPresent())
            return new CopyRows(catalog)
                    .switchOver(
                            job.withProgress(0, run.fencedShards.size())
                                    .withData(Bytes.EMPTY)
                                    .finished(),
                            copy,
                            complete.get());
        return millis < MAX_FENCE_MILLIS && !run.copier.needsCheckpoint(Checkpoint.of(job))
                ? new JobStep.Wait(job.note())
                : lift(job, copy, run, context, "the last rows");
    }

    private JobStep lift(Job job, TableCopy copy, Run run, JobContext context, String waitedFor) {
        HybridTime now = context.now().hybrid();
        if (now.isAfter(run.nextFence)) {
            run.nextFence = now.plusMillis(run.pauseMillis);
            run.pauseMillis = Math.min(2 * run.pauseMillis, MAX_PAUSE_MILLIS);
        }
        run.lastFailure = "the last attempt to switch gave up waiting for " + waitedFor;
        return store(
                withCheckpoint(job, run, now).withDetail(run.lastFailure), copy.at(Stage.COPYING));
    }

    @Override
    public long progressWithinStep(Job job) {
        return Checkpoint.of(job).rows();
    }

    private Job withCheckpoint(Job job, Run run, HybridTime now) {
        int shards =
                catalog.copies()
                        .of(job)
                        .map(copy -> catalog.shardsOf(copy.source().id()).size())
                        .orElse(0);
        return job.withData(run.copier.checkpoint(now.plusMillis(LEASE_MILLIS)).encode())
                .withProgress(run.copier.scannedShards(), shards);
    }

    private JobStep store(Job next, TableCopy copy) {
        return new JobStep.Write(
                next,
                List.of(SystemTableRequests.unchanged(catalog, copy.key())),
                List.of(copy.put()));
    }

    private String unconfirmed(TableCopy copy) {
        return names(node -> !catalog.confirmedBy(node).contains(ConfirmedSteps.Step.of(copy)));
    }

    private String names(Predicate<NodeId> which) {
        return catalog.nodes().stream()
                .filter(node -> which.test(node.id()))
                .map(NodeEntry::name)
                .sorted()
                .collect(Collectors.joining(", "));
    }

    // ---- the rows ---------------------------------------------------------------------------

    /// Lets the copiers work that have their leases. Returns after how many nanoseconds the runner
    /// should call again; `Long.MAX_VALUE` if its usual pause is soon enough.
    public long moveRows(CurrentTime now, Outbox<NoMessage> out) {
        long next = Long.MAX_VALUE;
        runs.keySet()
                .removeIf(id -> Jobs.byId(catalog, id).filter(job -> !job.hasEnded()).isEmpty());
        for (Map.Entry<Long, Run> each : runs.entrySet()) {
            Job job = Jobs.byId(catalog, each.getKey()).orElseThrow();
            Checkpoint stored = Checkpoint.of(job);
            Copier copier = each.getValue().copier;
            if (job.state() != Job.State.RUNNING || stored.owner() != copier.owner) continue;
            boolean wasComplete = copier.isComplete();
            copier.advance(now, stored, mustYield.getAsBoolean());
            if (copier.isComplete() && !wasComplete) next = 0;
            if (copier.nextPollNanos() != Long.MAX_VALUE)
                next =
                        Math.min(
                                next,
                                Math.max(now.monotonicNanos(), copier.nextPollNanos())
                                        - now.monotonicNanos());
        }
        calls.send(out);
        return next;
    }

    /// Returns whether the call was a copier's.
    public boolean answered(CurrentTime now, RequestId call, NodeOutcome outcome) {
        return calls.answered(now, call, outcome);
    }

    /// This node does not lead the system group any more.
    public void reset() {
        runs.clear();
    }
}
