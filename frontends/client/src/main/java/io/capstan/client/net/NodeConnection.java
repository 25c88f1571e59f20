package io.capstan.client.net;

import io.capstan.client.net.security.ClientLogin;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.client.net.security.TlsContext;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.wire.ConnectionFrames;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.NodeIdentity;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The connection to one contact, opened when there is something to send, or to a learned address
/// ([LinkConnections]). Used only on the client's event loop.
///
/// While it is being opened, frames wait: at most [#MAX_WAITING] for at most [#CONNECT_WAIT].
/// Beyond that, and if no connection can be made, frames are dropped, and the session sends them
/// again.
final class NodeConnection implements ContactConnection {
    static final int MAX_WAITING = 256;

    /// Shorter than an attempt's timeout. So when a machine is silent, the session knows that
    /// nothing has reached it, and need not treat the attempt as unknown.
    static final Duration CONNECT_WAIT = Duration.ofMillis(400);

    /// A connection is closed if TLS handshake, check of identity and login take longer.
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

    /// For this long a failed login is not tried again, and frames get the same refusal.
    private static final Duration REFUSAL_LIFE = Duration.ofSeconds(2);

    /// A connection is closed if nothing arrives for so long after a frame was sent: a firewall may
    /// have forgotten it. Longer than a node holds a client back; the session repeats its requests.
    private static final Duration MAX_SILENCE = Duration.ofSeconds(12);

    private static final int LENGTH_BYTES = 4;

    /// Receives incoming frames, and is told when the connection ends.
    interface Listener {
        /// The connection carries requests from now on.
        default void connected(NodeId contact) {}

        void received(NodeId contact, Bytes frame);

        /// The connection has ended.
        void connectionLost(NodeId contact);

        /// No connection could be made, and none of the waiting frames has left.
        void notConnected(NodeId contact);

        /// Like [#notConnected], because TLS or the login has failed.
        void loginRefused(NodeId contact, Refusal why);
    }

    private final NodeId contact;
    private final Address address;
    private final Bootstrap bootstrap;
    private final EventLoop loop;
    private final Listener listener;
    private final ArrayDeque<Bytes> waiting = new ArrayDeque<>();
    private @Nullable Channel channel;
    private @Nullable Future<?> waitTimer;
    private @Nullable Refusal refusal;
    private boolean connecting;
    private boolean closed;

    /// `logins`: gives the login for each new connection; none in an insecure cluster. If a node is
    /// `expected`, the other side gets neither the login nor a frame before it has confirmed that.
    NodeConnection(
            NodeId contact,
            Bootstrap common,
            EventLoop loop,
            Address address,
            Listener listener,
            Supplier<Optional<ClientLogin>> logins,
            @Nullable NodeIdentity expected) {
        this.address = address;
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
                                        made.pipeline()
                                                .addLast(
                                                        new SilenceLimit(MAX_SILENCE),
                                                        frameDecoder(),
                                                        new Receiver(
                                                                expected,
                                                                logins.get().orElse(null)));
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
        if (refusal != null) {
            listener.loginRefused(contact, refusal);
            return;
        }
        Channel open = channel;
        if (open != null && open.isActive()) {
            write(open, frame);
            return;
        }
        if (waiting.size() < MAX_WAITING) waiting.addLast(frame);
        open();
        if (waiting.size() == 1)
            waitTimer =
                    loop.schedule(
                            this::dropWaiting, CONNECT_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Begins to connect, unless that is under way.
    void open() {
        if (connecting) return;
        connecting = true;
        bootstrap
                .connect()
                .addListener(done -> {
                    if (!done.isSuccess()) connectFailed();
                });
    }

    /// Drops the frames that wait for the connection. Connecting continues, for later frames.
    @Override
    public void dropWaiting() {
        clearWaiting();
        listener.notConnected(contact);
    }

    /// Whether frames wait for the connection.
    @Override
    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    private void clearWaiting() {
        if (waitTimer != null) waitTimer.cancel(false);
        waiting.clear();
    }

    private void connected(Channel open) {
        connecting = false;
        channel = open;
        if (closed) close();
        else waiting.forEach(frame -> write(open, frame));
        clearWaiting();
        if (!closed) listener.connected(contact);
    }

    private void connectFailed() {
        connecting = false;
        if (!closed) dropWaiting();
    }

    private void refused(ErrorCode code, String message) {
        var why = new Refusal(code, address + ": " + message);
        connecting = false;
        channel = null;
        clearWaiting();
        refusal = why;
        var unused =
                loop.schedule(
                        () -> {
                            refusal = null;
                        },
                        REFUSAL_LIFE.toMillis(),
                        TimeUnit.MILLISECONDS);
        if (!closed) listener.loginRefused(contact, why);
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
        /// Null once the other side has confirmed it.
        private @Nullable NodeIdentity expected;

        /// Null once the connection carries requests.
        private @Nullable ClientLogin login;

        private boolean isRefused;

        Receiver(@Nullable NodeIdentity expected, @Nullable ClientLogin login) {
            this.expected = expected;
            this.login = login;
        }

        private boolean isOpening() {
            return expected != null || login != null;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) throws SSLException {
            if (isOpening()) limitOpening(context.channel());
            if (login == null) continueOpening(context.channel());
            else startTls(context.channel(), login);
        }

        private void continueOpening(Channel open) throws SSLException {
            if (expected != null) write(open, ConnectionFrames.identityQuestion(expected));
            else if (login != null) write(open, ConnectionFrames.login(login.firstMessage()));
            else connected(open);
        }

        private void startTls(Channel open, ClientLogin started) {
            SslHandler tls = new SslHandler(started.engine());
            open.pipeline().addFirst(tls);
            tls.handshakeFuture()
                    .addListener(done -> {
                        try {
                            if (done.isSuccess()) continueOpening(open);
                        } catch (CredentialsException unusable) {
                            open.pipeline().fireExceptionCaught(unusable);
                        }
                    });
        }

        private void limitOpening(Channel open) {
            Runnable giveUp =
                    () -> {
                        if (isOpening()) {
                            var unused = open.close();
                        }
                    };
            var unused = loop.schedule(giveUp, LOGIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame)
                throws SSLException {
            byte[] bytes = new byte[frame.readableBytes()];
            frame.readBytes(bytes);
            if (!isRefused) received(context.channel(), Bytes.wrap(bytes));
        }

        private void received(Channel open, Bytes frame) throws SSLException {
            Refusal why = ConnectionFrames.refusalIn(frame).orElse(null);
            if (why != null && (isOpening() || why.code() == ErrorCode.TLS_FAILED))
                refuse(open, why.code(), why.message());
            else if (expected != null) checkIdentity(open, expected, frame);
            else if (login == null) listener.received(contact, frame);
            else
                login.reply(ConnectionFrames.loginIn(frame).orElseThrow())
                        .ifPresentOrElse(
                                reply -> write(open, ConnectionFrames.login(reply)),
                                () -> {
                                    login = null;
                                    connected(open);
                                });
        }

        private void checkIdentity(Channel open, NodeIdentity asked, Bytes answer)
                throws SSLException {
            if (!answer.equals(ConnectionFrames.identityConfirmation(asked))) {
                refuse(open, ErrorCode.NOT_OF_THIS_CLUSTER, "this is not node " + asked.node());
                return;
            }
            expected = null;
            continueOpening(open);
        }

        private void refuse(Channel open, ErrorCode code, String message) {
            isRefused = true;
            refused(code, message);
            var unused = open.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (isRefused) return;
            channel = null;
            if (isOpening()) connectFailed();
            else if (!closed) listener.connectionLost(contact);
        }

        /// A malformed frame or a broken connection: the session continues with another node.
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof CredentialsException)
                refuse(
                        context.channel(),
                        ErrorCode.LOGIN_FAILED,
                        String.valueOf(cause.getMessage()));
            else if (login != null && !isRefused)
                TlsContext.explain(cause)
                        .ifPresent(why -> refuse(context.channel(), ErrorCode.TLS_FAILED, why));
            var unused = context.close();
        }
    }
}
