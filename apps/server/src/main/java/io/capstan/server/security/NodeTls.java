package io.capstan.server.security;

import io.capstan.client.net.security.TlsContext;
import io.capstan.server.port.network.RefusalListener;
import io.capstan.server.port.network.RefusalReason;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/// Starts TLS on a node's connections, and logs why a handshake fails.
///
/// A node accepts another node at any address, because addresses change and all nodes have the same
/// rights.
public final class NodeTls {
    private static final int HANDSHAKE_RECORD = 22;

    private final Supplier<TlsContext> context;
    private final RefusalListener refusals;

    NodeTls(Supplier<TlsContext> context, RefusalListener refusals) {
        this.context = context;
        this.refusals = refusals;
    }

    public TlsContext context() {
        return context.get();
    }

    /// Starts TLS if the client does. Other bytes pass, so that the port can refuse them in its own
    /// protocol: it must ask [#session] before it serves anything.
    public void accept(String port, Channel channel) {
        accept(port, channel, List.of());
    }

    /// The same, with these application protocols for ALPN.
    public void accept(String port, Channel channel, List<String> protocols) {
        channel.pipeline()
                .addFirst(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext first, Object message) {
                                channel.pipeline().remove(this);
                                if (message instanceof ByteBuf bytes
                                        && bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD)
                                    start(
                                            channel,
                                            false,
                                            protocols,
                                            refusalLog(port, channel.remoteAddress()));
                                channel.pipeline().fireChannelRead(message);
                            }
                        });
    }

    /// Empty if the connection is not encrypted.
    public static Optional<SSLSession> session(Channel channel) {
        return Optional.ofNullable(channel.pipeline().get(SslHandler.class))
                .map(handler -> handler.engine().getSession());
    }

    /// Starts TLS on an accepted connection whose protocol has just agreed on it.
    public void upgrade(String port, Channel channel) {
        start(channel, false, List.of(), refusalLog(port, channel.remoteAddress()));
    }

    void connect(Channel channel, SocketAddress node) {
        start(channel, true, List.of(), refusalLog("native", node));
    }

    SSLSocket connect(Socket socket) throws IOException {
        return start(socket, refusalLog("native", socket.getRemoteSocketAddress()));
    }

    private void start(
            Channel channel,
            boolean asClient,
            List<String> protocols,
            Consumer<Throwable> failures) {
        SSLEngine engine = context().jdk().createSSLEngine();
        engine.setUseClientMode(asClient);
        var parameters = TlsContext.parameters();
        parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        engine.setSSLParameters(parameters);
        var failureHandler =
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
                        failures.accept(cause);
                        var _ = failed.close();
                    }
                };
        // The signatures of a handshake would delay the host, which may share the channel's thread.
        channel.pipeline()
                .addFirst(new SslHandler(engine, Thread::startVirtualThread), failureHandler);
    }

    private SSLSocket start(Socket socket, Consumer<Throwable> failures) throws IOException {
        var secured =
                (SSLSocket)
                        context()
                                .jdk()
                                .getSocketFactory()
                                .createSocket(
                                        socket,
                                        socket.getInetAddress().getHostAddress(),
                                        socket.getPort(),
                                        true);
        secured.setUseClientMode(true);
        secured.setSSLParameters(TlsContext.parameters());
        try {
            secured.startHandshake();
            return secured;
        } catch (SSLException e) {
            failures.accept(e);
            throw e;
        }
    }

    private Consumer<Throwable> refusalLog(String port, SocketAddress peer) {
        return failure ->
                TlsContext.explain(failure)
                        .ifPresent(why -> refusals.refused(port, peer, RefusalReason.TLS, why));
    }
}
