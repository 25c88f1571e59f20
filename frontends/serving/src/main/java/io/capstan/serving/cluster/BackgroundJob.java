package io.capstan.serving.cluster;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.catalog.Job;
import io.capstan.node.control.JobLeases;
import io.capstan.node.control.job.LeasedKind;
import java.time.Duration;
import java.util.function.Supplier;

/// Work that a front end does for no client: it is listed, paused, paced and retried here. It runs
/// only on request, so an idle cluster stays idle. Only for the event loop.
///
/// The work derives what is left from stored rows, and must be safe to run at two nodes at once
/// ([JobLeases]). A run that calls none of [#batch], [#rest] and [#show] leaves no trace.
public final class BackgroundJob implements JobLeases.Worker {
    private static final Duration LEASE_POLL = Duration.ofSeconds(1);
    private static final int MAX_DEFECTS_IN_ROW = 2;
    private static final Duration DELAY_AFTER_DEFECTS = Duration.ofHours(1);

    @FunctionalInterface
    public interface Work {
        /// Gives whether nothing is left; otherwise it runs again. A failure is a defect.
        Promise<Boolean> run(BackgroundJob job);
    }

    private final JobLoop loop;
    private final JobLeases leases;
    private final LeasedKind kind;
    private final String description;
    private final Duration delay;
    private Work work = _ -> Promise.of(true);
    private Runnable cancelRetry = () -> {};
    private boolean isWanted;
    private boolean isScheduled;
    private boolean isFinished = true;
    private int defectsInRow;
    private int retries;
    private long begunNanos;
    private long endedNanos;
    private long done;
    private long total;
    private String detail = "";

    /// `description` is the same at all nodes with this work. A run begins `delay` after a request.
    public BackgroundJob(
            JobLoop loop, JobLeases leases, LeasedKind kind, String description, Duration delay) {
        this.loop = loop;
        this.leases = leases;
        this.kind = kind;
        this.description = description;
        this.delay = delay;
    }

    /// Makes sure that a run begins after this call. Runs never overlap.
    public void request(Work next) {
        work = next;
        retries = 0;
        schedule();
    }

    /// The run has made progress, so the next one follows after the shortest pause.
    public void resetBackoff() {
        retries = 0;
    }

    private void schedule() {
        isWanted = true;
        if (isScheduled) return;
        isScheduled = true;
        cancelRetry.run();
        leases.add(this);
        loop.pause(defectsInRow < MAX_DEFECTS_IN_ROW ? delay : DELAY_AFTER_DEFECTS)
                .then(_ -> awaitLease())
                .then(_ -> run())
                .whenDone(this::ended, this::failed);
    }

    private Promise<Boolean> run() {
        isWanted = false;
        return work.run(this);
    }

    private void ended(boolean nothingIsLeft) {
        endedNanos = loop.monotonicNanos();
        defectsInRow = 0;
        isScheduled = false;
        isFinished |= nothingIsLeft;
        if (isWanted) request(work);
        else if (!nothingIsLeft)
            cancelRetry = loop.schedule(kind.retryDelay(retries++), this::schedule);
    }

    /// Every node would meet the same rows, so what ended one node here would end them all.
    private void failed(RuntimeException defect) {
        loop.reportDefect(defect);
        show("an internal error is in the log of its node; it tries again within an hour");
        defectsInRow++;
        isScheduled = false;
        request(work);
    }

    /// Runs a bounded part of the work once the job may, and then rests.
    public <T> Promise<T> batch(Supplier<Promise<T>> step) {
        noteWork();
        return awaitLease()
                .then(_ -> {
                    long startNanos = loop.monotonicNanos();
                    return step.get()
                            .then(result ->
                                    rest(loop.monotonicNanos() - startNanos).map(_ -> result));
                });
    }

    /// For work that measures its batches itself. Ends when the next one may begin.
    public Promise<Nothing> rest(long batchNanos) {
        noteWork();
        return loop.pause(kind.restAfter(batchNanos)).then(_ -> awaitLease());
    }

    private Promise<Nothing> awaitLease() {
        return Promise.until(() ->
                leases.mustWait(this) ? loop.pause(LEASE_POLL).map(_ -> false) : Promise.of(true));
    }

    /// Says what the job does or waits for.
    public void show(String text) {
        noteWork();
        detail = text;
    }

    /// Counts from zero again, towards so many units; 0 if their number is unknown.
    public void expect(long units) {
        noteWork();
        done = 0;
        total = units;
    }

    public void advance(long units) {
        noteWork();
        done += units;
    }

    private void noteWork() {
        if (isFinished) {
            isFinished = false;
            begunNanos = loop.monotonicNanos();
            done = 0;
            total = 0;
            detail = "";
        }
        if (loop.monotonicNanos() - begunNanos >= kind.listedAfter().toNanos()) leases.list(this);
    }

    boolean isIdleFor(Duration time) {
        return !isScheduled && loop.monotonicNanos() - endedNanos > time.toNanos();
    }

    @Override
    public LeasedKind kind() {
        return kind;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public Job report(Job job) {
        return isFinished
                ? job.withProgress(done, done).finished()
                : job.withProgress(done, total).withDetail(detail);
    }

    @Override
    public void takeOver() {
        noteWork();
        request(work);
    }
}
