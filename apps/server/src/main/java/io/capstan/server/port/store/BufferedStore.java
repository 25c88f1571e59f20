package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.port.KvBatch;
import io.capstan.core.port.KvStore;
import io.capstan.server.port.PortFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Collects small batches and writes them to the store below as one. [RocksStore] inserts the keys
/// of a large batch faster, and records that every batch overwrites reach it only once. Used by the
/// host's loop alone, which goes on while another thread writes a full buffer.
///
/// Invariants
/// 1. Reads see every accepted batch.
/// 2. The store below gets whole batches in their order, so a crash still keeps a prefix of them.
/// 3. Once it is known to refuse the buffer, no batch is accepted and no flush begins.
public final class BufferedStore implements KvStore {
    /// The buffer is written before it would exceed this. A read may have to wait for that.
    static final long MAX_BYTES = 2 << 20;

    private record BackgroundWrite(KvBatch changes, CompletableFuture<Boolean> succeeded) {}

    private final KvStore below;
    private final Executor writer;
    private final View latest = new LatestView();
    private final List<Long> waitingFlushes = new ArrayList<>();

    private KvBatch buffer = new KvBatch();
    private long bufferLimit = drawLimit();
    private @Nullable BackgroundWrite background;

    /// The buffer in key order, while the store below does not take it.
    private @Nullable NavigableMap<Bytes, Optional<Bytes>> refused;

    /// `writer` writes full buffers, one at a time.
    public BufferedStore(KvStore below, Executor writer) {
        this.below = below;
        this.writer = writer;
    }

    /// Replicas get the same changes. With equal limits they would all be busy at the same moment.
    private static long drawLimit() {
        return ThreadLocalRandom.current().nextLong(MAX_BYTES / 2, MAX_BYTES);
    }

    @Override
    public WriteResult write(KvBatch batch) {
        boolean bypasses = batch.bytes() > MAX_BYTES || batch.deletesRange();
        boolean isFull = !buffer.isEmpty() && buffer.bytes() + batch.bytes() > bufferLimit;
        if (bypasses || refused != null || (isFull && !awaitBackgroundWrite())) {
            WriteResult result = writeBuffer();
            if (result != WriteResult.DONE) return result;
        } else if (isFull) startBackgroundWrite();
        if (bypasses) return below.write(batch);
        buffer.addAll(batch);
        return WriteResult.DONE;
    }

    private void startBackgroundWrite() {
        KvBatch full = buffer;
        background =
                new BackgroundWrite(
                        full,
                        CompletableFuture.supplyAsync(
                                        () -> below.write(full) == WriteResult.DONE, writer)
                                .exceptionally(_ -> false));
        buffer = new KvBatch();
        bufferLimit = drawLimit();
    }

    /// Returns false if it failed. Its changes are then back in the buffer, so that the loop
    /// repeats the write and sees the reason.
    private boolean awaitBackgroundWrite() {
        BackgroundWrite started = background;
        background = null;
        if (started == null || started.succeeded().join()) return true;
        started.changes().addAll(buffer);
        buffer = started.changes();
        return false;
    }

    /// Tries to empty the buffer. Call it whenever the host is idle.
    public WriteResult writeBuffer() {
        awaitBackgroundWrite();
        if (buffer.isEmpty()) return WriteResult.DONE;
        WriteResult result = below.write(buffer);
        if (result != WriteResult.DONE) {
            if (refused == null) refused = bufferByKey();
            return result;
        }
        buffer = new KvBatch();
        refused = null;
        waitingFlushes.forEach(below::flush);
        waitingFlushes.clear();
        return result;
    }

    /// A broken store must stop the node, not just the replica that happens to read. So its failure
    /// is left to the next write.
    private void writeBufferBeforeRead() {
        if (refused != null) return;
        try {
            writeBuffer();
        } catch (PortFailure | StoreReopenRequired e) {
            refused = bufferByKey();
        }
    }

    /// An empty value is a deletion. The buffer never holds deleted ranges.
    private NavigableMap<Bytes, Optional<Bytes>> bufferByKey() {
        NavigableMap<Bytes, Optional<Bytes>> values = new TreeMap<>();
        for (KvBatch.Change change : buffer.changes())
            if (change instanceof KvBatch.Change.Put put)
                values.put(put.key(), Optional.of(put.value()));
            else values.put(((KvBatch.Change.Delete) change).key(), Optional.empty());
        return values;
    }

    @Override
    public View latest() {
        return latest;
    }

    @Override
    public Snapshot snapshot() {
        writeBufferBeforeRead();
        return refused == null ? below.snapshot() : new OverlaySnapshot(refused, below.snapshot());
    }

    @Override
    public void flush(long ticket) {
        if (writeBuffer() == WriteResult.DONE) below.flush(ticket);
        else waitingFlushes.add(ticket);
    }

    @Override
    public void compact(Bytes from, Bytes until) {
        writeBufferBeforeRead();
        below.compact(from, until);
    }

    @Override
    public long estimatedBytes(Bytes from, Bytes until) {
        writeBufferBeforeRead();
        return below.estimatedBytes(from, until);
    }

    @Override
    public boolean requireVersion(int version) {
        awaitBackgroundWrite();
        return below.requireVersion(version);
    }

    @Override
    public long unflushedBytes() {
        BackgroundWrite started = background;
        long unwritten =
                started == null || started.succeeded().getNow(false)
                        ? 0
                        : started.changes().bytes();
        return buffer.bytes() + unwritten + below.unflushedBytes();
    }

    private final class LatestView implements View {
        @Override
        public Optional<Bytes> get(Bytes key) {
            writeBufferBeforeRead();
            return refused != null && refused.containsKey(key)
                    ? refused.get(key)
                    : below.latest().get(key);
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            writeBufferBeforeRead();
            return refused == null
                    ? below.latest().scan(from, until)
                    : new OverlayCursor(refused, below.latest(), from, until);
        }
    }

    private record OverlaySnapshot(NavigableMap<Bytes, Optional<Bytes>> changes, Snapshot stored)
            implements Snapshot {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return changes.containsKey(key) ? changes.get(key) : stored.get(key);
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            return new OverlayCursor(changes, stored, from, until);
        }

        @Override
        public void close() {
            stored.close();
        }
    }
}
