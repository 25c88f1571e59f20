package io.capstan.server.port.network;

import io.capstan.kernel.port.Loops;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The event loops of one node, one thread each. The first runs the host's turns. Connections to
/// clients and peers are spread over the others. A [SecondLoop] alone serves only SQL's sessions,
/// so that frames reach the host without changing threads. With one loop, that serves them all.
public final class EventLoops implements AutoCloseable {

    public static final int MAX = 16;

    /// Every request passes the host's loop, so further loops would mostly wait for it.
    private static final int MAX_BY_DEFAULT = 8;

    private static final int MIN_TO_SHARE_TURNS = 3;

    private static final Duration REPORTED_STALL = Duration.ofSeconds(1);

    private final Transport transport;
    private final EventLoopGroup hostGroup;
    private final EventLoopGroup sessions;
    private final EventLoopGroup connections;
    private final StallWatch stalls;

    /// `number`: the number of loops, 1 to [#MAX].
    EventLoops(Transport transport, String node, int number) {
        this.transport = transport;
        hostGroup = transport.group("capstan-" + node, 1);
        String others = "capstan-net-" + node;
        sessions =
                switch (number) {
                    case 1 -> hostGroup;
                    case 2 -> transport.secondLoop(others, hostGroup);
                    default -> transport.group(others, number - 1);
                };
        connections = number < MIN_TO_SHARE_TURNS ? hostGroup : sessions;
        System.Logger log = System.getLogger("capstan." + node);
        stalls =
                new StallWatch(
                        hostGroup, REPORTED_STALL, text -> log.log(System.Logger.Level.INFO, text));
    }

    /// The loops of a node with so many cores. From four on, one is left to the store, the log and
    /// the collector.
    public static int defaultFor(int cores) {
        return Math.clamp(cores > MIN_TO_SHARE_TURNS ? cores - 1 : cores, 1, MAX_BY_DEFAULT);
    }

    /// The loop that runs the host.
    public EventLoop hostLoop() {
        return hostGroup.next();
    }

    /// A port whose connections all share the host's loop, however many loops there are.
    public ListeningSocket listeningSocketOnHostLoop(int backlog, Consumer<SocketChannel> accept) {
        return new ListeningSocket(transport, hostGroup, backlog, accept);
    }

    /// A port whose connections are spread over the [#sessionLoops].
    public ListeningSocket listeningSocketOnSessionLoops(
            int backlog, Consumer<SocketChannel> accept) {
        return new ListeningSocket(transport, sessions, backlog, accept);
    }

    List<EventLoop> sessionLoops() {
        List<EventLoop> all = new ArrayList<>();
        sessions.forEach(loop -> all.add((EventLoop) loop));
        return all;
    }

    EventLoopGroup connections() {
        return connections;
    }

    /// The loops as the host's port.
    public Loops forTurns() {
        return connections.equals(hostGroup) ? Loops.ONE : new SharedTurns(sessionLoops());
    }

    Transport transport() {
        return transport;
    }

    /// Stops the threads. Close all channels first.
    @Override
    public void close() {
        stalls.close();
        sessions.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        hostGroup.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
