package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.FrameCodec;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The connection to one contact, opened when there is something to send. Used only on the client's
/// event loop.
///
/// While it is being opened, frames wait: at most [#MAX_WAITING] for at most [#CONNECT_WAIT].
/// Beyond that, and if no connection can be made, frames are dropped, and the session sends them
/// again.
final class NodeConnection implements ContactConnection {
    static final int MAX_WAITING = 256;

    /// Shorter than an attempt's timeout. So when a machine is silent, the session knows that
    /// nothing has reached it, and need not treat the attempt as unknown.
    static final Duration CONNECT_WAIT = Duration.ofMillis(400);

    private static final int LENGTH_BYTES = 4;

    /// Receives incoming frames, and is told when the connection ends.
    interface Listener {
        void received(NodeId contact, Bytes frame);

        /// The connection has ended.
        void connectionLost(NodeId contact);

        /// No connection could be made, and none of the waiting frames has left.
        void notConnected(NodeId contact);
    }

    private final NodeId contact;
    private final Bootstrap bootstrap;
    private final EventLoop loop;
    private final Listener listener;
    private final ArrayDeque<Bytes> waiting = new ArrayDeque<>();
    private @Nullable Channel channel;
    private @Nullable Future<?> waitTimer;
    private boolean connecting;
    private boolean closed;

    NodeConnection(
            NodeId contact, Bootstrap common, EventLoop loop, Address address, Listener listener) {
        this.contact = contact;
        this.loop = loop;
        this.listener = listener;
        bootstrap =
                common.clone()
                        .remoteAddress(address.host(), address.port())
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel made) {
                                        made.pipeline().addLast(frameDecoder(), new Receiver());
                                    }
                                });
    }

    private static LengthFieldBasedFrameDecoder frameDecoder() {
        return new LengthFieldBasedFrameDecoder(
                FrameCodec.MAX_FRAME_BYTES,
                FrameCodec.LENGTH_AT,
                LENGTH_BYTES,
                -(FrameCodec.LENGTH_AT + LENGTH_BYTES),
                0,
                true);
    }

    @Override
    public void send(Bytes frame) {
        if (closed) return;
        Channel open = channel;
        if (open != null && open.isActive()) {
            write(open, frame);
            return;
        }
        if (waiting.size() < MAX_WAITING) waiting.addLast(frame);
        if (!connecting) {
            connecting = true;
            bootstrap.connect().addListener((ChannelFuture done) -> connected(done));
        }
        if (waiting.size() == 1)
            waitTimer =
                    loop.schedule(
                            this::dropWaiting, CONNECT_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Drops the frames that wait for the connection. Connecting continues, for later frames.
    @Override
    public void dropWaiting() {
        if (waitTimer != null) waitTimer.cancel(false);
        waiting.clear();
        listener.notConnected(contact);
    }

    /// Whether frames wait for the connection.
    @Override
    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    private void connected(ChannelFuture done) {
        connecting = false;
        if (closed) {
            var unused = done.channel().close();
        } else if (done.isSuccess()) {
            Channel open = done.channel();
            channel = open;
            if (waitTimer != null) waitTimer.cancel(false);
            waiting.forEach(frame -> write(open, frame));
            waiting.clear();
        } else {
            dropWaiting();
        }
    }

    private static void write(Channel open, Bytes frame) {
        var unused =
                open.writeAndFlush(Unpooled.wrappedBuffer(frame.asBuffer()), open.voidPromise());
    }

    @Override
    public void close() {
        closed = true;
        if (channel != null) {
            var unused = channel.close();
        }
    }

    private final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            byte[] bytes = new byte[frame.readableBytes()];
            frame.readBytes(bytes);
            listener.received(contact, Bytes.wrap(bytes));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            channel = null;
            if (!closed) listener.connectionLost(contact);
        }

        /// A malformed frame or a broken connection: the session continues with another node.
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }
}
