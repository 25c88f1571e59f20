package io.capstan.node.control;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.id.NodeId;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import java.time.Instant;
import java.util.Optional;

/// A [StandingJob] with the [Job] that has its lease. `isMine`: this node has the lease, by its
/// copy of the catalog.
public record StandingLease(
        StandingJob job, Optional<Job> listed, boolean isMine, Optional<Instant> stalledSince) {
    static StandingLease of(StandingJob job, Catalog catalog, NodeId self) {
        Optional<Job> listed =
                Jobs.unfinished(catalog).stream().filter(job::isListedAs).findFirst();
        return new StandingLease(
                job,
                listed,
                listed.map(StandingJob::holder).equals(Optional.of(self)),
                listed.flatMap(row -> Standstills.in(catalog.rows()).ofJob(row.id())));
    }

    public boolean isPaused() {
        return listed.filter(row -> row.state() == Job.State.PAUSED).isPresent();
    }
}
