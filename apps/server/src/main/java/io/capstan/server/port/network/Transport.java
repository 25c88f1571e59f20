package io.capstan.server.port.network;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/// The network threads of a process. Its nodes share one thread for liveness messages, so that they
/// never wait behind data, and one for the admin ports. Everything else runs on each node's own
/// [EventLoops]. Uses epoll where available, otherwise NIO.
public final class Transport implements AutoCloseable {
    /// A shard program that overflows the stack stops its replica. The deepest one that its decoder
    /// accepts needs up to 1 MiB, which is all that a thread gets by default.
    private static final long STACK_BYTES = 8 << 20;

    private final boolean epoll = Epoll.isAvailable();
    private final IoHandlerFactory handlers =
            epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    private final EventLoopGroup liveness = group("capstan-live", 1, handlers);
    private final EventLoopGroup admin = group("capstan-admin", 1, handlers);
    private final NameLookup names = new NameLookup();
    private final Duration keepaliveTimeout;

    public Transport() {
        this(Keepalive.DEFAULT_TIMEOUT);
    }

    /// `keepaliveTimeout`: after how long all ports give up on a vanished host.
    public Transport(Duration keepaliveTimeout) {
        this.keepaliveTimeout = keepaliveTimeout;
    }

    Duration keepaliveTimeout() {
        return keepaliveTimeout;
    }

    EventLoopGroup group(String name, int threads) {
        return group(name, threads, SlowCores.of(handlers));
    }

    EventLoopGroup secondLoop(String name, EventLoopGroup host) {
        return new SecondLoop(threadsNamed(name), SlowCores.of(handlers), host);
    }

    private static EventLoopGroup group(String name, int threads, IoHandlerFactory handlers) {
        return new MultiThreadIoEventLoopGroup(threads, threadsNamed(name), handlers);
    }

    private static ThreadFactory threadsNamed(String name) {
        return new DefaultThreadFactory(name, true) {
            @Override
            protected Thread newThread(Runnable task, String threadName) {
                return new FastThreadLocalThread(threadGroup, task, threadName, STACK_BYTES);
            }
        };
    }

    /// Creates 1 to [EventLoops#MAX] event loops for the node of this name. Close them before this
    /// object.
    public EventLoops loops(String node, int number) {
        return new EventLoops(this, node, number);
    }

    EventLoopGroup liveness() {
        return liveness;
    }

    NameLookup names() {
        return names;
    }

    public EventLoopGroup admin() {
        return admin;
    }

    Class<? extends ServerChannel> serverChannelType() {
        return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    Class<? extends SocketChannel> channelType() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /// Stops the threads. Close all channels first.
    @Override
    public void close() {
        names.close();
        admin.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        liveness.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
