package io.capstan.serving.job;

import io.capstan.client.Promise;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.JobRun;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.secret.SecretUnavailable;
import io.capstan.core.time.HybridTime;
import io.capstan.serving.cluster.BackgroundJob;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The work of a standing job under one lease, which a [BackgroundJob] runs again and again.
///
/// Invariant: a run saves only while the job's row has the run's number.
final class FencedRun implements JobRun {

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
    private boolean isOnThread;
    private boolean hasClaimed;

    FencedRun(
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

    /// Runs the work once, on a thread of its own. Gives whether it must not run again.
    Promise<Boolean> start(BackgroundJob runner) {
        if (hasEnded()) return Promise.of(true);
        HybridTime before = job.checkpoint().reached();
        Promise<Boolean> ended = new Promise<>();
        isOnThread = true;
        node.threads()
                .execute(() ->
                        runThen(() -> {
                            isOnThread = false;
                            if (!hasClaimed || job.checkpoint().reached().isAfter(before))
                                runner.resetBackoff();
                            ended.complete(hasEnded());
                        }));
        return ended;
    }

    private void runThen(Runnable onLoop) {
        try {
            runOnce().filter(_ -> hasClaimed).ifPresent(this::report);
        } catch (Stopped _) {
            // The service begins anew if this node still has the lease.
            isStopped = true;
        } finally {
            returnToLoop(onLoop);
        }
    }

    private void returnToLoop(Runnable task) {
        try {
            node.client().runtime().execute(task);
        } catch (RejectedExecutionException _) {
            // The node has stopped.
        }
    }

    /// Returns the problem that has ended the run.
    private Optional<JobNote> runOnce() {
        try {
            claim();
            work.run(this);
            return Optional.empty();
        } catch (Stopped stopped) {
            throw stopped;
        } catch (NeedsDecision | SecretUnavailable problem) {
            return Optional.of(JobNote.blocked(String.valueOf(problem.getMessage())));
        } catch (CapstanException failure) {
            return Optional.of(
                    new JobNote(
                            String.valueOf(failure.getMessage()),
                            failure.is(ErrorCode.PERMISSION_DENIED)));
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError defect) {
            check();
            onDefect.accept(defect);
            return Optional.of(
                    JobNote.blocked("an internal error is in the log of " + node.name()));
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

    private void report(JobNote problem) {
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
    public void save(StandingJob.Checkpoint checkpoint, JobNote problem) {
        change(row -> row.with(checkpoint, shortened(problem)));
    }

    /// It keeps the stored checkpoint, which is later than the known one after a save with an
    /// unknown outcome.
    @Override
    public void waitsFor(JobNote problem) {
        if (!shortened(problem).equals(job.note()))
            change(row -> row.with(row.checkpoint(), shortened(problem)));
    }

    private static JobNote shortened(JobNote problem) {
        String text = problem.text();
        return new JobNote(
                text.substring(0, Math.min(text.length(), MAX_PROBLEM_LENGTH)),
                problem.isBlocked());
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
        if (isDisplaced()) throw new Stopped();
    }

    private boolean isDisplaced() {
        return isStopped || newestRun > job.run();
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

    /// Once true, it stays so. Only for the event loop.
    boolean hasEnded() {
        return !isOnThread && isDisplaced();
    }
}
