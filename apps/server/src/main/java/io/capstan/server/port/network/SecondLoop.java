package io.capstan.server.port.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/// The second of only two loops. It passes a part of its connections to the host's loop.
///
/// Under short transactions the sessions have about twice the work of the host. With all of them,
/// this loop would be full while the host's is idle for half of its time.
final class SecondLoop extends MultiThreadIoEventLoopGroup {
    private static final int CONNECTIONS_PER_PASSED_ONE = 4;

    private final EventLoopGroup host;
    private final AtomicLong connections = new AtomicLong();

    SecondLoop(ThreadFactory threads, IoHandlerFactory handlers, EventLoopGroup host) {
        super(1, threads, handlers);
        this.host = host;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        boolean isPassed =
                !(channel instanceof ServerChannel)
                        && connections.incrementAndGet() % CONNECTIONS_PER_PASSED_ONE == 0;
        return isPassed ? host.register(channel) : super.register(channel);
    }
}
