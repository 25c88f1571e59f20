package io.capstan.node.control.directory;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.PartitionChange;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobKind;
import io.capstan.node.control.job.JobStep;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeaderJob;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Moves one partition. The entry is written, or deleted, together with the job, so everything that
/// places replicas follows it from the start. The job then starts those of its [PartitionPlan] one
/// after another, and at last a transfer of leadership.
///
/// Cancelling it puts the earlier entry back. [DirectoryRepair] then returns the replicas that have
/// moved, or the balancer if there was no entry.
///
/// Invariant: when the job is done, the span of an entry is one shard, all its members are within
/// the placement, and no other job is changing it.
public final class DirectoryJob implements JobKind {
    public static final String KIND = PartitionChange.JOB_KIND;

    /// The job's step once it has started the transfer.
    private static final int TRANSFERRED = 1;

    public static NewJob of(Catalog catalog, PartitionChange change, String description) {
        return new NewJob(KIND, description, List.of(), change.encode(), false)
                .and(unchanged(catalog, change), List.of(write(change, change.after())));
    }

    /// The unfinished job of this partition.
    public static Optional<Job> on(Catalog catalog, TableId table, Bytes prefix) {
        return unfinished(catalog)
                .filter(job -> changeOf(job).table().equals(table))
                .filter(job -> changeOf(job).prefix().equals(prefix))
                .findFirst();
    }

    public static boolean leadsTo(Job job, Bytes entry) {
        return !job.isUndoing() && changeOf(job).after().equals(entry);
    }

    /// The shards of all partitions that have an unfinished job.
    public static SortedSet<ShardId> shardsOfAll(Catalog catalog) {
        SortedSet<ShardId> shards = new TreeSet<>();
        for (PartitionChange change : unfinished(catalog).map(DirectoryJob::changeOf).toList())
            Directory.in(catalog.rows(), change.table()).stream()
                    .map(directory -> directory.layout().span(change.prefix()))
                    .flatMap(span -> catalog.shardAt(change.table(), span.from()).stream())
                    .forEach(shard -> shards.add(shard.shard()));
        return shards;
    }

    static Stream<Job> unfinished(Catalog catalog) {
        return Jobs.unfinished(catalog).stream().filter(job -> job.kind().equals(KIND));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        PartitionChange change = changeOf(job);
        Directory directory = Directory.in(catalog.rows(), change.table()).orElse(null);
        if (directory == null) return JobStep.save(job.failed("the table was dropped"));
        if (!isInEffect(catalog, change))
            return new JobStep.Write(
                    job.failed("another command has changed the entry"),
                    unchanged(catalog, change),
                    List.of());
        return PartitionPlan.of(context, directory, change.prefix())
                .map(plan -> next(job, plan, context))
                .orElseGet(() -> new JobStep.Wait(""));
    }

    private static JobStep next(Job job, PartitionPlan plan, JobContext context) {
        boolean transfers =
                job.step() != TRANSFERRED && !plan.rule.placement().leaderPreference().isNone();
        long left = plan.stepsLeft() + (transfers ? 1L : 0L);
        long total = Math.max(job.total(), job.done() + left);
        Job next =
                job.withProgress(total - left, total)
                        .withDetail(plan.obstacle().map(why -> "waiting: " + why).orElse(""));
        Optional<NewJob> step = plan.nextJob();
        if (step.isPresent()) return start(next, step.get());
        if (plan.stepsLeft() > 0 || !plan.isFree())
            return next.equals(job) ? new JobStep.Wait(job.note()) : JobStep.save(next);
        return transfers
                ? transfer(next.atStep(TRANSFERRED), plan, context)
                : finish(next, plan.shard.shard(), context.catalog());
    }

    private static JobStep start(Job next, NewJob step) {
        return new JobStep.Start(next, List.of(step.because("for job " + next.id())));
    }

    /// A preference is no promise, so it gets one attempt; the balancer makes further ones.
    private static JobStep transfer(Job next, PartitionPlan plan, JobContext context) {
        return NodeStates.voters(plan.shard).stream()
                .filter(node -> plan.rule.prefersAsLeader(node) && context.isAlive(node))
                .findFirst()
                .map(to -> start(next, LeaderJob.of(context.catalog(), plan.shard, to, true)))
                .orElseGet(() -> JobStep.save(next));
    }

    private static JobStep finish(Job job, ShardId shard, Catalog catalog) {
        List<Condition> conditions = new ArrayList<>(unchanged(catalog, changeOf(job)));
        conditions.add(new Condition.Absent(JobKeys.claim(shard)));
        conditions.add(SystemTableRequests.unchanged(catalog, CatalogKeys.shard(shard)));
        return new JobStep.Write(job.finished(), conditions, List.of());
    }

    @Override
    public JobStep undo(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        PartitionChange change = changeOf(job);
        boolean restores =
                Directory.in(catalog.rows(), change.table()).isPresent()
                        && isInEffect(catalog, change);
        return new JobStep.Write(
                job.cancelled(),
                unchanged(catalog, change),
                restores ? List.of(write(change, change.before())) : List.of());
    }

    static PartitionChange changeOf(Job job) {
        return PartitionChange.decode(job.data());
    }

    private static boolean isInEffect(Catalog catalog, PartitionChange change) {
        return catalog.row(change.entryKey()).orElse(Bytes.EMPTY).equals(change.after());
    }

    /// The table and the entry are as the catalog has them.
    private static List<Condition> unchanged(Catalog catalog, PartitionChange change) {
        return List.of(
                SystemTableRequests.unchanged(catalog, Directory.key(change.table())),
                SystemTableRequests.unchanged(catalog, change.entryKey()));
    }

    private static Mutation write(PartitionChange change, Bytes entry) {
        return entry.isEmpty()
                ? new Mutation.Delete(change.entryKey())
                : new Mutation.Put(change.entryKey(), entry);
    }
}
