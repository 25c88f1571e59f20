package io.capstan.server.postgres;

import io.capstan.client.Promise;
import io.capstan.serving.cluster.BackgroundJob;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/// Runs SQL's blocking work as a [BackgroundJob], on a thread of its own.
final class SqlJob implements WaitLimit {
    /// If a schema change holds the catalog for longer, the job tries again later.
    private static final long LOCK_TIMEOUT_MILLIS = 1_000;

    private final GatewayLoop loop;
    private final BackgroundJob job;
    private final Predicate<WaitLimit> work;
    private final Semaphore nextBatch = new Semaphore(0);
    private volatile boolean requested;
    private volatile boolean stopped;
    private volatile String lastWarning = "";

    /// `work` returns whether nothing is left for a later run.
    SqlJob(GatewayLoop loop, BackgroundJob job, Predicate<WaitLimit> work) {
        this.loop = loop;
        this.job = job;
        this.work = work;
    }

    /// Every commit calls it, from any thread.
    void request() {
        if (requested) return;
        requested = true;
        loop.execute(() -> job.request(_ -> start()));
    }

    private Promise<Boolean> start() {
        requested = false;
        Promise<Boolean> ended = new Promise<>();
        Thread.startVirtualThread(() ->
                Promise.from(() -> Promise.of(run()))
                        .whenDone(
                                finished -> loop.execute(() -> ended.complete(finished)),
                                defect -> loop.execute(() -> ended.fail(defect))));
        return ended;
    }

    /// What is not due yet belongs to a later job, so that none is listed while it only waits.
    private boolean run() {
        try {
            if (!work.test(this)) request();
            return true;
        } catch (KvException | SqlException _) {
            return false;
        }
    }

    void stop() {
        stopped = true;
        nextBatch.release();
    }

    @Override
    public void check() {
        if (stopped) throw new SqlException(SqlState.ADMIN_SHUTDOWN, "the node stops");
    }

    @Override
    public void batchEnded(long micros, int rows) {
        loop.execute(() -> {
            job.advance(rows);
            job.rest(micros * 1_000).whenDone(_ -> nextBatch.release());
        });
        nextBatch.acquireUninterruptibly();
        check();
    }

    @Override
    public void explainWait(String reason) {
        if (!reason.equals(lastWarning)) loop.execute(() -> loop.warn(reason));
        lastWarning = reason;
    }

    @Override
    public long lockTimeoutMillis() {
        return LOCK_TIMEOUT_MILLIS;
    }
}
