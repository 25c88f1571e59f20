package io.capstan.server.listener;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.ConnectionEnded.Reason;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The bytes that a client has sent and its session has not taken. The loop adds them, and any
/// thread takes them. When they reach their limit the socket is not read, which stops the client.
final class ConnectionInput {
    private static final int MAX_UNREAD_BYTES = 16 << 10;

    /// The limit while a thread streams the input. The pool bounds how many do.
    private static final int MAX_STREAMED_BYTES = 256 << 10;

    private static final byte[] NONE = new byte[0];

    private final Channel channel;
    private byte[] unread = NONE;
    private int length;
    private boolean isStreamed;
    private boolean isComplete;
    private boolean isPaused;
    private long pausedAtNanos;
    private volatile @Nullable Reason endReason;

    ConnectionInput(Channel channel) {
        this.channel = channel;
    }

    /// Returns whether reading is paused now.
    synchronized boolean add(ByteBuf bytes) {
        if (endReason != null) return false;
        int count = bytes.readableBytes();
        if (length + count > unread.length)
            unread = Arrays.copyOf(unread, Math.max(length + count, 2 * unread.length));
        bytes.readBytes(unread, length, count);
        length += count;
        if (isStreamed) notifyAll();
        if (length >= (isStreamed ? MAX_STREAMED_BYTES : MAX_UNREAD_BYTES)) setPaused(true);
        return isPaused;
    }

    synchronized boolean isEmpty() {
        return length == 0;
    }

    synchronized Bytes take() {
        Reason reason = endReason;
        if (reason != null) throw new ConnectionEnded(reason);
        if (length == 0 && isComplete) throw new ConnectionEnded(Reason.CLOSED);
        return length == 0 ? Bytes.EMPTY : takeAll();
    }

    private Bytes takeAll() {
        Bytes taken = Bytes.wrap(unread, 0, length);
        unread = NONE;
        length = 0;
        setPaused(false);
        return taken;
    }

    synchronized Bytes await(long timeoutMillis) {
        isStreamed = true;
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        Bytes taken = take();
        for (; taken.isEmpty(); taken = take()) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) throw new ConnectionEnded(Reason.TIMEOUT);
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            } catch (InterruptedException _) {
                throw new ConnectionEnded(Reason.SHUTDOWN);
            }
        }
        return taken;
    }

    synchronized void endStreaming() {
        isStreamed = false;
    }

    /// The client sends nothing more. What it has sent can still be taken.
    synchronized void complete() {
        isComplete = true;
        notifyAll();
    }

    /// Makes the current and all later reads fail, and discards the input. A closed socket replaces
    /// any earlier reason, because nobody is left to be told.
    synchronized void end(Reason reason) {
        if (endReason == null || reason == Reason.CLOSED) endReason = reason;
        var _ = takeAll();
        notifyAll();
    }

    @Nullable Reason endReason() {
        return endReason;
    }

    /// For how long the socket has not been read; negative if it is.
    synchronized long pausedNanos(long nowNanos) {
        return isPaused ? Math.max(0, nowNanos - pausedAtNanos) : -1;
    }

    private void setPaused(boolean paused) {
        if (paused == isPaused) return;
        isPaused = paused;
        pausedAtNanos = System.nanoTime();
        if (channel.eventLoop().inEventLoop()) applyPause();
        else if (channel.isOpen()) channel.eventLoop().execute(this::applyPause);
    }

    /// At the end of the input Netty takes the socket out of epoll, and cannot put it back.
    private synchronized void applyPause() {
        if (!isComplete) channel.config().setAutoRead(!isPaused);
    }
}
