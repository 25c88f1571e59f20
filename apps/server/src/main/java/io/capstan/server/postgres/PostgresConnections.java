package io.capstan.server.postgres;

import io.capstan.gateway.postgres.BackendKey;
import io.capstan.gateway.postgres.PostgresSession;
import io.capstan.gateway.session.ConnectionEnded;
import io.capstan.server.port.network.RefusalListener;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlEngine;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/// The open connections of the SQL port, one thread each, and the limits that they share.
///
/// The threads are not virtual, because those are not preempted: as many busy statements as there
/// are cores would stall all other sessions, and the requests to cancel them.
final class PostgresConnections {
    /// Sockets allowed beyond `maxConnections`, so that cancel requests and refusals get through to
    /// a full node. One more closes the oldest socket that has no session.
    static final int SPARE_SOCKETS = 128;

    /// Memory for large messages that are being read or carried out; beyond it, 53200.
    private static final int CREDIT_BYTES = 128 << 20;

    /// When the node stops, running statements have this long to finish, and as long to roll back.
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final long POLL_NANOS = 5_000_000;

    private final PostgresSettings settings;
    private final SessionFactory factory;
    private final RefusalListener refusals;
    private final Optional<NodeSecurity> security;
    private final Map<BackendKey, SocketConnection> sockets = new ConcurrentHashMap<>();
    private final Set<SocketConnection> withSession = ConcurrentHashMap.newKeySet();
    private final Semaphore freeSessions;
    private final Semaphore creditBytes = new Semaphore(CREDIT_BYTES);
    private final SecureRandom secrets = new SecureRandom();

    PostgresConnections(
            PostgresSettings settings,
            SessionFactory factory,
            RefusalListener refusals,
            Optional<NodeSecurity> security) {
        this.security = security;
        this.settings = settings;
        this.factory = factory;
        this.refusals = refusals;
        freeSessions = new Semaphore(settings.maxConnections());
    }

    int count() {
        return sockets.size();
    }

    /// Starts to serve a new connection. Only for the port's thread.
    void add(SocketChannel channel) throws IOException {
        if (count() >= settings.maxConnections() + SPARE_SOCKETS) closeOldestWithoutSession();
        SocketConnection socket = new SocketConnection(channel, creditBytes, security);
        BackendKey key = new BackendKey(factory.newProcessId(), secrets.nextInt());
        sockets.put(key, socket);
        try {
            Thread.ofPlatform()
                    .daemon()
                    .name("capstan-sql-" + key.processId())
                    .start(() -> serve(key, socket));
        } catch (OutOfMemoryError _) {
            sockets.remove(key);
            close(socket, RefusalReason.CROWDED, "the system allows no further thread");
        }
    }

    private void serve(BackendKey key, SocketConnection socket) {
        try {
            SqlEngine engine = (request, client) -> admit(socket, request, client);
            Optional<SqlException> error =
                    new PostgresSession(socket, engine, key, this::cancel).run();
            if (error.isEmpty()) return;
            refusalReason(error.get().state())
                    .ifPresent(
                            why -> report(socket, why, String.valueOf(error.get().getMessage())));
            socket.linger();
        } catch (RuntimeException defect) {
            socket.reportDefect(defect);
        } finally {
            if (withSession.remove(socket)) freeSessions.release();
            socket.releaseAll();
            sockets.remove(key);
            socket.close();
        }
    }

    private SqlSession admit(
            SocketConnection socket, OpenSessionRequest request, SqlClient client) {

        if (!freeSessions.tryAcquire())
            throw new SqlException(
                            SqlState.TOO_MANY_CONNECTIONS,
                            "too many clients: this node accepts " + settings.maxConnections())
                    .withHint("Use another node or a smaller pool, or raise sql.max_connections.");
        withSession.add(socket);
        String address = ((InetSocketAddress) socket.peer()).getAddress().getHostAddress();
        return factory.open(request, new Caller(request.user(), "sql", address), client, socket);
    }

    private void cancel(BackendKey key) {
        SocketConnection target = sockets.get(key);
        if (target != null) target.cancel();
    }

    private static Optional<RefusalReason> refusalReason(SqlState state) {
        return switch (state) {
            case TOO_MANY_CONNECTIONS -> Optional.of(RefusalReason.CROWDED);
            case PROTOCOL_VIOLATION -> Optional.of(RefusalReason.MALFORMED);
            case INVALID_AUTHORIZATION_SPECIFICATION, INVALID_PASSWORD ->
                    Optional.of(RefusalReason.LOGIN);
            case CONNECTION_FAILURE -> Optional.of(RefusalReason.SLOW);
            default -> Optional.empty();
        };
    }

    private void closeOldestWithoutSession() {
        sockets.values().stream()
                .filter(socket -> !withSession.contains(socket))
                .max(Comparator.comparingLong(SocketConnection::ageNanos))
                .ifPresent(oldest -> {
                    sockets.values().remove(oldest);
                    close(
                            oldest,
                            RefusalReason.CROWDED,
                            "too many connections have not started a session");
                });
    }

    /// Ends the reads and writes that have waited too long, and has busy sessions look whether
    /// their clients are still there.
    void checkDeadlines() {
        for (SocketConnection socket : sockets.values()) {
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

    private void report(SocketConnection socket, RefusalReason why, String words) {
        refusals.refused("sql", socket.peer(), why, words);
    }

    /// Ends every session after its current statement, or else after [#GRACE].
    void closeAll() {
        sockets.values().forEach(socket -> socket.endInput(ConnectionEnded.Reason.SHUTDOWN));
        awaitNone();
        sockets.values().forEach(SocketConnection::close);
        awaitNone();
    }

    private void awaitNone() {
        long until = System.nanoTime() + GRACE.toNanos();
        while (count() > 0 && System.nanoTime() < until) LockSupport.parkNanos(POLL_NANOS);
    }
}
