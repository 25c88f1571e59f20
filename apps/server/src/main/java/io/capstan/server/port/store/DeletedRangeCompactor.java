package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/// Compacts key ranges that were deleted wholly or mostly, for example those of a dropped table, so
/// that their space becomes free. RocksDB itself compacts only where much is written, and nobody
/// writes to these ranges any more.
///
/// Even a small range makes RocksDB rewrite whole files and all that they overlap. So ranges gather
/// until they are worth it.
///
/// Its own thread compacts one range at a time. Ranges that are left when the store closes wait in
/// the [GatheredRangesFile].
final class DeletedRangeCompactor implements AutoCloseable {
    /// Smaller ranges are left to RocksDB: there are many, and they contain little.
    static final long MIN_BYTES = 1 << 20;

    /// Gathered ranges are compacted once they have this size, or this share of the store.
    private static final long WORTHWHILE_BYTES = 64 << 20;

    private static final double WORTHWHILE_SHARE = 0.02;

    /// While so many emptied ranges wait, further ones are left to RocksDB.
    private static final int MAX_WAITING = 1_024;

    private static final long SNAPSHOT_CHECK_MILLIS = 20;

    /// The pause before a failed compaction is retried. Most fail because the disk is full.
    private static final long RETRY_MILLIS = 5_000;

    /// A compaction that really does not fit fills the disk for a moment, so it is admitted only
    /// once a minute.
    private static final int RETRIES_PER_ADMISSION = 12;

    private static final System.Logger LOG = System.getLogger("capstan.store");

    private record Gathered(KvBatch.Change.DeleteRange range, long bytes) {}

    /// By their first keys, since some ranges are deleted again and again with a later end. Only
    /// the compacting thread uses it.
    private final Map<Bytes, Gathered> gathered = new TreeMap<>();

    private final RocksDB db;
    private final GatheredRangesFile file;
    private final AtomicInteger waiting = new AtomicInteger();
    private final CompactRangeOptions options =
            new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("capstan-compact").daemon().factory());

    DeletedRangeCompactor(RocksDB db) {
        this.db = db;
        file = new GatheredRangesFile(Path.of(db.getName()));
        for (KvBatch.Change.DeleteRange range : file.read())
            gathered.put(range.from(), new Gathered(range, sizeOf(range)));
        if (!gathered.isEmpty()) thread.execute(this::compactIfWorthwhile);
    }

    /// Call this for every batch that was written.
    void written(KvBatch batch) {
        if (!batch.deletesRange()) return;
        for (KvBatch.Change change : batch.changes())
            if (change instanceof KvBatch.Change.DeleteRange range && sizeOf(range) >= MIN_BYTES)
                thread.execute(() -> gather(range));
    }

    /// Most keys of the range were deleted one by one.
    void emptied(KvBatch.Change.DeleteRange range) {
        if (waiting.get() >= MAX_WAITING || sizeOf(range) < MIN_BYTES) return;
        waiting.incrementAndGet();
        thread.execute(() -> {
            waiting.decrementAndGet();
            gather(range);
        });
    }

    private void gather(KvBatch.Change.DeleteRange range) {
        long bytes = sizeOf(range);
        if (bytes < MIN_BYTES) return; // an earlier compaction has freed it
        gathered.merge(
                range.from(),
                new Gathered(range, bytes),
                BinaryOperator.maxBy(Comparator.comparingLong(Gathered::bytes)));
        file.write(gathered.values().stream().map(Gathered::range).toList());
        compactIfWorthwhile();
    }

    private void compactIfWorthwhile() {
        if (gathered.values().stream().mapToLong(Gathered::bytes).sum() < worthwhileBytes()) return;
        awaitOpenSnapshots();
        for (Gathered each : gathered.values())
            if (sizeOf(each.range) >= MIN_BYTES) compact(each.range);
        if (closing.getCount() == 0) return;
        gathered.clear();
        file.write(List.of());
    }

    /// For an older snapshot RocksDB would keep the rows, in the same files as their deletion. That
    /// frees nothing, and scans can no longer jump over them.
    private void awaitOpenSnapshots() {
        long deleted = db.getLatestSequenceNumber();
        while (property("num-snapshots") > 0 && property("oldest-snapshot-sequence") < deleted)
            if (closesWithin(SNAPSHOT_CHECK_MILLIS)) return;
    }

    private double worthwhileBytes() {
        return Math.min(WORTHWHILE_BYTES, WORTHWHILE_SHARE * property("live-sst-files-size"));
    }

    private long property(String name) {
        try {
            return db.getLongProperty("rocksdb." + name);
        } catch (RocksDBException _) {
            return 0;
        }
    }

    /// How much disk space the range uses.
    private long sizeOf(KvBatch.Change.DeleteRange range) {
        try (Slice from = new Slice(range.from().toArray());
                Slice until = new Slice(range.until().toArray())) {
            return db.getApproximateSizes(
                            List.of(new Range(from, until)), SizeApproximationFlag.INCLUDE_FILES)[
                    0];
        }
    }

    /// RocksDB flushes the range's part in memory first, so the deletion is durable before the rows
    /// are removed.
    private void compact(KvBatch.Change.DeleteRange range) {
        for (long attempt = 0; closing.getCount() > 0; attempt++) {
            try {
                db.compactRange(
                        db.getDefaultColumnFamily(),
                        range.from().toArray(),
                        range.until().toArray(),
                        options);
                return;
            } catch (RocksDBException e) {
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "the compaction of a deleted range failed and will be retried: {0}",
                        e.getMessage());
                if (attempt % RETRIES_PER_ADMISSION == 0) rewriteSmallestFile();
            }
            if (closesWithin(RETRY_MILLIS)) return;
        }
    }

    /// Once a compaction has filled the disk, RocksDB admits none whose input exceeds the free
    /// space, even if all its rows are deleted. That lasts until there is room for the last one
    /// that it has admitted. So a small one ends it.
    private void rewriteSmallestFile() {
        LiveFileMetaData smallest =
                db.getLiveFilesMetaData().stream()
                        .min(Comparator.comparingLong(LiveFileMetaData::size))
                        .orElse(null);
        if (smallest == null || closing.getCount() == 0) return;
        try (CompactionOptions same = new CompactionOptions()) {
            db.compactFiles(
                    same.setCompression(CompressionType.LZ4_COMPRESSION),
                    List.of(smallest.fileName()),
                    smallest.level(),
                    0,
                    null);
        } catch (RocksDBException e) {
            LOG.log(
                    System.Logger.Level.DEBUG,
                    "no room for a small compaction either: {0}",
                    e.getMessage());
        }
    }

    /// Returns once all ranges deleted so far are compacted.
    void await() {
        CompletableFuture.runAsync(() -> {}, thread).join();
    }

    private boolean closesWithin(long millis) {
        try {
            return closing.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /// Cancels a running compaction; no data is lost.
    @Override
    public void close() {
        closing.countDown();
        options.setCanceled(true);
        thread.close();
        options.close();
    }
}
