package io.capstan.server.listener;

import io.capstan.gateway.session.ConnectionEnded;
import io.capstan.server.port.network.RefusalListener;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.security.NodeSecurity;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/// The open connections of a listener, one thread each, and the limits that they share.
///
/// The threads are not virtual, because those are not preempted: as many busy statements as there
/// are cores would stall all other sessions, and the requests to cancel them.
public final class OpenConnections {
    /// Sockets allowed beyond `maxSessions`, so that cancel requests and refusals get through to a
    /// full node. One more closes the oldest socket that has no session.
    public static final int SPARE_SOCKETS = 128;

    /// Memory for large messages that are being read or carried out; beyond it, they are refused.
    private static final int CREDIT_BYTES = 128 << 20;

    /// When the node stops, running statements have this long to finish, and as long to roll back.
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final long POLL_NANOS = 5_000_000;

    private final ListenerSettings settings;
    private final ClientProtocol protocol;
    private final RefusalListener refusals;
    private final Optional<NodeSecurity> security;
    private final Set<SocketConnection> sockets = ConcurrentHashMap.newKeySet();
    private final Set<SocketConnection> withSession = ConcurrentHashMap.newKeySet();
    private final Semaphore freeSessions;
    private final Semaphore creditBytes = new Semaphore(CREDIT_BYTES);

    OpenConnections(
            ListenerSettings settings,
            ClientProtocol protocol,
            RefusalListener refusals,
            Optional<NodeSecurity> security) {
        this.security = security;
        this.settings = settings;
        this.protocol = protocol;
        this.refusals = refusals;
        freeSessions = new Semaphore(settings.maxSessions());
    }

    int count() {
        return sockets.size();
    }

    /// Starts to serve a new connection. Only for the listener's thread.
    void add(SocketChannel channel) throws IOException {
        if (count() >= settings.maxSessions() + SPARE_SOCKETS) closeOldestWithoutSession();
        SocketConnection socket = new SocketConnection(channel, protocol, creditBytes, security);
        int id = protocol.newConnectionId();
        sockets.add(socket);
        try {
            Thread.ofPlatform()
                    .daemon()
                    .name("capstan-" + protocol.portName() + "-" + id)
                    .start(() -> serve(id, socket));
        } catch (OutOfMemoryError _) {
            sockets.remove(socket);
            close(socket, RefusalReason.CROWDED, "the system allows no further thread");
        }
    }

    private void serve(int id, SocketConnection socket) {
        try {
            protocol.serve(id, socket, this);
        } catch (RuntimeException defect) {
            socket.reportDefect(defect);
        } finally {
            if (withSession.remove(socket)) freeSessions.release();
            socket.releaseAll();
            sockets.remove(socket);
            socket.close();
        }
    }

    /// Counts the connection as a session until it ends. False if [#maxSessions] are open.
    public boolean admit(SocketConnection socket) {
        if (!freeSessions.tryAcquire()) return false;
        withSession.add(socket);
        return true;
    }

    public int maxSessions() {
        return settings.maxSessions();
    }

    private void closeOldestWithoutSession() {
        sockets.stream()
                .filter(socket -> !withSession.contains(socket))
                .max(Comparator.comparingLong(SocketConnection::ageNanos))
                .ifPresent(oldest -> {
                    sockets.remove(oldest);
                    close(
                            oldest,
                            RefusalReason.CROWDED,
                            "too many connections have not started a session");
                });
    }

    /// Ends the reads and writes that have waited too long, and has busy sessions look whether
    /// their clients are still there.
    void checkDeadlines() {
        for (SocketConnection socket : sockets) {
            if (socket.isReadOverdue()) socket.endInput(ConnectionEnded.Reason.TIMEOUT);
            if (socket.isWriteStalled(settings.writeTimeout()))
                close(socket, RefusalReason.DEAF, "the client does not read its answers");
            if (socket.isTerminated() && socket.isWriteStalled(GRACE)) socket.close();
            socket.requestProbeIfBusy();
        }
    }

    private void close(SocketConnection socket, RefusalReason why, String words) {
        report(socket, why, words);
        socket.close();
    }

    /// Counts and logs a refusal.
    public void report(SocketConnection socket, RefusalReason why, String words) {
        refusals.refused(protocol.portName(), socket.peer(), why, words);
    }

    /// Ends every session after its current statement, or else after [#GRACE].
    void closeAll() {
        sockets.forEach(socket -> socket.endInput(ConnectionEnded.Reason.SHUTDOWN));
        awaitNone();
        sockets.forEach(SocketConnection::close);
        awaitNone();
    }

    private void awaitNone() {
        long until = System.nanoTime() + GRACE.toNanos();
        while (count() > 0 && System.nanoTime() < until) LockSupport.parkNanos(POLL_NANOS);
    }
}
