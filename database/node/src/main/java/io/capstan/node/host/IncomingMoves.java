package io.capstan.node.host;

import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.request.AdminOperation.StatisticsRequest.ReadSize;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.TargetDisk;
import io.capstan.node.statistics.StatisticsCollector;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Asks for the sizes of the shards that jobs want to move to this node. A shard that cannot fit
/// would fill the disk before its move fails, and the node's other replicas would refuse writes.
///
/// Like the balancer, it collects no statistics while splitting and balancing are both off.
final class IncomingMoves implements TargetDisk, HostPart {
    private final Catalog catalog;
    private final Disk disk;
    private final StatisticsCollector statistics;
    private final BooleanSupplier isFull;
    private final Runnable runJobs;

    /// By the ids of unfinished jobs.
    private final SortedMap<Long, OptionalLong> sizes = new TreeMap<>();

    private final SortedMap<Long, ShardDescriptor> toAsk = new TreeMap<>();

    IncomingMoves(
            Catalog catalog,
            Disk disk,
            StatisticsCollector statistics,
            BooleanSupplier isFull,
            Runnable runJobs) {
        this.catalog = catalog;
        this.disk = disk;
        this.statistics = statistics;
        this.isFull = isFull;
        this.runJobs = runJobs;
    }

    @Override
    public boolean isFull() {
        return isFull.getAsBoolean();
    }

    @Override
    public long freeBytes() {
        return disk.space().freeBytes();
    }

    @Override
    public OptionalLong neededBytes(Job move) {
        ClusterSettings settings = ClusterSettings.of(catalog.rows());
        ShardDescriptor shard = catalog.shard(move.shards().getFirst()).orElse(null);
        if (shard == null || !(settings.balancing() || settings.splitting()))
            return OptionalLong.of(0);
        sizes.keySet().removeIf(id -> Jobs.byId(catalog, id).map(Job::hasEnded).orElse(true));
        OptionalLong known = sizes.putIfAbsent(move.id(), OptionalLong.empty());
        if (known != null) return known;
        toAsk.put(move.id(), shard);
        return OptionalLong.empty();
    }

    @Override
    public void run(CurrentTime now) {
        if (toAsk.isEmpty()) return;
        toAsk.forEach((job, shard) ->
                statistics.answer(
                        new ReadSize(shard.table(), List.of(shard.range())),
                        now,
                        answer -> answered(job, answer)));
        toAsk.clear();
    }

    private void answered(long job, NodeOutcome answer) {
        long bytes =
                answer instanceof Outcome.Done done && done.result() instanceof Result.Rows size
                        ? size.rows().stream().mapToLong(row -> row.value().longAt(0)).sum()
                        : 0;
        sizes.replace(job, OptionalLong.of(bytes));
        runJobs.run();
    }

    @Override
    public boolean hasWork() {
        return !toAsk.isEmpty();
    }
}
