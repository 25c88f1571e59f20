package io.capstan.server.listener;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ConnectionEnded;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The bytes that a session has written and its socket has not taken. Any thread adds them, and the
/// loop passes them on in pieces, so that a large answer neither stalls it nor is copied at once.
final class ConnectionOutput {
    /// A write makes progress whenever this much has been taken.
    static final int PIECE_BYTES = 40 << 10;

    /// A thread that has written more waits.
    private static final int MAX_QUEUED_BYTES = 128 << 10;

    /// After so many pieces, the loop serves the host and the other connections.
    private static final int PIECES_AT_ONCE = 8;

    /// A batch of writes counts as lag from this size on.
    private static final int MAX_BATCH_BYTES = 32 << 10;

    private final Channel channel;
    private final Runnable afterDrain;

    // Guarded by this:
    private final ArrayDeque<Bytes> queue = new ArrayDeque<>(1);
    private boolean isClosed;
    private boolean isWithinMessage;
    private boolean isDrainScheduled;
    private final AtomicLong queuedBytes = new AtomicLong();

    // Only for the loop:
    private boolean isDraining;
    private long sentPieces;
    private long sentOfFirstBytes;
    private boolean batches;

    /// `afterDrain` runs on the loop whenever the socket has been offered what is queued.
    ConnectionOutput(Channel channel, Runnable afterDrain) {
        this.channel = channel;
        this.afterDrain = afterDrain;
    }

    void write(Bytes bytes) {
        if (batches) {
            addToBatch(bytes);
        } else if (channel.eventLoop().inEventLoop()) {
            add(bytes);
            drain();
        } else {
            addAndWait(bytes);
        }
    }

    synchronized void setWithinMessage(boolean within) {
        isWithinMessage = within;
    }

    /// Leaves it out while a thread writes a message in parts. Only on the loop.
    synchronized void writeBetweenMessages(Bytes message) {
        if (!isWithinMessage) write(message);
    }

    /// From now on only the loop writes. All that its waiting tasks write leaves in one system
    /// call.
    void batchWrites() {
        batches = true;
    }

    private synchronized void addToBatch(Bytes bytes) {
        add(bytes);
        if (!isDrainScheduled && !isClosed) channel.eventLoop().execute(this::drainAsScheduled);
        isDrainScheduled = true;
    }

    private synchronized void add(Bytes bytes) {
        if (isClosed || bytes.isEmpty()) return;
        queue.add(bytes);
        queuedBytes.addAndGet(bytes.length());
    }

    private synchronized void addAndWait(Bytes bytes) {
        add(bytes);
        try {
            if (!isDrainScheduled) channel.eventLoop().execute(this::drainAsScheduled);
            isDrainScheduled = true;
            while (queuedBytes.get() > MAX_QUEUED_BYTES) wait();
        } catch (InterruptedException | RejectedExecutionException _) {
            close();
        }
        if (isClosed) throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
    }

    private void drainAsScheduled() {
        synchronized (this) {
            isDrainScheduled = false;
        }
        drain();
    }

    /// Only on the loop. Netty reports a change of writability from within a write.
    void drain() {
        if (isDraining) return;
        isDraining = true;
        try {
            sendPieces();
        } finally {
            isDraining = false;
        }
        afterDrain.run();
    }

    private void sendPieces() {
        for (int sent = 0; queuedBytes.get() > 0 && channel.isWritable(); sent++) {
            if (sent == PIECES_AT_ONCE) {
                // Unlike a task, a timer lets the loop poll its sockets first.
                var _ = channel.eventLoop().schedule(this::drain, 0, TimeUnit.NANOSECONDS);
                return;
            }
            ByteBuf buffer = takePiece();
            if (buffer == null) return;
            var _ = channel.writeAndFlush(buffer, channel.voidPromise());
            sentPieces++;
        }
    }

    private synchronized @Nullable ByteBuf takePiece() {
        if (queue.isEmpty()) return null;
        int length = (int) Math.min(queuedBytes.get(), PIECE_BYTES);
        ByteBuf piece = channel.alloc().ioBuffer(length);
        ByteBuffer target = piece.internalNioBuffer(0, length);
        for (int room = length; room > 0; room = target.remaining()) {
            Bytes next = queue.remove();
            if (next.length() > room) {
                queue.addFirst(next.slice(room, next.length()));
                next = next.slice(0, room);
                sentOfFirstBytes += room;
            } else {
                sentOfFirstBytes = 0;
            }
            next.copyTo(target);
        }
        boolean mayBeAwaited = queuedBytes.get() > MAX_QUEUED_BYTES;
        queuedBytes.addAndGet(-length);
        if (mayBeAwaited) notifyAll();
        return piece.writerIndex(length);
    }

    boolean isWritable() {
        return queuedBytes.get() < (batches ? MAX_BATCH_BYTES : 1) && channel.isWritable();
    }

    long queuedBytes() {
        return queuedBytes.get();
    }

    /// An answer stays on the heap as a whole until its last byte has left.
    long heldBytes() {
        return queuedBytes() == 0 ? 0 : queuedBytes() + sentOfFirstBytes;
    }

    /// Grows as long as the client reads.
    long sentPieces() {
        return sentPieces;
    }

    synchronized void close() {
        isClosed = true;
        queue.clear();
        queuedBytes.set(0);
        notifyAll();
    }
}
