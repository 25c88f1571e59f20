package io.capstan.serving.job;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.JobRun;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.secret.SecretUnavailable;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The thread that runs a job again and again while its node has the lease.
///
/// Invariant: a run saves only while the job's row has the run's number.
final class LeasedRunner implements JobRun {
    private static final long MIN_PAUSE_MILLIS = 500;
    private static final long MAX_PAUSE_MILLIS = 15_000;
    private static final long CHECK_NANOS = 250_000_000;

    /// The rest of a longer problem is cut off.
    private static final int MAX_PROBLEM_LENGTH = 1_000;

    private final JobNode node;
    private final StoredJobs stored;
    private final StandingWork work;
    private final Job lease;
    private final Consumer<Throwable> onDefect;
    private volatile StandingJob job;
    private volatile long newestRun;
    private volatile boolean isStopped;
    private volatile boolean hasEnded;
    private boolean hasClaimed;

    LeasedRunner(
            JobNode node,
            StandingWork work,
            StandingJob job,
            Job lease,
            Consumer<Throwable> onDefect) {
        this.node = node;
        this.work = work;
        this.job = job;
        this.lease = lease;
        this.onDefect = onDefect;
        stored = new StoredJobs(node.client());
    }

    void runUntilStopped() {
        try {
            for (long pause = MIN_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
                HybridTime before = job.checkpoint().reached();
                runOnce().filter(_ -> hasClaimed).ifPresent(this::report);
                if (!hasClaimed || job.checkpoint().reached().isAfter(before))
                    pause = MIN_PAUSE_MILLIS;
                sleep(Duration.ofMillis(pause));
            }
        } catch (Stopped _) {
            // The service starts another runner if this node still has the lease.
        } finally {
            hasEnded = true;
        }
    }

    /// Returns the problem that has ended the run.
    private Optional<String> runOnce() {
        try {
            claim();
            work.run(this);
            return Optional.empty();
        } catch (Stopped stopped) {
            throw stopped;
        } catch (NeedsDecision problem) {
            return Optional.ofNullable(problem.getMessage());
        } catch (SecretUnavailable problem) {
            return Optional.of(Job.NEEDS_DECISION + problem.getMessage());
        } catch (CapstanException failure) {
            return Optional.of(
                    (failure.is(ErrorCode.PERMISSION_DENIED) ? Job.NEEDS_DECISION : "")
                            + failure.getMessage());
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError defect) {
            check();
            onDefect.accept(defect);
            return Optional.of(
                    Job.NEEDS_DECISION + "an internal error is in the log of " + node.name());
        }
    }

    /// This node's catalog may be old, and it should not displace the runner that has the lease
    /// now.
    private void claim() {
        hasClaimed = false;
        StandingJob found = current();
        boolean hasLease =
                new ClusterJobs(node.client())
                        .job(lease.id())
                        .filter(row ->
                                row.state() == Job.State.RUNNING && row.data().equals(lease.data()))
                        .isPresent();
        StandingJob claimed = found.inNextRun(node.client().runtime().wallMillis());
        if (!hasLease || !stored.replace(found, claimed)) throw new Stopped();
        job = claimed;
        hasClaimed = true;
    }

    private StandingJob current() {
        return stored.find(job.key())
                .filter(found -> found.id() == job.id())
                .orElseThrow(Stopped::new);
    }

    private void report(String problem) {
        try {
            waitsFor(problem);
        } catch (CapstanException _) {
            // The next run meets the problem again.
        }
    }

    @Override
    public StandingJob job() {
        return job;
    }

    @Override
    public Bytes secret() {
        return node.secretOf(job);
    }

    @Override
    public void save(StandingJob.Checkpoint checkpoint, String problem) {
        change(row -> row.with(checkpoint, shortened(problem)));
    }

    /// It keeps the stored checkpoint, which is later than the known one after a save with an
    /// unknown outcome.
    @Override
    public void waitsFor(String problem) {
        if (!shortened(problem).equals(job.problem()))
            change(row -> row.with(row.checkpoint(), shortened(problem)));
    }

    private static String shortened(String problem) {
        return problem.substring(0, Math.min(problem.length(), MAX_PROBLEM_LENGTH));
    }

    private void change(UnaryOperator<StandingJob> edit) {
        check();
        StandingJob row = job;
        while (!stored.replace(row, edit.apply(row))) {
            row = current();
            if (row.run() != job.run()) throw new Stopped();
        }
        job = edit.apply(row);
    }

    @Override
    public void check() {
        if (isStopped || newestRun > job.run()) throw new Stopped();
    }

    @Override
    public void sleep(Duration time) {
        for (long left = time.toNanos(); left > 0; left -= CHECK_NANOS) {
            check();
            node.client().runtime().sleep(Duration.ofNanos(Math.min(left, CHECK_NANOS)));
        }
        check();
    }

    /// The job as this node's catalog has it; empty if this node must not run it.
    void follow(Optional<StandingJob> seen) {
        seen.filter(its -> its.id() == job.id())
                .ifPresentOrElse(its -> newestRun = its.run(), () -> isStopped = true);
    }

    boolean hasEnded() {
        return hasEnded;
    }
}
