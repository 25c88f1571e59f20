package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeWatch;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Keeps the rows of the jobs that front ends run. A job's description identifies it, and its data
/// names the node that holds its lease. The lease lasts until that node is considered dead; then
/// any node with the same work takes it.
///
/// A lease saves repeated work, and is no lock. Work goes on unless a row forbids it, so it needs
/// neither the system group nor cluster version 14, and must be safe to run twice at once. A
/// `StandingJob` is not, so each of its runs first proves its lease and fences the earlier runs.
public final class JobLeases {
    /// Progress is stored, and a lease changes hands, no more often.
    private static final long WRITE_INTERVAL_MILLIS = 1_000;

    /// A job ends if no node takes it for so long: its holder may have died just after the work.
    private static final long ABANDON_MILLIS = 60_000;

    /// With so many unfinished jobs, further work runs unlisted, and leaves room for moves.
    private static final int MAX_LISTED = Jobs.MAX_UNFINISHED / 2;

    /// A front end's side of a job.
    public interface Worker {
        LeasedKind kind();

        String description();

        /// The job with the worker's progress, and finished if nothing is left to do.
        Job report(Job job);

        /// This node holds the lease. The worker must soon look for work, unless it is doing so.
        void takeOver();
    }

    private final Catalog catalog;
    private final NodeId self;
    private final NodeWatch nodes;
    private final PendingWrites writes;

    private final SortedMap<String, Worker> workers = new TreeMap<>();
    private final SortedSet<String> unlisted = new TreeSet<>();

    /// The ids of the jobs that the workers know to be theirs.
    private final SortedSet<Long> held = new TreeSet<>();

    private Runnable wakeRunner = () -> {};
    private boolean takesStandingJobs;

    JobLeases(Catalog catalog, NodeId self, NodeWatch nodes, PendingWrites writes) {
        this.catalog = catalog;
        this.self = self;
        this.nodes = nodes;
        this.writes = writes;
    }

    /// From now on this node takes the leases of standing jobs too.
    public void takeStandingJobs() {
        takesStandingJobs = true;
        if (hasStandingJobs()) wakeRunner.run();
    }

    public List<StandingLease> standing() {
        return catalog.jobRows().standing().stream()
                .map(job -> StandingLease.of(job, catalog, self))
                .toList();
    }

    private boolean hasStandingJobs() {
        return takesStandingJobs
                && (!catalog.jobRows().standing().isEmpty()
                        || rows().anyMatch(LeasedKind::isStanding));
    }

    public void wakeRunnerWith(Runnable wake) {
        wakeRunner = wake;
    }

    public void add(Worker worker) {
        workers.put(worker.description(), worker);
    }

    public void remove(Worker worker) {
        workers.remove(worker.description());
        unlisted.remove(worker.description());
    }

    /// Gives the worker's job a row, unless it has one.
    public void list(Worker worker) {
        if (catalog.clusterVersion() >= Feature.MORE_JOBS.since()
                && rowOf(worker).isEmpty()
                && unlisted.add(worker.description())) wakeRunner.run();
    }

    /// Whether the job is paused, or another live node runs it.
    public boolean mustWait(Worker worker) {
        return rowOf(worker)
                .filter(job -> job.state() == Job.State.PAUSED || runsElsewhere(job))
                .isPresent();
    }

    boolean hasWork() {
        return !unlisted.isEmpty()
                || hasStandingJobs()
                || rows().anyMatch(job -> job.state() != Job.State.PAUSED);
    }

    void advance(Turn turn, JobSteps steps) {
        held.retainAll(rows().filter(job -> holder(job).equals(self)).map(Job::id).toList());
        for (Job job : rows().toList()) {
            if (unlisted.remove(job.description()) && holder(job).equals(self)) held.add(job.id());
            if (runsElsewhere(job)) continue;
            Job next = LeasedKind.isStanding(job) ? nextOfStanding(job) : nextIfDue(job, turn);
            if (!next.equals(job)) steps.save(turn, next);
        }
        if (Jobs.unfinished(catalog).size() >= MAX_LISTED) unlisted.clear();
        unlisted.retainAll(workers.keySet());
        List<NewJob> jobs =
                unlisted.stream()
                        .map(workers::get)
                        .map(its ->
                                new NewJob(
                                        its.kind().word(),
                                        its.description(),
                                        List.of(),
                                        data(self),
                                        true))
                        .toList();
        JobStart.ofPossible(
                        catalog,
                        turn.now(),
                        Stream.concat(unlistedStandingJobs(), jobs.stream()).toList())
                .ifPresent(start -> writes.start(turn, start));
    }

    private Stream<NewJob> unlistedStandingJobs() {
        return standing().stream()
                .filter(lease -> takesStandingJobs && lease.listed().isEmpty())
                .map(StandingLease::job)
                .map(job ->
                        new NewJob(
                                job.kind(), job.description(), List.of(), job.lease(self), false));
    }

    /// A paused one needs a holder too, which measures what its hold costs.
    private Job nextOfStanding(Job row) {
        return catalog.jobRows().standing().stream()
                .filter(job -> job.isListedAs(row))
                .findFirst()
                .map(job -> row.withData(job.lease(self)).with(job.listedNote()))
                .orElseGet(row::finished);
    }

    private Job nextIfDue(Job job, Turn turn) {
        if (job.state() == Job.State.PAUSED) return job;
        long ageMillis = turn.now().hybrid().millis() - job.updated().millis();
        Job next = next(job, ageMillis);
        return next.hasEnded() || ageMillis >= WRITE_INTERVAL_MILLIS ? next : job;
    }

    private Job next(Job job, long ageMillis) {
        Worker worker = workers.get(job.description());
        if (worker == null)
            return holder(job).isNone() && ageMillis >= ABANDON_MILLIS
                    ? job.cancelled().withDetail("its node has stopped, and no other has this work")
                    : job.withData(data(NodeId.NONE)).withDetail("waiting for a node to continue");
        if (!holder(job).equals(self)) return job.withData(data(self));
        if (held.add(job.id())) worker.takeOver();
        return worker.report(job);
    }

    private boolean runsElsewhere(Job job) {
        NodeId holder = holder(job);
        return !holder.equals(self) && catalog.node(holder).isPresent() && !nodes.isDead(holder);
    }

    private Stream<Job> rows() {
        return Jobs.unfinished(catalog).stream()
                .filter(job ->
                        LeasedKind.includes(job)
                                && (takesStandingJobs || !LeasedKind.isStanding(job)));
    }

    private Optional<Job> rowOf(Worker worker) {
        return rows().filter(job -> job.description().equals(worker.description())).findFirst();
    }

    private static NodeId holder(Job job) {
        return new NodeId(job.data().longAt(0));
    }

    private static Bytes data(NodeId holder) {
        return Bytes.ofLong(holder.value());
    }
}
