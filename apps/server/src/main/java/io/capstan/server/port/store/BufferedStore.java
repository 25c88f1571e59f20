package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvBlock;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/// Collects small batches and writes them to the store below as one. [RocksStore] inserts the keys
/// of a large batch faster, and records that every batch overwrites reach it only once. Written by
/// the host's loop alone, which goes on while another thread writes full buffers. Between its
/// writes, several loops may read at once. Any thread may read and close a snapshot.
///
/// Invariants
/// 1. Reads see every accepted batch. They look into the buffers, and never wait for a write.
/// 2. The store below gets whole batches in their order, so a crash still keeps a prefix of them.
/// 3. Once it is known to be full or broken, no batch is accepted.
public final class BufferedStore implements KvStore {
    /// A buffer is full at half of this at the earliest. Only a single batch makes it larger.
    static final long MAX_BYTES = 2 << 20;

    /// While more than this waits in full buffers, a write waits for the oldest of them. It returns
    /// STALLED if that takes longer than [#MAX_WAIT_NANOS], or the store below is stalled.
    static final long MAX_QUEUED_BYTES = 16 << 20;

    private static final long MAX_WAIT_NANOS = 50_000_000;

    /// Blocks have a limit of their own, because those of one buffer become one file: this share of
    /// the heap, up to the size of a memory table. Two full buffers of them may wait.
    private static final int HEAP_PER_BLOCK_LIMIT = 24;

    private static final long MAX_BLOCK_LIMIT = RocksOptions.MEMORY_TABLE_BYTES;

    /// An idle host leaves the buffer open for so long after a block, because a load makes pauses.
    private static final long BLOCK_PAUSE_NANOS = 1_000_000_000;

    /// Each makes reads a little slower. A batch that would add more is STALLED until the buffers
    /// are written.
    private static final int MAX_BUFFERED_RANGES = 64;

    private final KvStore below;
    private final BufferQueue queue;
    private final View latest;
    private final Optional<View> inMemory;
    private WriteBuffer buffer = new WriteBuffer();
    private long bufferLimit = drawLimit();
    private final long blockLimit;
    private long lastBlockNanos;

    /// `writer` writes full buffers, one at a time.
    public BufferedStore(KvStore below, Executor writer) {
        this(
                below,
                writer,
                Math.min(MAX_BLOCK_LIMIT, Runtime.getRuntime().maxMemory() / HEAP_PER_BLOCK_LIMIT));
    }

    BufferedStore(KvStore below, Executor writer, long blockLimit) {
        this.blockLimit = blockLimit;
        this.below = below;
        queue = new BufferQueue(below, writer);
        latest = new LatestView(below.latest());
        inMemory = below.inMemory().map(LatestView::new);
    }

    /// Replicas get the same changes. With equal limits they would all be busy at the same moment.
    private static long drawLimit() {
        return ThreadLocalRandom.current().nextLong(MAX_BYTES / 2, MAX_BYTES);
    }

    @Override
    public WriteResult write(KvBatch batch) {
        if (batch.deletesRange() && rangesWith(batch) > MAX_BUFFERED_RANGES)
            return writeAfterBuffers(batch);
        long singleBytes = batch.bytes();
        for (KvBlock block : batch.blocks()) singleBytes -= block.bytes();
        if (batch.deletesRange() || buffer.bytes() + singleBytes > MAX_BYTES) startWriting();
        WriteResult room = makeRoom();
        if (room != WriteResult.DONE) return room;
        buffer.append(batch);
        if (singleBytes < batch.bytes()) lastBlockNanos = System.nanoTime();
        if (batch.deletesRange()
                || buffer.bytes() >= bufferLimit
                || buffer.blockBytes() >= blockLimit) enqueue(() -> {});
        return WriteResult.DONE;
    }

    private WriteResult writeAfterBuffers(KvBatch batch) {
        startWriting();
        queue.awaitEnd(MAX_WAIT_NANOS);
        if (queue.newestFirst().isEmpty()) return below.write(batch);
        return queue.lastResult() == WriteResult.FULL ? WriteResult.FULL : WriteResult.STALLED;
    }

    private long rangesWith(KvBatch batch) {
        return batch.changes().stream().filter(KvBatch.Change.DeleteRange.class::isInstance).count()
                + queue.newestFirst().stream().mapToInt(full -> full.deletedRanges.size()).sum();
    }

    private WriteResult makeRoom() {
        if (queue.lastResult() != WriteResult.DONE) queue.start();
        else if (isQueueFull()) queue.awaitWhile(this::isQueueFull, MAX_WAIT_NANOS);
        if (queue.lastResult() == WriteResult.FULL) return WriteResult.FULL;
        return isQueueFull() ? WriteResult.STALLED : WriteResult.DONE;
    }

    private boolean isQueueFull() {
        return queue.bytes() > MAX_QUEUED_BYTES || queue.blockBytes() >= 3 * blockLimit;
    }

    private void enqueue(Runnable afterWrite) {
        queue.add(buffer, afterWrite);
        buffer = new WriteBuffer();
        bufferLimit = drawLimit();
        queue.start();
    }

    /// Call it whenever the host is idle. Throws if the store below is broken.
    public void idle() {
        if (buffer.blockBytes() == 0
                || queue.lastResult() != WriteResult.DONE
                || System.nanoTime() - lastBlockNanos > BLOCK_PAUSE_NANOS) startWriting();
    }

    /// Begins to empty the buffers, or tries again. Throws if the store below is broken.
    public void startWriting() {
        queue.lastResult();
        if (buffer.isEmpty()) queue.start();
        else enqueue(() -> {});
    }

    /// Tries to empty the buffers, and waits for the result.
    public WriteResult writeBuffers() {
        startWriting();
        queue.awaitEnd(Long.MAX_VALUE);
        return queue.lastResult();
    }

    @Override
    public View latest() {
        return latest;
    }

    @Override
    public Optional<View> forReadAhead() {
        return below.forReadAhead().map(LatestView::new);
    }

    @Override
    public Optional<View> inMemory() {
        return inMemory;
    }

    @Override
    public Snapshot snapshot() {
        return snapshotOver(below::snapshot);
    }

    @Override
    public Snapshot uncachedSnapshot() {
        return snapshotOver(below::uncachedSnapshot);
    }

    private Snapshot snapshotOver(Supplier<Snapshot> ofBelow) {
        List<WriteBuffer> queued = queue.newestFirst();
        Snapshot stored = ofBelow.get();
        return overlay(buffer, queued, stored, stored::close);
    }

    /// Take the `older` buffers before reading the store below: one may move there at any time.
    private static Snapshot overlay(
            WriteBuffer newest, List<WriteBuffer> older, View stored, Runnable release) {
        List<SortedChanges> runs = new ArrayList<>();
        WriteBuffer last = newest;
        int next = 0;
        last.addRunsTo(runs);
        while (last.deletedRanges.isEmpty() && next < older.size()) {
            last = older.get(next++);
            last.addRunsTo(runs);
        }
        View earlier =
                next == older.size()
                        ? stored
                        : overlay(
                                older.get(next),
                                older.subList(next + 1, older.size()),
                                stored,
                                () -> {});
        for (var range : last.deletedRanges) earlier = new ViewWithoutRange(earlier, range);
        return new OverlayView(runs, earlier, release);
    }

    private List<SortedChanges> runs() {
        List<SortedChanges> runs = new ArrayList<>();
        buffer.addRunsTo(runs);
        for (WriteBuffer full : queue.newestFirst()) full.addRunsTo(runs);
        return runs;
    }

    @Override
    public void flush(long ticket) {
        enqueue(() -> below.flush(ticket));
    }

    @Override
    public void compact(Bytes from, Bytes until) {
        enqueue(() -> below.compact(from, until));
    }

    @Override
    public long roughBytes(Bytes from, Bytes until) {
        return below.roughBytes(from, until);
    }

    @Override
    public long estimatedBytes(Bytes from, Bytes until) {
        long estimate = below.estimatedBytes(from, until);
        // Where the buffers make little difference, they are not worth sorting.
        if (estimate >= 4 * bufferedBytes()) return estimate;
        for (SortedChanges run : runs()) estimate += run.bytes(from, until);
        if (estimate >= RocksStore.MAX_COUNTED_BYTES) return estimate;
        return KvStore.countBytes(latest, from, until, RocksStore.MAX_COUNTED_BYTES);
    }

    @Override
    public boolean requireVersion(int version) {
        return below.requireVersion(version);
    }

    /// It is normal that one buffer is written while the next one fills. A full disk is no backlog:
    /// its writes must reach their shards, which say why they are refused.
    @Override
    public double backlog() {
        if (queue.isRefusedForSpace()) return 0;
        double singles =
                CompactionBacklog.share(
                        buffer.bytes() + queue.bytes(), 2 * MAX_BYTES, MAX_QUEUED_BYTES);
        double blocks =
                CompactionBacklog.share(
                        buffer.blockBytes() + queue.blockBytes(), 2 * blockLimit, 3 * blockLimit);
        return Math.max(Math.max(singles, blocks), below.backlog());
    }

    @Override
    public long unflushedBytes() {
        return bufferedBytes() + below.unflushedBytes();
    }

    private long bufferedBytes() {
        return buffer.bytes() + buffer.blockBytes() + queue.bytes() + queue.blockBytes();
    }

    private final class LatestView implements View {
        private final View stored;

        LatestView(View stored) {
            this.stored = stored;
        }

        private View now() {
            return overlay(buffer, queue.newestFirst(), stored, () -> {});
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            return now().get(key);
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            return now().scan(from, until);
        }

        @Override
        public Cursor scanBackward(Bytes from, Bytes until) {
            return now().scanBackward(from, until);
        }

        @Override
        public Cursor scanVersions(Bytes from, Bytes until) {
            boolean isBuffered = buffer.mayChangeRow(from, until);
            for (WriteBuffer full : queue.newestFirst())
                isBuffered |= full.mayChangeRow(from, until);
            return (isBuffered ? now() : stored).scanVersions(from, until);
        }
    }
}
