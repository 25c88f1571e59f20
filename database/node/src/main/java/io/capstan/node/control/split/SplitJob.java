package io.capstan.node.control.split;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.program.Partitions;
import io.capstan.node.catalog.BoundsIntent;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobKind;
import io.capstan.node.control.job.JobStep;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.NewJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Splits a shard. The job's data is the routing key at which the new shard begins; it is empty
/// until the shard's leader has named its middle.
///
/// | the catalog shows | next step |
/// | --- | --- |
/// | no intent | reserve an id, for the shard's present epoch |
/// | an intent of the row's epoch | ask the leader to split; to undo, to use up the epoch |
/// | an intent of an earlier epoch | delete it: the members have changed, or the job is undone |
/// | the shard ends at the key | done, also if the job was cancelled too late |
public final class SplitJob implements JobKind {
    public static final String KIND = "split";

    /// After so many refusals in a row, which take about half a minute, the job fails.
    private static final int MAX_ATTEMPTS = 100;

    /// `routingKey`: the first one of the new shard; empty for the middle of the shard's bytes.
    public static NewJob of(
            Catalog catalog, ShardDescriptor shard, Bytes routingKey, boolean automatic) {
        return new NewJob(
                KIND,
                "split " + Jobs.nameOf(catalog, shard.shard()),
                List.of(shard.shard()),
                routingKey.isEmpty() ? routingKey : boundary(shard, routingKey),
                automatic);
    }

    /// The shards of a hash table begin at a hash, not within the keys that have it.
    public static Bytes boundary(ShardDescriptor shard, Bytes routingKey) {
        return shard.partitioning() == Partitioning.HASH && routingKey.length() > Long.BYTES
                ? routingKey.slice(0, Long.BYTES)
                : routingKey;
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        ShardDescriptor shard = catalog.shard(job.shards().getFirst()).orElse(null);
        if (shard == null) return Steps.withoutShard(job, catalog);
        if (isDone(job, shard)) return JobStep.save(job.finished());

        String failure = Steps.failure(context);
        if (Steps.isImpossible(context) || context.failures() >= MAX_ATTEMPTS)
            return JobStep.save(job.failing(failure));
        if (!failure.equals(job.detail())) return new JobStep.Wait(failure);
        if (job.data().isEmpty()) return findMiddle(job, shard, context);
        if (!(catalog.intent(shard.shard()).orElse(null) instanceof BoundsIntent.Split intent))
            return reserve(job, shard, catalog);
        return shard.epoch() == intent.epoch()
                ? Steps.call(shard, intent.epoch(), intent.change())
                : Steps.deleteIntent(job, catalog, intent);
    }

    @Override
    public JobStep undo(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        ShardDescriptor shard = catalog.shard(job.shards().getFirst()).orElse(null);
        if (shard == null) return Steps.withoutShard(job, catalog);
        if (isDone(job, shard)) return JobStep.save(job.finished());

        BoundsIntent intent = catalog.intent(shard.shard()).orElse(null);
        if (intent == null)
            return new JobStep.Write(
                    job.cancelled(), Steps.unchanged(catalog, shard.shard()), List.of());
        return shard.epoch() == intent.epoch()
                ? Steps.call(shard, intent.epoch(), new ShardChange.Cancel())
                : Steps.deleteIntent(job.cancelled(), catalog, intent);
    }

    private static boolean isDone(Job job, ShardDescriptor shard) {
        return !job.data().isEmpty() && shard.range().until().equals(job.data());
    }

    private static JobStep findMiddle(Job job, ShardDescriptor shard, JobContext context) {
        return Steps.row(context, shard.shard())
                .map(middle ->
                        JobStep.save(withMiddle(job, shard, middle.value(), context.catalog())))
                .orElseGet(() -> new JobStep.Call(shard, new AdminOperation.FindMiddleKey()));
    }

    private static Job withMiddle(Job job, ShardDescriptor shard, Bytes middle, Catalog catalog) {
        if (keepsPrefixes(catalog, shard.table()))
            return partitionStart(shard, middle)
                    .map(job::withData)
                    .orElseGet(() ->
                            job.failed(
                                    "most of the shard is one partition, which is never divided"));
        Directory directory = Directory.in(catalog.rows(), shard.table()).orElse(null);
        if (directory == null) return job.withData(boundary(shard, middle));
        return directory
                .layout()
                .edgeNear(middle, shard.range())
                .map(job::withData)
                .orElseGet(() -> job.failed("the shard is one partition, which is never divided"));
    }

    private static boolean keepsPrefixes(Catalog catalog, TableId table) {
        return catalog.table(table)
                .filter(entry -> catalog.protocol(entry).keepsPrefixes())
                .isPresent();
    }

    /// Where a table with `partitioning=prefix` splits instead of at `key`; empty if the shard
    /// begins there.
    public static Optional<Bytes> partitionStart(ShardDescriptor shard, Bytes key) {
        return Optional.of(Partitions.prefixOf(key))
                .filter(start -> start.compareTo(shard.range().from()) > 0);
    }

    /// Why no shard of the table may begin at this key; empty if one may.
    public static Optional<String> obstacle(Catalog catalog, TableId table, Bytes boundary) {
        if (boundary.length() > Partitions.PREFIX_BYTES && keepsPrefixes(catalog, table))
            return Optional.of(
                    "the key is inside a partition, which is never divided; name at most eight bytes");
        return Directory.in(catalog.rows(), table)
                .map(Directory::layout)
                .filter(layout -> layout.divides(boundary))
                .map(layout ->
                        "the key is inside partition '"
                                + layout.format().nameOf(layout.prefixIn(boundary).orElseThrow())
                                + "', which is never divided; capstan directory move gives a partition its own shard");
    }

    private static JobStep reserve(Job job, ShardDescriptor shard, Catalog catalog) {
        Optional<String> obstacle = obstacle(catalog, shard.table(), job.data());
        if (obstacle.isPresent()) return JobStep.save(job.failed(obstacle.get()));
        if (BoundsVersion.of(shard) >= BoundsVersion.MAX)
            return JobStep.save(job.failed("the shard has changed its bounds too often"));
        long id = catalog.row(CatalogKeys.NEXT_SHARD).orElseThrow().longAt(0);
        var intent =
                new BoundsIntent.Split(
                        shard.table(),
                        shard.shard(),
                        shard.epoch(),
                        new ShardId(id),
                        job.data(),
                        !job.automatic());
        List<Condition> conditions = new ArrayList<>(Steps.unchanged(catalog, shard.shard()));
        conditions.add(SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_SHARD));
        return new JobStep.Write(
                job,
                conditions,
                List.of(
                        new Mutation.Put(intent.key(), intent.encode()),
                        new Mutation.Put(CatalogKeys.NEXT_SHARD, Bytes.ofLong(id + 1))));
    }
}
