package io.capstan.node.control;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.id.NodeId;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.node.control.job.NewJob;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Keeps a [Job] for each [StandingJob]. As in [JobLeases], a node has the lease until it is
/// considered dead; but here nobody works without it.
public final class StandingLeases {

    /// `isMine`: this node has the lease, by its copy of the catalog.
    public record Lease(
            StandingJob job, Optional<Job> listed, boolean isMine, Optional<Instant> stalledSince) {
        public boolean isPaused() {
            return listed.filter(row -> row.state() == Job.State.PAUSED).isPresent();
        }
    }

    private final Catalog catalog;
    private final NodeId self;
    private final Predicate<Job> runsElsewhere;
    private final Runnable wakeRunner;
    private boolean isOffered;

    StandingLeases(
            Catalog catalog, NodeId self, Predicate<Job> runsElsewhere, Runnable wakeRunner) {
        this.catalog = catalog;
        this.self = self;
        this.runsElsewhere = runsElsewhere;
        this.wakeRunner = wakeRunner;
    }

    /// From now on this node takes leases.
    public void offer() {
        isOffered = true;
        if (hasWork()) wakeRunner.run();
    }

    public List<Lease> all() {
        return catalog.jobRows().standing().stream().map(this::leaseOf).toList();
    }

    private Lease leaseOf(StandingJob job) {
        Optional<Job> listed = rows().filter(job::isListedAs).findFirst();
        return new Lease(
                job,
                listed,
                listed.map(StandingJob::holder).equals(Optional.of(self)),
                listed.flatMap(row -> Standstills.in(catalog.rows()).ofJob(row.id())));
    }

    boolean hasWork() {
        return isOffered
                && (!catalog.jobRows().standing().isEmpty() || rows().findAny().isPresent());
    }

    /// Returns the jobs that must start.
    List<NewJob> advance(Turn turn, JobSteps steps) {
        if (!hasWork()) return List.of();
        for (Job row : rows().filter(runsElsewhere.negate()).toList()) {
            Job next =
                    catalog.jobRows().standing().stream()
                            .filter(job -> job.isListedAs(row))
                            .findFirst()
                            .map(job -> row.withData(job.lease(self)).withDetail(job.detail()))
                            .orElseGet(row::finished);
            if (!next.equals(row)) steps.save(turn, next);
        }
        return all().stream()
                .filter(lease -> lease.listed().isEmpty())
                .map(Lease::job)
                .map(job ->
                        new NewJob(
                                job.kind(), job.description(), List.of(), job.lease(self), false))
                .toList();
    }

    private Stream<Job> rows() {
        return Jobs.unfinished(catalog).stream().filter(LeasedKind::isStanding);
    }
}
