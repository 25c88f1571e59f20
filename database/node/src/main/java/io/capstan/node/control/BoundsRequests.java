package io.capstan.node.control;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.request.AdminOperation.BoundsRequest;
import io.capstan.core.request.AdminOperation.MergeShards;
import io.capstan.core.request.AdminOperation.SplitShard;
import io.capstan.core.request.AdminOperation.SplitTable;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.split.MergeJob;
import io.capstan.node.control.split.SplitJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Works out the start of the job that a request to split or merge asks for. A request that arrives
/// again while its job runs gets that job.
record BoundsRequests(Catalog catalog, CurrentTime now) {
    /// The refusals that do not depend on the present bounds.
    static Optional<Refusal> refusal(Catalog catalog, BoundsRequest request) {
        if (request.table().equals(TableId.SYSTEM))
            return refused(ErrorCode.SYSTEM_TABLE, "the system table is always one shard");
        return catalog.versionRefusal(Feature.SPLITS, "splitting or merging shards")
                .or(() -> tableRefusal(catalog, request));
    }

    private static Optional<Refusal> tableRefusal(Catalog catalog, BoundsRequest request) {
        TableEntry table = catalog.table(request.table()).orElse(null);
        if (table == null || !catalog.hasAllShards(table.id()))
            return refused(
                    ErrorCode.NO_LEADER,
                    "this node's catalog lacks table "
                            + request.table()
                            + " or one of its shards; unless it was dropped, try again soon");
        if (!catalog.protocol(table).has(Trait.SPLITS))
            return refused(
                    ErrorCode.IMPOSSIBLE_POLICY,
                    "table '"
                            + table.name()
                            + "' has "
                            + table.policy().decisiveOption()
                            + ", and only tables with a log and transactions split or"
                            + " merge; create a table with other shards and copy the rows");
        if (request instanceof SplitTable split && split.key().isEmpty())
            return refused(ErrorCode.MALFORMED, "the key is empty; it needs at least one byte");
        return GatewayTables.whyOneShard(table.name(), catalog.protocol(table).keepsPrefixes())
                .filter(_ -> !(request instanceof MergeShards))
                .flatMap(why -> refused(ErrorCode.IMPOSSIBLE_POLICY, why));
    }

    ClusterOperation of(BoundsRequest request) {
        return switch (request) {
            case SplitTable split -> splitAt(split.table(), split.key());
            case SplitShard(TableId table, ShardId id, Bytes until) ->
                    shardOf(table, id, until)
                            .map(shard -> start(SplitJob.of(catalog, shard, Bytes.EMPTY, false)))
                            .orElseGet(() -> refuseUnknown(table, id));
            case MergeShards(TableId table, ShardId id, Bytes until) ->
                    shardOf(table, id, until)
                            .map(this::merge)
                            .orElseGet(() -> refuseUnknown(table, id));
        };
    }

    private Optional<ShardDescriptor> shardOf(TableId table, ShardId id, Bytes until) {
        return catalog.shard(id)
                .filter(shard ->
                        shard.table().equals(table) && shard.range().until().equals(until));
    }

    private ClusterOperation splitAt(TableId table, Bytes key) {
        ShardDescriptor first = catalog.shardsOf(table).firstEntry().getValue();
        Bytes boundary = SplitJob.boundary(first, first.partitioning().routingKey(key));
        ShardDescriptor shard = catalog.shardAt(table, boundary).orElseThrow();
        Optional<String> obstacle = SplitJob.obstacle(catalog, table, boundary);
        if (obstacle.isPresent()) return refuse(shard.shard(), obstacle.get());
        if (!shard.range().from().equals(boundary))
            return start(SplitJob.of(catalog, shard, boundary, false));
        return refuse(
                shard.shard(),
                Jobs.nameOf(catalog, shard.shard())
                        + " begins at this key already; see capstan shard list");
    }

    private ClusterOperation merge(ShardDescriptor left) {
        if (left.range().until().isEmpty())
            return refuse(
                    left.shard(),
                    Jobs.nameOf(catalog, left.shard())
                            + " is the last one of its table; name the left one of two neighbours");
        ShardDescriptor right = catalog.shardAt(left.table(), left.range().until()).orElseThrow();
        Optional<String> obstacle = MergeJob.obstacle(catalog, left, right);
        if (obstacle.isEmpty()) return start(MergeJob.of(catalog, left, right, false));
        List<Condition> read = new ArrayList<>(unchanged(List.of(left.shard())));
        for (ShardDescriptor shard : List.of(left, right))
            DirectoryRequests.entryUnchanged(catalog, shard).ifPresent(read::add);
        return new JobChange(
                Bytes.EMPTY,
                Bytes.EMPTY,
                read,
                List.of(),
                refused(ErrorCode.ALTER_REFUSED, obstacle.get()));
    }

    private ClusterOperation start(NewJob job) {
        Optional<Job> same =
                Jobs.on(catalog, job.shards().getFirst())
                        .filter(other -> other.kind().equals(job.kind()) && !other.isUndoing())
                        .filter(other -> job.data().isEmpty() || other.data().equals(job.data()));
        if (same.isPresent()) return answer(same.get());
        Optional<Refusal> refusal = Jobs.refusal(catalog, job);
        return refusal.isEmpty()
                ? JobStart.of(catalog, now, List.of(job))
                : refuse(job.shards(), refusal);
    }

    private ClusterOperation answer(Job job) {
        return new JobChange(
                JobKeys.job(job.id()),
                JobCodec.INSTANCE.encode(job),
                unchanged(job.shards()),
                List.of(),
                Optional.empty());
    }

    private ClusterOperation refuseUnknown(TableId table, ShardId shard) {
        String name = catalog.table(table).orElseThrow().name();
        return refuse(
                shard,
                "shard "
                        + shard
                        + " was split or merged meanwhile, or is not of table '"
                        + name
                        + "'; see capstan shard list");
    }

    private ClusterOperation refuse(ShardId shard, String why) {
        return refuse(List.of(shard), refused(ErrorCode.ALTER_REFUSED, why));
    }

    private ClusterOperation refuse(List<ShardId> shards, Optional<Refusal> refusal) {
        return new JobChange(Bytes.EMPTY, Bytes.EMPTY, unchanged(shards), List.of(), refusal);
    }

    private List<Condition> unchanged(List<ShardId> shards) {
        List<Condition> conditions = new ArrayList<>();
        for (ShardId shard : shards) {
            conditions.add(SystemTableRequests.unchanged(catalog, JobKeys.claim(shard)));
            conditions.add(SystemTableRequests.unchanged(catalog, CatalogKeys.shard(shard)));
        }
        return conditions;
    }
}
