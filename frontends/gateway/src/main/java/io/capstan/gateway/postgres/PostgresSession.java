package io.capstan.gateway.postgres;

import io.capstan.gateway.session.ClientConnection;
import io.capstan.gateway.session.ConnectionEnded;
import io.capstan.gateway.session.User;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlEngine;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Optional;
import java.util.function.Consumer;

/// Serves one PostgreSQL connection from its first byte to its end. However it ends, the open
/// transaction is rolled back.
public final class PostgresSession {
    private final ClientConnection connection;
    private final SqlEngine engine;
    private final BackendKey key;
    private final Consumer<BackendKey> cancelRequests;
    private final MessageReader in;
    private final MessageWriter out;

    /// Creates the session with this `key`. If the client has only come to cancel another session's
    /// statement, `cancelRequests` receives the key that it presents.
    public PostgresSession(
            ClientConnection connection,
            SqlEngine engine,
            BackendKey key,
            Consumer<BackendKey> cancelRequests) {
        this.connection = connection;
        this.engine = engine;
        this.key = key;
        this.cancelRequests = cancelRequests;
        in = new MessageReader(connection);
        out = new MessageWriter(connection);
    }

    /// Returns when the connection should be closed: with the error that the client was sent last,
    /// or empty if the client ended it.
    public Optional<SqlException> run() {
        Optional<SqlException> error = serve();
        error.ifPresent(this::sendFatal);
        return error;
    }

    private Optional<SqlException> serve() {
        try {
            switch (Handshake.read(connection, in, out)) {
                case StartupRequest.Cancel cancel -> cancelRequests.accept(cancel.key());
                case StartupRequest.Connect connect -> runSession(connect);
            }
            return Optional.empty();
        } catch (SqlException refusal) {
            return Optional.of(refusal);
        } catch (FatalError fatal) {
            return Optional.of(fatal.error());
        } catch (ConnectionEnded ended) {
            return explain(ended.reason());
        }
    }

    private void runSession(StartupRequest.Connect connect) {
        User user = Authentication.run(connection.authenticate(connect.user()), in, out);
        Frontend frontend = new Frontend(connection, in, out);
        var request =
                new OpenSessionRequest(
                        user.name(), connect.database(), connect.settings(), key.processId());
        // libpq tries the next host of its URL only if the refusal precedes AuthenticationOk.
        SqlSession session = engine.open(request, frontend);
        try {
            out.authenticationOk();
            frontend.reportParameters();
            out.backendKeyData(key);
            new MessageLoop(connection, in, out, frontend, session).run();
        } finally {
            session.close();
        }
    }

    private static Optional<SqlException> explain(ConnectionEnded.Reason reason) {
        return switch (reason) {
            case CLOSED -> Optional.empty();
            case TIMEOUT ->
                    Optional.of(
                            new SqlException(
                                    SqlState.CONNECTION_FAILURE,
                                    "terminating connection because a message did not arrive in"
                                            + " time"));
            case TERMINATED -> Optional.of(SessionActivity.termination());
            case SHUTDOWN ->
                    Optional.of(
                            new SqlException(
                                            SqlState.ADMIN_SHUTDOWN,
                                            "terminating connection because the node stops")
                                    .withHint("Connect to another node."));
        };
    }

    private void sendFatal(SqlException error) {
        try {
            out.errorResponse("FATAL", error);
            out.flush();
        } catch (ConnectionEnded _) {
            // Nobody is left to tell.
        }
    }
}
