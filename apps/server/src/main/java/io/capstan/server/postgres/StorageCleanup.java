package io.capstan.server.postgres;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.session.Engine;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// Removes the rows of dropped and truncated tables in the background. It runs only some time after
/// a write, so that the shards of an idle cluster stay quiet.
final class StorageCleanup implements WaitLimit {
    private static final Duration DELAY = Duration.ofSeconds(30);

    /// If a schema change holds the catalog for longer, the cleanup tries again later.
    private static final long LOCK_TIMEOUT_MILLIS = 1_000;

    /// A batch of deletions occupies the loop of every replica, and each node's cleaner sends its
    /// own. Without pauses, they left pgbench a fifth of its speed until a million rows were gone.
    private static final int PAUSE_PER_BATCH_TIME = 19;

    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    private final Engine engine;
    private final KvDatabase store;
    private final Runnable markThread;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean wanted;
    private volatile boolean stopped;

    /// `markThread` makes the requests of the calling thread background work.
    StorageCleanup(Engine engine, KvDatabase store, Runnable markThread) {
        this.engine = engine;
        this.store = store;
        this.markThread = markThread;
    }

    /// Makes sure that a run begins after this call. Runs never overlap.
    void request() {
        wanted = true;
        if (!stopped && scheduled.compareAndSet(false, true))
            CompletableFuture.delayedExecutor(
                            DELAY.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(this::run);
    }

    private void run() {
        markThread.run();
        wanted = false;
        try {
            check();
            if (!engine.removeUnusedStorage(store, this)) wanted = true;
        } catch (KvException | SqlException _) {
            wanted = true;
        } finally {
            scheduled.set(false);
        }
        if (wanted) request();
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
        LockSupport.parkNanos(Math.min(MAX_PAUSE.toNanos(), micros * 1_000 * PAUSE_PER_BATCH_TIME));
    }

    @Override
    public long lockTimeoutMillis() {
        return LOCK_TIMEOUT_MILLIS;
    }
}
