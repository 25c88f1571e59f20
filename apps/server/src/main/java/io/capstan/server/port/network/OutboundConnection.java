package io.capstan.server.port.network;

import io.capstan.core.Bytes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Sends the frames of one priority class to one peer over one connection. The connection is opened
/// when first needed, and reopened after it breaks, with growing pauses between attempts.
///
/// Bounded by [#MAX_FRAMES] and [#MAX_BYTES]: frames beyond either are dropped and counted. Waiting
/// frames are also dropped when a connection attempt fails: they would be stale by the next one,
/// and senders repeat what matters.
final class OutboundConnection {
    static final int MAX_FRAMES = 1024;
    static final long MAX_BYTES = 32L << 20;
    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final long LONGEST_PAUSE_MILLIS = 1_000;

    /// Where the system can, it ends a connection whose bytes stay unacknowledged for so long. The
    /// host notices that sooner, but only once the cluster version lets peers report their
    /// arrivals.
    private static final int MAX_UNACKNOWLEDGED_MILLIS = 8_000;

    /// After a connection that lasted this long, the next pause is the shortest one again.
    private static final long STABLE_NANOS = 1_000_000_000L;

    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(256 << 10, 1 << 20);

    /// Receives the frames that the peer sends back.
    interface ReturnedFrameHandler {
        void received(NettyNetwork.PausableConnection connection, SocketAddress peer, Bytes frame);
    }

    private final ReturnedFrameHandler returnedFrames;
    private final InetSocketAddress peer;
    private final EventLoop loop;
    private final Bootstrap bootstrap;
    private final ConcurrentLinkedQueue<Bytes> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger frames = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong dropped;
    private final AtomicBoolean drainRequested = new AtomicBoolean();

    private final NameLookup names;

    // Used only by the loop:
    private @Nullable Channel channel;
    private boolean connecting;
    private boolean closed;
    private int connectAttempts;
    private long connectedAtNanos;
    private long pauseMillis = FIRST_PAUSE_MILLIS;

    /// `returns`: receives the frames that the peer sends back over the connection.
    OutboundConnection(
            Transport transport,
            PortSecurity security,
            EventLoop loop,
            InetSocketAddress peer,
            AtomicLong dropped,
            ReturnedFrameHandler returns) {
        this.names = transport.names();
        this.returnedFrames = returns;
        this.peer = peer;
        this.loop = loop;
        this.dropped = dropped;
        bootstrap =
                new Bootstrap()
                        .group(loop)
                        .channel(transport.channelType())
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.SO_KEEPALIVE, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 2_000)
                        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel made) {
                                        if (made instanceof EpollSocketChannel socket)
                                            socket.config()
                                                    .setTcpUserTimeout(MAX_UNACKNOWLEDGED_MILLIS);
                                        security.connecting(made, peer);
                                        made.pipeline()
                                                .addLast(
                                                        FrameDecoder.frameSplitter(),
                                                        new ConnectionHandler(made));
                                    }
                                });
    }

    /// From any thread.
    void send(Bytes frame) {
        if (frames.get() >= MAX_FRAMES || bytes.get() + frame.length() > MAX_BYTES) {
            dropped.incrementAndGet();
            return;
        }
        frames.incrementAndGet();
        bytes.addAndGet(frame.length());
        queue.add(frame);
        if (loop.inEventLoop()) drain();
        else if (drainRequested.compareAndSet(false, true)) loop.execute(this::drain);
    }

    private void drain() {
        drainRequested.set(false);
        Channel open = channel;
        if (open == null) {
            connect();
            return;
        }
        // A connection that has just closed accepts no writes. The next one is opened only once the
        // close is reported; otherwise there would be two, and one would leak.
        boolean wrote = false;
        while (open.isWritable() && !queue.isEmpty()) {
            var _ = open.write(FrameDecoder.toBuffer(take()), open.voidPromise());
            wrote = true;
        }
        if (wrote) open.flush();
    }

    private Bytes take() {
        Bytes frame = queue.remove();
        frames.decrementAndGet();
        bytes.addAndGet(-frame.length());
        return frame;
    }

    private void connect() {
        if (connecting || closed) return;
        connecting = true;
        names.resolve(
                peer,
                places -> {
                    if (loop.inEventLoop()) connect(places);
                    else loop.execute(() -> connect(places));
                });
    }

    /// A name may stand for several places: each attempt takes the next one.
    private void connect(List<InetSocketAddress> places) {
        if (closed) return;
        if (places.isEmpty()) {
            dropAll();
            scheduleReconnect();
            return;
        }
        InetSocketAddress next = places.get(connectAttempts++ % places.size());
        bootstrap.connect(next).addListener((ChannelFuture done) -> connected(done));
    }

    /// Resets the connection; from any thread. After an orderly close the system would go on
    /// resending its bytes for minutes, and TLS would first wait to say goodbye.
    void abort() {
        loop.execute(() -> {
            if (channel == null || !channel.isOpen() || mayBeInHandshake(channel)) return;
            dropAll();
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            var _ = channel.pipeline().firstContext().close();
        });
    }

    /// On a busy machine, new handshakes would queue up behind abandoned ones until none ends in
    /// time. The peer's part ends after this side's, so only the age of the connection tells.
    private boolean mayBeInHandshake(Channel open) {
        SslHandler tls = open.pipeline().get(SslHandler.class);
        return tls != null
                && System.nanoTime() - connectedAtNanos
                        < TimeUnit.MILLISECONDS.toNanos(tls.getHandshakeTimeoutMillis());
    }

    private void connected(ChannelFuture done) {
        if (closed) {
            var _ = done.channel().close();
        } else if (done.isSuccess()) {
            connecting = false;
            connectedAtNanos = System.nanoTime();
            channel = done.channel();
            drain();
        } else {
            dropAll();
            scheduleReconnect();
        }
    }

    private void scheduleReconnect() {
        connecting = true;
        long pause = pauseMillis / 2 + ThreadLocalRandom.current().nextLong(pauseMillis / 2);
        pauseMillis = Math.min(LONGEST_PAUSE_MILLIS, pauseMillis * 2);
        var _ = loop.schedule(this::reconnect, pause, TimeUnit.MILLISECONDS);
    }

    private void reconnect() {
        connecting = false;
        if (!queue.isEmpty()) connect();
    }

    private void dropAll() {
        while (!queue.isEmpty()) {
            take();
            dropped.incrementAndGet();
        }
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            if (channel != null) {
                var _ = channel.close();
            }
        });
    }

    /// Continues writing when there is room, and reconnects after the connection closes. A peer
    /// sends frames here only while it does not know this node's address, or to refuse this node.
    private final class ConnectionHandler extends SimpleChannelInboundHandler<ByteBuf>
            implements NettyNetwork.PausableConnection {
        private final Channel made;

        ConnectionHandler(Channel made) {
            this.made = made;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            returnedFrames.received(this, peer, FrameDecoder.copyOf(frame));
        }

        @Override
        public void pauseReading() {
            made.config().setAutoRead(false);
        }

        @Override
        public void resumeReading() {
            made.config().setAutoRead(true);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (context.channel().isWritable()) drain();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            channel = null;
            if (System.nanoTime() - connectedAtNanos > STABLE_NANOS)
                pauseMillis = FIRST_PAUSE_MILLIS;
            if (!closed) scheduleReconnect();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
