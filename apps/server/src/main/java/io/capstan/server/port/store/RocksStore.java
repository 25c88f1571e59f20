package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.compat.StoreRequirement;
import io.capstan.server.port.CompletionListener;
import io.capstan.server.port.DeviceWaits;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.NoSpaceErrors;
import io.capstan.server.port.PortFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.Range;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// The key-value port on RocksDB: one column family, no write-ahead log, and writes that never
/// wait. Batches are written in key order, in which RocksDB finds each place from the one before.
///
/// Memory tables are flushed in the order in which they were filled, and each batch lies in one of
/// them, so a crash keeps a prefix of the written batches. The node's own log restores the rest. A
/// batch with many blocks may become files at once instead ([FileIngestion]). One thread at a time
/// writes; others may read meanwhile.
///
/// Invariants
/// 1. `flushed(t)` is reported once everything written before `flush(t)` is on the device.
/// 2. Open cursors and snapshots are closed before the database: RocksDB would crash the process
///    otherwise.
public final class RocksStore implements KvStore, AutoCloseable {
    /// The block cache of tools, and of nodes that share a process.
    public static final long SMALL_CACHE_BYTES = 32L << 20;

    /// Pause before a failed flush is retried.
    private static final long RETRY_MILLIS = 5_000;

    /// What must be free, beside the unflushed bytes, before the store is opened again after its
    /// quota was exceeded.
    private static final long REOPEN_BYTES = 16L << 20;

    /// RocksDB estimates in whole blocks, and often says 0 of a few rows. Up to this size they are
    /// counted instead.
    static final long MAX_COUNTED_BYTES = 32 << 10;

    private static final System.Logger LOG = System.getLogger("capstan.store");

    /// A requested flush, and how many bytes had been written by then.
    private record FlushRequest(long ticket, long writtenBytes) {}

    private final StoreFolder folder;
    private final CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
    private final RocksOptions options;
    private final StoreRequirement requirement;
    private final RocksDB db;
    private final WriteOptions writes;
    private final CompletionListener completions;
    private final DeletedRangeCompactor compactor;
    private final CompactionBacklog backlog;
    private final FileIngestion ingestion;
    private final boolean keepsBlocks;
    private final RocksView latest;
    private final RocksView cached;
    private final Optional<View> inMemory;
    private final Set<Resource> open = ConcurrentHashMap.newKeySet();

    private final ExecutorService flusher =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("capstan-flush").daemon().factory());
    private final List<FlushRequest> flushRequests = new ArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final QuotaRecovery quota;
    private final AtomicLong flushedBytes = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();
    private boolean isStalled;

    /// With a small cache.
    public RocksStore(Path folder, CompletionListener completions) {
        this(folder, SMALL_CACHE_BYTES, completions);
    }

    /// Opens the store in this folder; creates it if there is none. After [KvStore.Damaged], here
    /// or later, it needs a [StoreRepair].
    public RocksStore(Path folder, long blockCacheBytes, CompletionListener completions) {
        RocksLibrary.load();
        this.completions = completions;
        this.folder = checked(folder);
        writes = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
        options = new RocksOptions(blockCacheBytes);
        Options opening = options.forOpening();
        try {
            quota = new QuotaRecovery(folder, closing);
            requirement = StoreRequirement.open(opening, folder);
            db = requirement.db();
        } catch (IOException e) {
            options.close();
            throw new PortFailure(
                    "cannot open the store in " + folder + ": " + IoErrorText.of(e), e);
        } catch (RocksDBException e) {
            options.close();
            if (StoreFolder.suggestsDamage(e)) throw this.folder.damaged(errorText(e));
            throw new PortFailure("cannot open the store in " + folder + ": " + errorText(e), e);
        }
        this.folder.write(StoreFolder.Note.FLUSHED, db.getLatestSequenceNumber());
        compactor = new DeletedRangeCompactor(db);
        backlog = new CompactionBacklog(db);
        keepsBlocks = NativeRows.areSupported();
        ingestion = new FileIngestion(db, opening, this.folder.incoming(), this::uncachedSnapshot);
        cached =
                new RocksView(
                        db,
                        null,
                        options.knowsStems(),
                        ReadTier.BLOCK_CACHE_TIER,
                        open,
                        this::failureOf);
        latest =
                new RocksView(
                        db,
                        null,
                        options.knowsStems(),
                        ReadTier.READ_ALL_TIER,
                        open,
                        this::failureOf);
        inMemory = Optional.of(new ViewWithoutWaits(cached, latest, new DeviceWaits()));
    }

    private static StoreFolder checked(Path path) {
        try {
            var folder = new StoreFolder(Files.createDirectories(path).toRealPath());
            if (!StoreManifest.isSound(folder))
                throw folder.damaged("the files in " + path + " do not match its manifest");
            return folder;
        } catch (IOException | RocksDBException e) {
            throw new PortFailure("cannot open the store in " + path + ": " + IoErrorText.of(e), e);
        }
    }

    /// Completes with the first failure, whichever thread has met it: a reader, a flush or the
    /// scrub.
    public CompletableFuture<RuntimeException> failure() {
        return failure.copy();
    }

    private RuntimeException failureOf(RocksDBException error) {
        if (error.getStatus() != null && error.getStatus().getCode() == Status.Code.Incomplete)
            return new NotInMemory();
        return report(
                StoreFolder.suggestsDamage(error)
                        ? folder.damaged(errorText(error))
                        : new PortFailure("the store has failed: " + errorText(error), error));
    }

    RuntimeException report(RuntimeException met) {
        failure.complete(met);
        return met;
    }

    StoreFolder folder() {
        return folder;
    }

    List<TableFile> tableFiles() {
        return TableFile.of(db);
    }

    @Override
    public View latest() {
        return latest;
    }

    /// What [#inMemory] reads while the loop leaves the files to other threads.
    View cached() {
        return cached;
    }

    @Override
    public Optional<View> forReadAhead() {
        return Optional.of(cached.passingFewDeletions());
    }

    @Override
    public Optional<View> inMemory() {
        return inMemory;
    }

    @Override
    public Snapshot snapshot() {
        return newSnapshot();
    }

    @Override
    public Snapshot uncachedSnapshot() {
        return newSnapshot().withoutFillingCache();
    }

    private RocksView newSnapshot() {
        return new RocksView(
                db,
                db.getSnapshot(),
                options.knowsStems(),
                ReadTier.READ_ALL_TIER,
                open,
                this::failureOf);
    }

    @Override
    public WriteResult write(KvBatch batch) {
        if (quota.isComplete())
            throw new StoreReopenRequired(
                    "the store had exceeded its disk quota. There is space again: restart the"
                            + " node");
        // RocksDB keeps statistics for each thread, and counts every comparison of keys in them.
        db.setPerfLevel(PerfLevel.DISABLE);
        backlog.measureSoon();
        if (isStalled && isStopped()) return WriteResult.STALLED;
        try {
            SortedBlocks blocks =
                    keepsBlocks && !batch.deletesRange()
                            ? SortedBlocks.ofAll(batch.blocks())
                            : null;
            if (blocks == null || blocks.size() == 0) writeSingles(batch);
            else writeWithBlocks(blocks, batch.withoutBlocks());
        } catch (RocksDBException e) {
            WriteResult refusal = writeResult(e);
            isStalled = refusal == WriteResult.STALLED;
            return refusal;
        }
        isStalled = false;
        compactor.written(batch);
        writtenBytes.addAndGet(batch.bytes());
        latest.iterators().invalidate();
        cached.iterators().invalidate();
        return WriteResult.DONE;
    }

    private void writeSingles(KvBatch batch) throws RocksDBException {
        try (var changes = new WriteBatch(RocksBatchFormat.encode(batch, BatchSorter.of(batch)))) {
            db.write(writes, changes);
        }
    }

    private void writeWithBlocks(SortedBlocks blocks, KvBatch others) throws RocksDBException {
        SortedChanges singles = SortedChanges.of(others.changes());
        if (!isStopped() && ingestion.write(blocks, singles)) {
            writeAgain(others);
            return;
        }
        try (var changes =
                        new WriteBatch(Math.toIntExact(blocks.bytes() * 5 / 4 + others.bytes()));
                var rows = new NativeRows(changes)) {
            for (SortedBlocks.Bounded each : blocks.blocks()) rows.putAll(each.block());
            rows.changeAll(singles, 0, singles.size());
            db.write(writes, changes);
        }
    }

    /// For the repair of a lost manifest; see [FileIngestion].
    private void writeAgain(KvBatch ingested) {
        try (var soon = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            writeSingles(ingested);
            db.flush(soon);
        } catch (RocksDBException _) {
            // The store has the batch, and the next write meets the same refusal.
        }
    }

    /// Cheaper than to sort a batch only to have it refused.
    private boolean isStopped() {
        try {
            return db.getLongProperty("rocksdb.is-write-stopped") != 0
                    && db.getLongProperty("rocksdb.background-errors") == 0;
        } catch (RocksDBException e) {
            return false;
        }
    }

    @Override
    public void compact(Bytes from, Bytes until) {
        compactor.emptied(new KvBatch.Change.DeleteRange(from, until));
    }

    /// Compressed bytes in files, and plain ones in memory. Deleted rows count until they are
    /// compacted. `until` must not be empty.
    @Override
    public long estimatedBytes(Bytes from, Bytes until) {
        long estimate = roughBytes(from, until);
        if (estimate >= MAX_COUNTED_BYTES) return estimate;
        return KvStore.countBytes(latest, from, until, MAX_COUNTED_BYTES);
    }

    @Override
    public long roughBytes(Bytes from, Bytes until) {
        try (Slice first = new Slice(from.toArray());
                Slice end = new Slice(until.toArray())) {
            return db.getApproximateSizes(
                            List.of(new Range(first, end)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        }
    }

    /// The host is idle: releases the iterators that its reads share.
    public void releaseIterators() {
        latest.iterators().closeIdle();
        cached.iterators().closeIdle();
    }

    /// Returns once the space of all ranges deleted so far is free. For tests.
    void awaitCompactions() {
        compactor.await();
    }

    /// Stalls and a full device are expected; any other error, also an earlier one of a compaction,
    /// means that the store is broken.
    private WriteResult writeResult(RocksDBException why) {
        Status status = why.getStatus();
        if (status != null && status.getCode() == Status.Code.Incomplete)
            return WriteResult.STALLED;
        if (hasNoSpace(status)) return WriteResult.FULL;
        if (isQuotaExceeded(why)) {
            awaitQuota();
            return WriteResult.FULL;
        }
        throw failureOf(why);
    }

    private static boolean hasNoSpace(@Nullable Status status) {
        return status != null && status.getSubCode() == Status.SubCode.NoSpace;
    }

    private static boolean isQuotaExceeded(RocksDBException why) {
        return !hasNoSpace(why.getStatus()) && NoSpaceErrors.OF_PROCESS.matches(why.getMessage());
    }

    /// Waits on the flushing thread, since nothing can be flushed until there is space.
    private void awaitQuota() {
        long needed = unflushedBytes() + REOPEN_BYTES;
        if (closing.getCount() > 0 && quota.begin()) flusher.execute(() -> quota.await(needed));
    }

    private static String errorText(RocksDBException why) {
        Status status = why.getStatus();
        return status == null
                ? String.valueOf(why.getMessage())
                : status.getCodeString() + ": " + why.getMessage();
    }

    @Override
    public void flush(long ticket) {
        synchronized (flushRequests) {
            flushRequests.add(new FlushRequest(ticket, writtenBytes.get()));
            if (flushRequests.size() == 1) flusher.execute(this::flushRequested);
        }
    }

    /// Serves all waiting tickets with one flush, until none is left. Retries a failed flush, as on
    /// a full device: the log keeps everything until the flush is reported.
    private void flushRequested() {
        for (List<FlushRequest> served = pendingFlushes();
                !served.isEmpty();
                served = pendingFlushes()) {
            if (hasFlushed()) report(served);
            else if (quota.hasBegun() || closesWithin(RETRY_MILLIS)) return;
        }
    }

    private List<FlushRequest> pendingFlushes() {
        synchronized (flushRequests) {
            return List.copyOf(flushRequests);
        }
    }

    private boolean hasFlushed() {
        try (FlushOptions patient =
                new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            long written = db.getLatestSequenceNumber();
            db.flush(patient);
            folder.write(StoreFolder.Note.FLUSHED, written);
            return true;
        } catch (RocksDBException e) {
            LOG.log(System.Logger.Level.ERROR, "a flush of the store failed: {0}", errorText(e));
            if (isQuotaExceeded(e)) awaitQuota();
            else if (StoreFolder.suggestsDamage(e)) report(folder.damaged(errorText(e)));
            return false;
        }
    }

    private void report(List<FlushRequest> served) {
        synchronized (flushRequests) {
            flushRequests.removeAll(served);
        }
        flushedBytes.set(served.getLast().writtenBytes);
        served.forEach(done -> completions.flushed(done.ticket));
    }

    private boolean closesWithin(long millis) {
        try {
            return closing.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    @Override
    public double backlog() {
        return backlog.share();
    }

    @Override
    public long unflushedBytes() {
        return writtenBytes.get() - flushedBytes.get();
    }

    @Override
    public boolean requireVersion(int version) {
        try {
            requirement.require(version);
            return true;
        } catch (RocksDBException e) {
            return writeResult(e) == WriteResult.DONE;
        }
    }

    /// Closes cursors and snapshots, then the database, which writes out what it can. The log
    /// restores the rest at the next start.
    @Override
    public void close() {
        closing.countDown();
        flusher.close();
        compactor.close();
        backlog.close();
        List.copyOf(open).forEach(Resource::close);
        writes.close();
        requirement.close();
        options.close();
    }

    /// A RocksDB resource that must be closed before the database.
    interface Resource {
        void close();
    }
}
