package io.capstan.node.control.directory;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobSource;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.NewJob;
import java.util.ArrayList;
import java.util.List;

/// Follows the [PartitionPlan] of entries that are not met and have no job: after a job was
/// cancelled, or `capstan recover` has rebuilt the shards. An entry is binding, so this also runs
/// while the balancer is paused.
public final class DirectoryRepair implements JobSource {
    /// It starts nothing while so many of the cluster's own splits and moves run.
    private static final int MAX_RUNNING = 8;

    /// [Catalog#changes] when all entries were last found to be met. They stay so until it changes.
    private long metAtChanges = -1;

    @Override
    public boolean isOn(Catalog catalog) {
        return catalog.changes() != metAtChanges
                && !catalog.rows().subMap(Directory.PREFIX, Directory.PREFIX.prefixEnd()).isEmpty();
    }

    @Override
    public List<NewJob> propose(JobContext context) {
        Catalog catalog = context.catalog();
        List<Bytes> moving =
                DirectoryJob.unfinished(catalog)
                        .map(job -> DirectoryJob.changeOf(job).entryKey())
                        .toList();
        long room =
                MAX_RUNNING
                        - Jobs.unfinished(catalog).stream()
                                .filter(DirectoryRepair::isActive)
                                .count();
        Localities localities = Localities.in(catalog.rows());
        List<NewJob> jobs = new ArrayList<>();
        boolean allMet = true;
        for (Directory directory : directories(catalog))
            for (DirectoryEntry entry : directory.entries()) {
                if (moving.contains(directory.entryKey(entry.prefix()))) continue;
                if (catalog.shardAt(directory.table(), entry.span().from())
                        .filter(shard -> entry.isMetBy(shard, localities))
                        .isPresent()) continue;
                allMet = false;
                if (jobs.size() >= room) continue;
                PartitionPlan.of(context, directory, entry.prefix())
                        .flatMap(PartitionPlan::nextJob)
                        .ifPresent(job ->
                                jobs.add(
                                        job.because("for the entry of partition " + entry.name())));
            }
        if (allMet) metAtChanges = catalog.changes();
        return jobs;
    }

    private static boolean isActive(Job job) {
        return job.automatic() && !job.shards().isEmpty() && job.state() != Job.State.PAUSED;
    }

    private static List<Directory> directories(Catalog catalog) {
        return JobKeys.idsUnder(Directory.PREFIX, catalog.rows()).stream()
                .flatMap(id -> Directory.in(catalog.rows(), new TableId(id)).stream())
                .toList();
    }
}
