package io.capstan.server.listener;

import io.capstan.serving.session.GatewaySession;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Advances one session on the loop: never from within itself, and not after it has ended.
final class SessionDriver {
    /// The requests of a pipeline and the host's turns wake each other. After so many wakes, the
    /// loop polls its sockets and timers first.
    private static final int MAX_WAKES_IN_A_ROW = 32;

    private final EventLoop loop;
    private final SocketConnection connection;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final Runnable whenWoken = this::advanceAfterWake;
    private volatile @Nullable GatewaySession session;
    private boolean isAdvancing;
    private int wakesInARow;

    SessionDriver(EventLoop loop, SocketConnection connection) {
        this.loop = loop;
        this.connection = connection;
    }

    void start(GatewaySession opened) {
        session = opened;
    }

    boolean isRunning() {
        return session != null;
    }

    /// False if it was stopped before.
    boolean stop() {
        boolean wasRunning = session != null;
        session = null;
        return wasRunning;
    }

    /// For any thread.
    void wake() {
        if (isWoken.getAndSet(true)) return;
        try {
            loop.execute(whenWoken);
        } catch (RejectedExecutionException _) {
            // The node has stopped.
        }
    }

    private void advanceAfterWake() {
        if (++wakesInARow > MAX_WAKES_IN_A_ROW) {
            wakesInARow = 0;
            var _ = loop.schedule(whenWoken, 0, TimeUnit.NANOSECONDS);
            return;
        }
        isWoken.set(false);
        advance();
    }

    void advanceAfterRead() {
        wakesInARow = 0;
        if (isAdvancing) wake();
        else advance();
    }

    private void advance() {
        GatewaySession running = session;
        if (running == null) return;
        isAdvancing = true;
        SocketConnection.CURRENT.set(connection);
        try {
            running.advance();
        } catch (RuntimeException | Error defect) {
            // The session learns that its input has ended, and can release what it holds.
            connection.reportDefect(defect);
            connection.abort();
        } finally {
            SocketConnection.CURRENT.set(null);
            isAdvancing = false;
        }
    }
}
