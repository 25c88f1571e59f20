package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobKind;
import io.capstan.node.control.job.JobSource;
import io.capstan.node.control.job.JobStep;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Asks each job's kind for the next step and carries it out, and starts the jobs that the sources
/// propose.
///
/// Invariant: a job has at most one step in progress from here.
final class JobSteps {
    private static final long SOURCE_INTERVAL_NANOS = 900_000_000L;

    /// A failed call is not repeated sooner, however often the catalog changes.
    private static final long RETRY_PAUSE_NANOS = 200_000_000L;

    private record PendingCall(long job, ShardId shard) {}

    /// `failures`: how many calls in a row have failed, including this one.
    private record Answer(ShardId shard, NodeOutcome outcome, int failures, long atNanos) {}

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final NodeWatch nodes;
    private final MemberChanges changes;
    private final PendingWrites writes;
    private final StepDefects defects;
    private final List<JobSource> sources;
    private final SortedMap<String, JobKind> kinds = new TreeMap<>();
    private final SortedMap<RequestId, PendingCall> pending = new TreeMap<>();
    private final SortedMap<Long, Answer> answers = new TreeMap<>();
    private long nextProposalNanos = Long.MIN_VALUE;

    JobSteps(
            Catalog catalog,
            SystemTableRequests calls,
            NodeWatch nodes,
            MemberChanges changes,
            PendingWrites writes,
            List<JobSource> moreSources,
            JobKind copies,
            StepDefects defects) {
        this.defects = defects;
        this.catalog = catalog;
        this.calls = calls;
        this.nodes = nodes;
        this.changes = changes;
        this.writes = writes;
        sources = Stream.concat(JobKinds.sources().stream(), moreSources.stream()).toList();
        for (JobKind kind : JobKinds.all()) kinds.put(kind.name(), kind);
        kinds.put(copies.name(), copies);
    }

    boolean hasWork() {
        return !defects.isEmpty()
                || Jobs.unfinished(catalog).stream()
                        .anyMatch(job ->
                                job.state() != Job.State.PAUSED && !LeasedKind.isStanding(job));
    }

    boolean hasSourceOn() {
        return sources.stream().anyMatch(source -> source.isOn(catalog));
    }

    void advance(Turn turn) {
        defects.forgetStoppedJobs();
        List<Job> jobs = Jobs.unfinished(catalog);
        answers.keySet().retainAll(jobs.stream().map(Job::id).toList());
        for (Job job : jobs) {
            JobKind kind = kinds.get(job.kind());
            if (kind == null || !isReady(job, turn.now())) continue;
            Optional<Answer> last = Optional.ofNullable(answers.get(job.id()));
            var context =
                    new JobContext(
                            catalog,
                            turn.now(),
                            nodes,
                            last.map(Answer::outcome),
                            last.map(Answer::failures).orElse(0));
            carryOut(
                    turn,
                    job,
                    defects.stepOf(
                            job,
                            () ->
                                    job.isUndoing()
                                            ? kind.undo(job, context)
                                            : kind.next(job, context)));
        }
        startProposedJobs(turn);
    }

    long progressWithinStep(Job job) {
        JobKind kind = kinds.get(job.kind());
        return kind == null
                ? 0
                : defects.attempt(() -> kind.progressWithinStep(job), () -> List.of(job))
                        .orElse(0L);
    }

    private boolean isReady(Job job, CurrentTime now) {
        Answer last = answers.get(job.id());
        return job.state() != Job.State.PAUSED
                && calls.hasRoom()
                && !writes.isPending(JobKeys.job(job.id()))
                && pending.values().stream().noneMatch(call -> call.job() == job.id())
                && job.shards().stream()
                        .flatMap(shard -> catalog.shard(shard).stream())
                        .noneMatch(changes::isChanging)
                && (last == null || canFollow(last, now));
    }

    private boolean canFollow(Answer last, CurrentTime now) {
        if (!(last.outcome() instanceof Outcome.Done done))
            return now.monotonicNanos() - last.atNanos() >= RETRY_PAUSE_NANOS;
        return !(done.result() instanceof Result.AdminCompleted(long epoch))
                || catalog.shard(last.shard()).filter(shard -> shard.epoch() < epoch).isEmpty();
    }

    private void carryOut(Turn turn, Job job, JobStep step) {
        switch (step) {
            case JobStep.Wait(JobNote reason) -> {
                // The detail of a failing job says why it fails.
                if (job.state() != Job.State.FAILING && !reason.equals(job.note()))
                    save(turn, job.with(reason));
            }
            case JobStep.Call(ShardDescriptor shard, Operation operation) -> {
                Request call = calls.toShard(turn.now(), shard, operation);
                pending.put(call.id(), new PendingCall(job.id(), shard.shard()));
                turn.out().call(call);
            }
            case JobStep.Write write ->
                    write(turn, write.next(), write.conditions(), write.mutations());
            case JobStep.Start start ->
                    JobStart.ofPossible(catalog, turn.now(), start.jobs())
                            .ifPresent(jobs ->
                                    write(turn, start.next(), jobs.conditions(), jobs.mutations()));
        }
    }

    void save(Turn turn, Job next) {
        write(turn, next, List.of(), List.of());
    }

    private void write(Turn turn, Job next, List<Condition> conditions, List<Mutation> mutations) {
        Bytes key = JobKeys.job(next.id());
        List<Condition> allConditions = new ArrayList<>(conditions);
        allConditions.add(SystemTableRequests.unchanged(catalog, key));
        List<Mutation> allMutations = new ArrayList<>(mutations);
        allMutations.addAll(Jobs.store(catalog, next, turn.now().hybrid()));
        writes.write(turn, key, allConditions, allMutations);
    }

    private void startProposedJobs(Turn turn) {
        long nowNanos = turn.now().monotonicNanos();
        if (nowNanos < nextProposalNanos || writes.isPending(CatalogKeys.NEXT_JOB)) return;
        nextProposalNanos = nowNanos + SOURCE_INTERVAL_NANOS;
        var context = new JobContext(catalog, turn.now(), nodes, Optional.empty(), 0);
        List<NewJob> proposed = new ArrayList<>();
        for (JobSource source : sources)
            if (source.isOn(catalog)) proposed.addAll(source.propose(context));
        JobStart.ofPossible(catalog, turn.now(), proposed)
                .ifPresent(start -> writes.start(turn, start));
    }

    /// Returns whether the call was a job's step.
    boolean answered(CurrentTime now, RequestId id, NodeOutcome outcome) {
        PendingCall call = pending.remove(id);
        if (call == null) return false;
        Answer before = answers.get(call.job());
        int failures =
                outcome instanceof Outcome.Done ? 0 : 1 + (before == null ? 0 : before.failures());
        answers.put(call.job(), new Answer(call.shard(), outcome, failures, now.monotonicNanos()));
        return true;
    }
}
