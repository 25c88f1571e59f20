package io.capstan.server.listener;

import io.capstan.server.port.network.RefusalReason;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded.Reason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Moves the bytes of one connection between its socket and its queues, notices a client that has
/// left or does not read, and closes the socket. Only for the loop.
final class SocketChannelHandler extends ChannelInboundHandlerAdapter {
    private static final RecvByteBufAllocator READ_SIZES =
            new AdaptiveRecvByteBufAllocator(512, 512, 32 << 10);
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(16 << 10, 32 << 10);

    /// After its client has closed, a request may go on for this long: clients may send their last
    /// statement and leave. Also how often an unread socket is probed.
    private static final long PROBE_NANOS = 200_000_000;

    /// How long a client has to read its last message and close. Closing a socket with unread input
    /// resets it, and the client could lose that message.
    private static final long LINGER_NANOS = 1_000_000_000;

    private enum State {
        OPEN,
        /// The session has ended, and its last bytes are queued.
        DRAINING,
        FLUSHING,
        LINGERING
    }

    private final SocketChannel channel;
    private final SocketConnection connection;
    private final OpenConnections shared;
    private final ConnectionInput input;
    private final ConnectionOutput output;
    private final Alarm deadline = new Alarm();
    private final Alarm departure = new Alarm();
    private final Alarm nextProbe = new Alarm();
    private State state = State.OPEN;
    private boolean isWatched;
    private boolean awaitsWritability;
    private boolean isOverdue;
    private boolean isInputComplete;
    private long checkedPieces = -1;
    private long progressNanos;
    private volatile OptionalLong streamTimeoutMillis = OptionalLong.empty();

    SocketChannelHandler(
            SocketChannel channel, SocketConnection connection, OpenConnections shared) {
        this.channel = channel;
        this.connection = connection;
        this.shared = shared;
        input = new ConnectionInput(channel);
        output = new ConnectionOutput(channel, this::drained);
        channel.config()
                .setAllowHalfClosure(true)
                .setRecvByteBufAllocator(READ_SIZES)
                .setWriteBufferWaterMark(WATER_MARK);
    }

    ConnectionInput input() {
        return input;
    }

    ConnectionOutput output() {
        return output;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (streamTimeoutMillis.isPresent()) checkedPieces = -1;
            if (input.add(bytes)) watch();
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        connection.inputArrived();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean ends =
                event instanceof ChannelInputShutdownEvent
                        || event instanceof SslCloseCompletionEvent;
        if (!ends || isInputComplete) return;
        isInputComplete = true;
        input.complete();
        departure.set(PROBE_NANOS);
        watch();
        if (state == State.LINGERING) connection.abort();
        connection.wake();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) output.drain();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        input.end(Reason.CLOSED);
        output.close();
        if (state != State.OPEN) shared.remove(connection);
        connection.clientLeft();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        boolean isOfNetwork = cause instanceof IOException || cause instanceof UncheckedIOException;
        if (!isOfNetwork) connection.reportDefect(cause);
        connection.abort();
    }

    /// If not, the session is woken once it is.
    boolean isWritable() {
        boolean isWritable = output.isWritable();
        awaitsWritability |= !isWritable;
        return isWritable;
    }

    private void drained() {
        connection.outputLeft();
        if (!output.isWritable()) {
            watch();
        } else if (state == State.DRAINING && output.queuedBytes() == 0) {
            state = State.FLUSHING;
            var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> linger());
        } else if (awaitsWritability) {
            awaitsWritability = false;
            connection.wake();
        }
    }

    /// Closes the socket once the client has all that was written.
    void closeGently() {
        state = State.DRAINING;
        deadline.clear();
        shared.sessionEnded(connection);
        if (!channel.isActive()) shared.remove(connection);
        if (input.endReason() == null) input.end(Reason.CLOSED);
        watch();
        output.drain();
    }

    private void linger() {
        state = State.LINGERING;
        deadline.set(LINGER_NANOS);
        watch();
        if (isInputComplete || input.endReason() == Reason.SHUTDOWN) {
            connection.abort();
        } else {
            var _ = channel.shutdownOutput();
        }
    }

    void setDeadline(long timeoutNanos) {
        isOverdue = false;
        deadline.clear();
        if (timeoutNanos == 0) return;
        deadline.set(timeoutNanos);
        watch();
    }

    /// For any thread.
    void setStreamTimeout(OptionalLong timeoutMillis) {
        streamTimeoutMillis = timeoutMillis;
    }

    boolean isOverdue() {
        return isOverdue;
    }

    boolean isStalled() {
        return channel.isActive() && (!output.isWritable() || state == State.FLUSHING);
    }

    private void watch() {
        if (!isWatched) shared.timerOf(channel.eventLoop()).add(this);
        isWatched = true;
    }

    /// Called by the [ConnectionTimer].
    void check(long nowNanos, Duration writeTimeout) {
        isWatched = false;
        checkWrites(nowNanos, writeTimeout);
        if (departure.rings(nowNanos)) connection.clientLeft();
        if (deadline.rings(nowNanos)) {
            isOverdue = true;
            if (state == State.LINGERING) connection.abort();
            connection.wake();
        }
        long pausedNanos = input.pausedNanos(nowNanos);
        if (pausedNanos >= PROBE_NANOS) probe(nowNanos);
        boolean waits = deadline.isSet() || departure.isSet() || pausedNanos >= 0 || isStalled();
        if (waits && channel.isActive()) watch();
    }

    private void checkWrites(long nowNanos, Duration timeout) {
        long pieces = isStalled() ? output.sentPieces() : -1;
        if (pieces < 0 || pieces != checkedPieces) progressNanos = nowNanos;
        checkedPieces = pieces;
        long stalledNanos = nowNanos - progressNanos;
        long limitMillis =
                state == State.OPEN
                        ? streamTimeoutMillis.orElse(timeout.toMillis())
                        : timeout.toMillis();
        if (limitMillis != ClientConnection.NO_DEADLINE
                && stalledNanos >= TimeUnit.MILLISECONDS.toNanos(limitMillis))
            connection.refuse(RefusalReason.DEAF, "the client does not read its answers");
        else if (input.endReason() == Reason.TERMINATED
                && stalledNanos >= OpenConnections.GRACE.toNanos()) connection.abort();
    }

    /// Only a read shows that a client has closed, after all that it has sent. If that is more than
    /// can be kept, as in a `COPY` that waits for a lock, a write shows it instead: the client's
    /// machine answers it with a reset.
    private void probe(long nowNanos) {
        if (nextProbe.isSet() && !nextProbe.rings(nowNanos)) return;
        nextProbe.set(PROBE_NANOS);
        if (output.isWritable() && shared.hasSession(connection))
            output.writeBetweenMessages(shared.protocol().harmlessMessage());
    }
}
