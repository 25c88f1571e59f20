package io.capstan.server.port.store;

import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.KvStore.WriteResult;
import io.capstan.server.port.PortFailure;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Full buffers, which another thread writes to a store in their order. It stops at one that the
/// store refuses, until it is [started][#start] again.
///
/// Invariant: a buffer leaves the queue only after the store shows its changes.
final class BufferQueue {
    private record Entry(WriteBuffer buffer, Runnable afterWrite) {}

    private final KvStore store;
    private final Executor writer;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private boolean isWriting;

    // Volatile, so that the loop need not wait for a lock that a slower thread holds:
    private volatile List<WriteBuffer> newestFirst = List.of();
    private volatile long bytes;
    private volatile long blockBytes;
    private volatile WriteResult lastResult = WriteResult.DONE;
    private volatile @Nullable Throwable failure;

    BufferQueue(KvStore store, Executor writer) {
        this.store = store;
        this.writer = writer;
    }

    List<WriteBuffer> newestFirst() {
        return newestFirst;
    }

    long bytes() {
        return bytes;
    }

    long blockBytes() {
        return blockBytes;
    }

    boolean isRefusedForSpace() {
        return lastResult == WriteResult.FULL;
    }

    /// The store's answer to the last attempt. Throws what the store has thrown.
    WriteResult lastResult() {
        return switch (failure) {
            case null -> lastResult;
            case RuntimeException broken -> throw broken;
            case Error error -> throw error;
            case Throwable other -> throw new PortFailure("cannot write to the store", other);
        };
    }

    /// `afterWrite` runs on the writing thread, once the store has this buffer.
    synchronized void add(WriteBuffer buffer, Runnable afterWrite) {
        entries.add(new Entry(buffer, afterWrite));
        publish();
    }

    private void publish() {
        newestFirst = entries.reversed().stream().map(Entry::buffer).toList();
        bytes = newestFirst.stream().mapToLong(WriteBuffer::bytes).sum();
        blockBytes = newestFirst.stream().mapToLong(WriteBuffer::blockBytes).sum();
    }

    void start() {
        synchronized (this) {
            if (isWriting || entries.isEmpty() || failure != null) return;
            isWriting = true;
        }
        writer.execute(this::writeAll);
    }

    /// Waits until it is no longer too full, the writing ends, or the time is over.
    synchronized void awaitWhile(BooleanSupplier isTooFull, long nanos) {
        long start = System.nanoTime();
        try {
            for (long left = nanos;
                    left > 0 && isWriting && isTooFull.getAsBoolean();
                    left = nanos - (System.nanoTime() - start))
                TimeUnit.NANOSECONDS.timedWait(this, left);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PortFailure("the wait for the store was interrupted", e);
        }
    }

    /// Waits until the queue is empty, the store has refused a buffer, or the time is over.
    void awaitEnd(long nanos) {
        awaitWhile(() -> true, nanos);
    }

    private void writeAll() {
        try {
            for (Entry next = oldest(); next != null; ) next = finish(write(next));
        } catch (Throwable e) {
            fail(e);
        }
    }

    private synchronized Entry oldest() {
        return entries.element();
    }

    private WriteResult write(Entry entry) {
        WriteResult result =
                entry.buffer.isEmpty() ? WriteResult.DONE : store.write(entry.buffer.changes());
        if (result == WriteResult.DONE) entry.afterWrite.run();
        return result;
    }

    /// Returns the next entry to write; null if the writing ends.
    private synchronized @Nullable Entry finish(WriteResult result) {
        lastResult = result;
        if (result == WriteResult.DONE) {
            entries.remove();
            publish();
        }
        isWriting = result == WriteResult.DONE && !entries.isEmpty();
        notifyAll();
        return isWriting ? entries.element() : null;
    }

    private synchronized void fail(Throwable why) {
        failure = why;
        isWriting = false;
        notifyAll();
    }
}
