package io.capstan.server.postgres;

import io.capstan.core.consistency.Durations;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.session.Engine;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Work that SQL leaves to the background. It runs only some time after a write, so that the shards
/// of an idle cluster stay quiet.
final class BackgroundJob implements WaitLimit {
    private static final Duration CLEANUP_DELAY = Duration.ofSeconds(30);

    /// Short, because the queries after a load need its statistics.
    private static final Duration STATISTICS_DELAY = Duration.ofSeconds(3);

    /// If a schema change holds the catalog for longer, the job tries again later.
    private static final long LOCK_TIMEOUT_MILLIS = 1_000;

    /// A batch of deletions occupies the loop of every replica, and each node's cleaner sends its
    /// own. Without pauses, they left pgbench a fifth of its speed until a million rows were gone.
    private static final int CLEANUP_PAUSE_PER_BATCH_TIME = 19;

    /// Reads occupy only one replica.
    private static final int STATISTICS_PAUSE_PER_BATCH_TIME = 4;

    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    private static final int MAX_DEFECTS_IN_ROW = 2;
    private static final Duration PAUSE_AFTER_DEFECTS = Duration.ofHours(1);

    private final Predicate<WaitLimit> work;
    private final Duration delay;
    private final int pausePerBatchTime;
    private final Runnable markThread;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean wanted;
    private volatile boolean stopped;

    /// Belongs to whoever has set `scheduled`.
    private int defectsInRow;

    private BackgroundJob(
            Predicate<WaitLimit> work, Duration delay, int pausePerBatchTime, Runnable markThread) {
        this.work = work;
        this.delay = delay;
        this.pausePerBatchTime = pausePerBatchTime;
        this.markThread = markThread;
    }

    /// The job that removes the rows of dropped and truncated tables, and the one that keeps
    /// statistics current. `markThread` makes the requests of the calling thread background work.
    static List<BackgroundJob> all(Engine engine, KvDatabase store, Runnable markThread) {
        return List.of(
                new BackgroundJob(
                        limit -> engine.removeUnusedStorage(store, limit),
                        CLEANUP_DELAY,
                        CLEANUP_PAUSE_PER_BATCH_TIME,
                        markThread),
                new BackgroundJob(
                        limit -> engine.updateStatistics(store, limit),
                        STATISTICS_DELAY,
                        STATISTICS_PAUSE_PER_BATCH_TIME,
                        markThread));
    }

    /// Makes sure that a run begins after this call. Runs never overlap.
    void request() {
        wanted = true;
        if (!stopped && scheduled.compareAndSet(false, true))
            CompletableFuture.delayedExecutor(
                            nextDelay().toMillis(),
                            TimeUnit.MILLISECONDS,
                            Thread::startVirtualThread)
                    .execute(this::run);
    }

    private void run() {
        markThread.run();
        wanted = false;
        try {
            check();
            if (!work.test(this)) wanted = true;
            defectsInRow = 0;
        } catch (KvException | SqlException _) {
            wanted = true;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError defect) {
            failed(defect);
        } finally {
            scheduled.set(false);
        }
        if (wanted) request();
    }

    /// Every node runs the job on the same rows, so what ends one node here would end them all.
    private void failed(Throwable defect) {
        if (stopped) return;
        wanted = true;
        defectsInRow++;
        System.getLogger("capstan.sql")
                .log(
                        System.Logger.Level.ERROR,
                        "background work of SQL has failed, and pauses for "
                                + Durations.format(nextDelay()),
                        defect);
    }

    private Duration nextDelay() {
        return defectsInRow < MAX_DEFECTS_IN_ROW ? delay : PAUSE_AFTER_DEFECTS;
    }

    void stop() {
        stopped = true;
    }

    @Override
    public void check() {
        if (stopped) throw new SqlException(SqlState.ADMIN_SHUTDOWN, "the node stops");
    }

    @Override
    public void batchEnded(long micros) {
        LockSupport.parkNanos(Math.min(MAX_PAUSE.toNanos(), micros * 1_000 * pausePerBatchTime));
    }

    @Override
    public long lockTimeoutMillis() {
        return LOCK_TIMEOUT_MILLIS;
    }
}
