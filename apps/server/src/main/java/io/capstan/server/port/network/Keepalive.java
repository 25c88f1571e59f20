package io.capstan.server.port.network;

import io.capstan.core.wire.TcpTimeouts;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.AttributeKey;
import java.net.SocketOption;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// Closes an accepted connection whose other host has vanished.
///
/// The kernel's keepalive probes cover an idle connection, but stop while data is pending. Linux
/// offers `TCP_USER_TIMEOUT` for that case, which also ends the connection of a healthy client that
/// pauses reading. So this class asks the kernel whether the other host still answers.
///
/// Invariant: it never closes a connection whose other host acknowledges packets.
public final class Keepalive {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    private static final AttributeKey<Keepalive> OF_CHANNEL =
            AttributeKey.valueOf(Keepalive.class.getName());

    /// Probes take the second half of the timeout.
    private static final int DEFAULT_COUNT = 3;

    // Linux refuses more.
    private static final int MAX_SECONDS = 32_767;
    private static final int MAX_COUNT = 127;

    /// One packet may be lost, and the answer to the next may be under way.
    private static final int MIN_UNANSWERED = 3;

    private static final int CHECKS_PER_TIMEOUT = 10;
    private static final long MIN_CHECK_MILLIS = 250;

    private final SocketChannel channel;
    private final int defaultSeconds;

    /// An override that the loop has yet to apply. A later one replaces it, so that tasks cannot
    /// pile up.
    private final AtomicReference<@Nullable TcpTimeouts> wanted = new AtomicReference<>();

    private long timeoutMillis;
    private boolean countsFromSending;
    private long answeredNanos = System.nanoTime();
    private @Nullable Future<?> nextCheck;

    private Keepalive(SocketChannel channel, Duration timeout) {
        this.channel = channel;
        defaultSeconds = Math.toIntExact(timeout.toSeconds());
    }

    /// On the channel's loop.
    static void watch(SocketChannel channel, Duration timeout) {
        Keepalive keepalive = new Keepalive(channel, timeout);
        channel.attr(OF_CHANNEL).set(keepalive);
        var _ = channel.closeFuture().addListener(_ -> keepalive.cancelCheck());
        keepalive.use(TcpTimeouts.DEFAULT);
    }

    /// For any thread.
    public static void override(SocketChannel channel, TcpTimeouts timeouts) {
        Keepalive keepalive = channel.attr(OF_CHANNEL).get();
        if (keepalive.wanted.getAndSet(timeouts) == null && channel.isOpen())
            channel.eventLoop()
                    .execute(() ->
                            keepalive.use(
                                    Objects.requireNonNull(keepalive.wanted.getAndSet(null))));
    }

    private void use(TcpTimeouts given) {
        if (!channel.isOpen()) return;
        int defaultInterval = Math.max(1, defaultSeconds / (2 * DEFAULT_COUNT));
        int idle =
                choose(
                        given.idleSeconds(),
                        defaultSeconds - DEFAULT_COUNT * defaultInterval,
                        MAX_SECONDS);
        int interval = choose(given.intervalSeconds(), defaultInterval, MAX_SECONDS);
        int count = choose(given.count(), DEFAULT_COUNT, MAX_COUNT);
        countsFromSending = given.userTimeoutMillis() > 0;
        timeoutMillis =
                countsFromSending
                        ? given.userTimeoutMillis()
                        : (idle + (long) interval * count) * 1_000;
        int probes =
                Math.clamp(
                        Math.ceilDiv(timeoutMillis - idle * 1_000L, interval * 1_000L),
                        1,
                        MAX_COUNT);
        channel.config().setKeepAlive(true);
        set(
                () -> EpollChannelOption.TCP_KEEPINTVL,
                ExtendedSocketOptions.TCP_KEEPINTERVAL,
                interval);
        set(() -> EpollChannelOption.TCP_KEEPCNT, ExtendedSocketOptions.TCP_KEEPCOUNT, probes);
        set(() -> EpollChannelOption.TCP_KEEPIDLE, ExtendedSocketOptions.TCP_KEEPIDLE, idle);
        KernelSocket.limitRetransmissions(channel, timeoutMillis);
        answeredNanos = System.nanoTime();
        checkIn(0);
    }

    private static int choose(int given, int usual, int max) {
        return Math.clamp(given > 0 ? given : usual, 1, max);
    }

    private void set(
            Supplier<ChannelOption<Integer>> ofEpoll, SocketOption<Integer> ofJdk, int value) {
        channel.config()
                .setOption(
                        channel instanceof NioSocketChannel
                                ? NioChannelOption.of(ofJdk)
                                : ofEpoll.get(),
                        value);
    }

    private void checkIn(long millis) {
        cancelCheck();
        long delay =
                Math.max(millis, Math.max(MIN_CHECK_MILLIS, timeoutMillis / CHECKS_PER_TIMEOUT));
        nextCheck =
                channel.eventLoop()
                        .schedule(
                                () -> KernelSocket.stateOf(channel).ifPresent(this::check),
                                delay,
                                TimeUnit.MILLISECONDS);
    }

    private void cancelCheck() {
        if (nextCheck != null) nextCheck.cancel(false);
    }

    private void check(KernelSocket.State state) {
        if (state.unanswered() == 0) answeredNanos = System.nanoTime();
        long waitedMillis = state.silentMillis();
        if (countsFromSending)
            waitedMillis = Math.min(waitedMillis, (System.nanoTime() - answeredNanos) / 1_000_000);
        if (waitedMillis < timeoutMillis || state.unanswered() < MIN_UNANSWERED) {
            checkIn(countsFromSending ? 0 : timeoutMillis - waitedMillis);
            return;
        }
        // Otherwise the kernel would go on sending, and TLS would wait to say goodbye.
        channel.config().setSoLinger(0);
        var _ = channel.pipeline().firstContext().close();
    }
}
