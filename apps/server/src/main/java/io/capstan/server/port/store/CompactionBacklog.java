package io.capstan.server.port.store;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Measures how near RocksDB is to each of the three limits at which it stops taking writes.
///
/// Asking takes a lock that the store's slow threads hold too, so a thread of its own asks: after
/// writes, and for as long as there is a backlog.
final class CompactionBacklog implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 50;

    private final RocksDB db;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().name("capstan-backlog").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
    private volatile double share;

    CompactionBacklog(RocksDB db) {
        this.db = db;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /// 0 up to `normal`, and 1 from `limit` on.
    static double share(long amount, long normal, long limit) {
        return Math.clamp((double) (amount - normal) / (limit - normal), 0, 1);
    }

    /// See [io.capstan.kernel.port.KvStore#backlog].
    double share() {
        return share;
    }

    void measureSoon() {
        if (isScheduled.compareAndSet(false, true)) {
            var _ = thread.schedule(this::measure, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void measure() {
        isScheduled.set(false);
        try {
            share = Math.max(memoryTables(), Math.max(levelZero(), debt()));
        } catch (RocksDBException e) {
            share = 0; // the next write reports what is broken
        }
        if (share > 0) measureSoon();
    }

    /// It is normal that one is flushed while the next one fills halfway.
    private double memoryTables() throws RocksDBException {
        return share(
                db.getLongProperty("rocksdb.cur-size-all-mem-tables"),
                RocksOptions.MEMORY_TABLE_BYTES * 3 / 2,
                RocksOptions.MEMORY_TABLE_BYTES * (RocksOptions.MEMORY_TABLES - 1));
    }

    /// It is normal that the files for the next compaction gather during one.
    private double levelZero() throws RocksDBException {
        return share(
                Long.parseLong(db.getProperty("rocksdb.num-files-at-level0")),
                2L * RocksOptions.LEVEL_0_FILES_PER_COMPACTION,
                RocksOptions.LEVEL_0_FILES);
    }

    private double debt() throws RocksDBException {
        return share(
                db.getLongProperty("rocksdb.estimate-pending-compaction-bytes"),
                RocksOptions.COMPACTION_DEBT_BYTES / 4,
                RocksOptions.COMPACTION_DEBT_BYTES);
    }

    @Override
    public void close() {
        thread.close();
    }
}
