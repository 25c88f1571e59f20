package io.capstan.server.port.network;

import io.capstan.core.Bytes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Sends single frames to addresses, each over a connection of its own that ends with the first
/// answer, or after [#TIMEOUT_MILLIS].
final class AddressProbes {
    /// The most lookups and connections in progress for one address. Beyond it frames are dropped.
    private static final int MAX_PER_ADDRESS = 4;

    /// The most addresses of one host name that get the frame; the others are ignored.
    private static final int MAX_ADDRESSES_OF_NAME = 256;

    private static final int TIMEOUT_MILLIS = 2_000;

    private final Transport transport;
    private final PortSecurity security;
    private final BiConsumer<SocketAddress, Bytes> answers;
    private final Map<InetSocketAddress, Integer> lookups = new ConcurrentHashMap<>();
    private final Map<InetSocketAddress, Integer> connections = new ConcurrentHashMap<>();

    /// `answers` is called on a network thread.
    AddressProbes(
            Transport transport, PortSecurity security, BiConsumer<SocketAddress, Bytes> answers) {
        this.transport = transport;
        this.security = security;
        this.answers = answers;
    }

    void send(InetSocketAddress address, Bytes frame) {
        if (!begin(lookups, address)) return;
        transport
                .names()
                .resolve(
                        address,
                        resolved -> {
                            end(lookups, address);
                            resolved.stream()
                                    .limit(MAX_ADDRESSES_OF_NAME)
                                    .forEach(each -> connect(each, frame));
                        });
    }

    private static boolean begin(
            Map<InetSocketAddress, Integer> inProgress, InetSocketAddress address) {
        if (inProgress.merge(address, 1, Integer::sum) <= MAX_PER_ADDRESS) return true;
        end(inProgress, address);
        return false;
    }

    private static void end(Map<InetSocketAddress, Integer> inProgress, InetSocketAddress address) {
        inProgress.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
    }

    private void connect(InetSocketAddress address, Bytes frame) {
        if (!begin(connections, address)) return;
        new Bootstrap()
                .group(transport.liveness())
                .channel(transport.channelType())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
                .handler(new AnswerHandler(address))
                .connect(address)
                .addListener((ChannelFuture connected) -> {
                    if (connected.isSuccess()) write(connected.channel(), address, frame);
                    else end(connections, address);
                });
    }

    private void write(Channel channel, InetSocketAddress address, Bytes frame) {
        channel.closeFuture().addListener(_ -> end(connections, address));
        channel.pipeline().addFirst(FrameDecoder.frameSplitter());
        security.connecting(channel, address);
        var _ = channel.writeAndFlush(FrameDecoder.toBuffer(frame));
        Runnable close =
                () -> {
                    var _ = channel.close();
                };
        var _ = channel.eventLoop().schedule(close, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private final class AnswerHandler extends SimpleChannelInboundHandler<ByteBuf> {
        private final InetSocketAddress address;

        AnswerHandler(InetSocketAddress address) {
            this.address = address;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            answers.accept(address, FrameDecoder.copyOf(frame));
            var _ = context.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
