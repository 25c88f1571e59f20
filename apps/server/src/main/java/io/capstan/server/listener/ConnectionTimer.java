package io.capstan.server.listener;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Checks, on the loop, the connections for which time matters now. So a request sets no timer of
/// its own, and an idle connection without a deadline costs nothing.
final class ConnectionTimer {
    private static final long INTERVAL_MILLIS = 100;

    /// Each client that does not read holds up to about 100 KiB of answers. With more such clients
    /// on one loop, they are disconnected after [OpenConnections#GRACE].
    private static final int MAX_STALLED = 1_000;

    private final EventLoop loop;
    private final Duration writeTimeout;
    private final WorkerPool pool;
    private List<SocketChannelHandler> watched = new ArrayList<>();
    private boolean isScheduled;
    private int stalled;

    ConnectionTimer(EventLoop loop, Duration writeTimeout, WorkerPool pool) {
        this.loop = loop;
        this.writeTimeout = writeTimeout;
        this.pool = pool;
    }

    /// Has the connection checked once.
    void add(SocketChannelHandler connection) {
        watched.add(connection);
        start();
    }

    /// The timer stops by itself once no connection needs it, and no work waits for the pool.
    void start() {
        if (isScheduled) return;
        isScheduled = true;
        var _ = loop.schedule(this::check, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        isScheduled = false;
        long now = System.nanoTime();
        Duration patience = stalled > MAX_STALLED ? OpenConnections.GRACE : writeTimeout;
        List<SocketChannelHandler> due = watched;
        watched = new ArrayList<>(due.size());
        stalled = 0;
        for (SocketChannelHandler connection : due) {
            connection.check(now, patience);
            if (connection.isStalled()) stalled++;
        }
        pool.preemptIfStarved(now);
        if (pool.waiting() > 0) start();
    }
}
