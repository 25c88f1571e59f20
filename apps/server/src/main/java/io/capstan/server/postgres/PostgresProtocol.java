package io.capstan.server.postgres;

import io.capstan.core.Bytes;
import io.capstan.postgres.BackendKey;
import io.capstan.postgres.PostgresSession;
import io.capstan.server.listener.ClientProtocol;
import io.capstan.server.listener.OpenConnections;
import io.capstan.server.listener.SocketConnection;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.security.Caller;
import io.capstan.serving.session.GatewaySession;
import io.capstan.sql.api.SqlEngine;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Runs a [PostgresSession] on each connection of the SQL port, and passes cancel requests from one
/// connection to another.
///
/// The listener's limits reach clients as errors: 53300 for too many sessions, 53200 for too many
/// large messages, 57P01 when the node stops.
public final class PostgresProtocol implements ClientProtocol {
    /// A ParameterStatus that changes nothing. The protocol allows one between any two messages.
    private static final Bytes HARMLESS_MESSAGE = Bytes.utf8("S\0\0\0\031server_encoding\0UTF8\0");

    private final SessionFactory factory;
    private final Map<BackendKey, SocketConnection> sockets = new ConcurrentHashMap<>();
    private final SecureRandom secrets = new SecureRandom();

    public PostgresProtocol(SessionFactory factory) {
        this.factory = factory;
    }

    @Override
    public String portName() {
        return "sql";
    }

    @Override
    public String displayName() {
        return "SQL";
    }

    @Override
    public String tlsRemedy() {
        return "connect with sslmode=verify-full and its ca.crt as sslrootcert, or with --certs";
    }

    @Override
    public boolean allowsSessionLoops() {
        return true;
    }

    @Override
    public Bytes harmlessMessage() {
        return HARMLESS_MESSAGE;
    }

    @Override
    public GatewaySession open(SocketConnection socket, OpenConnections connections) {
        BackendKey key = new BackendKey(factory.newProcessId(), secrets.nextInt());
        sockets.put(key, socket);
        return new PostgresSession(
                socket,
                engine(socket, connections),
                key,
                this::cancel,
                error -> {
                    sockets.remove(key);
                    error.ifPresent(last -> report(last, socket, connections));
                });
    }

    private static void report(
            SqlException error, SocketConnection socket, OpenConnections connections) {
        String words = String.valueOf(error.getMessage());
        refusalReason(error.state()).ifPresent(why -> connections.report(socket, why, words));
    }

    private SqlEngine engine(SocketConnection socket, OpenConnections connections) {
        return (request, client) -> {
            Optional<String> pause = connections.pause();
            if (pause.isPresent())
                throw new SqlException(SqlState.CANNOT_CONNECT_NOW, pause.get())
                        .withHint("Connect to another node.");
            if (!connections.admit(socket)) throw tooManyClients(connections.maxSessions());
            socket.chargeTo(request.user());
            String address = socket.peer().getAddress().getHostAddress();
            Caller caller = new Caller(request.user(), portName(), address);
            return factory.open(request, caller, client, socket);
        };
    }

    private static SqlException tooManyClients(int limit) {
        return new SqlException(
                        SqlState.TOO_MANY_CONNECTIONS,
                        "too many clients: this node accepts " + limit)
                .withHint("Use another node or a smaller pool, or raise sql.max_connections.");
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

    /// Only clients that have logged in get credit here, and one value can need 256 MiB of it.
    @Override
    public int creditBytes() {
        return 1 << 30;
    }
}
