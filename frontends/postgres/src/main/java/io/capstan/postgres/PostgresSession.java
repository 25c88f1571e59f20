package io.capstan.postgres;

import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.GatewaySession;
import io.capstan.serving.session.Priority;
import io.capstan.serving.session.User;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlEngine;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves one PostgreSQL connection from its first byte to its end. However it ends, the open
/// transaction is rolled back.
///
/// Either the event loop or one thread of the pool uses the session's state, never both.
public final class PostgresSession implements GatewaySession {
    private final ClientConnection connection;
    private final SqlEngine engine;
    private final BackendKey key;
    private final Consumer<BackendKey> cancelRequests;
    private final Consumer<Optional<SqlException>> onEnd;
    private final MessageReader in;
    private final MessageWriter out;
    private final Handshake handshake;
    private final PoolTurns pool;
    private @Nullable Authentication authentication;
    private @Nullable MessageLoop messages;
    private boolean isEnding;
    private Optional<SqlException> lastWords = Optional.empty();

    /// Creates the session with this `key`. If the client has only come to cancel another session's
    /// statement, `cancelRequests` receives the key that it presents. `onEnd` receives the error
    /// that the client was sent last, or none if the client has ended the session.
    public PostgresSession(
            ClientConnection connection,
            SqlEngine engine,
            BackendKey key,
            Consumer<BackendKey> cancelRequests,
            Consumer<Optional<SqlException>> onEnd) {
        this.connection = connection;
        this.engine = engine;
        this.key = key;
        this.cancelRequests = cancelRequests;
        this.onEnd = onEnd;
        in = new MessageReader(connection);
        out = new MessageWriter(connection);
        handshake = new Handshake(connection, in, out);
        pool = new PoolTurns(connection, this::endOnFailure);
    }

    @Override
    public void advance() {
        if (pool.withdrawIfUnwanted()) endOnFailure(this::giveUpWaiting);
        if (pool.isBusy()) return;
        if (!isEnding) endOnFailure(this::proceed);
        if (!pool.isBusy() && isEnding) end();
    }

    private void proceed() {
        MessageLoop open = messages;
        PoolStep step = open == null ? startUp() : open.advance();
        out.flushIfDue();
        if (step != null) pool.run(step, open == null ? () -> {} : open::limitWaitForThread);
    }

    private @Nullable PoolStep startUp() {
        Authentication begun = authentication;
        PoolStep step = begun == null ? shakeHands() : continueLogin(begun);
        if (step == null && connection.isOverdue())
            throw new ConnectionEnded(ConnectionEnded.Reason.TIMEOUT);
        return step;
    }

    private @Nullable PoolStep shakeHands() {
        return switch (handshake.read()) {
            case null -> null;
            case StartupRequest.Cancel cancel -> {
                cancelRequests.accept(cancel.key());
                throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
            }
            case StartupRequest.Connect connect -> {
                var login = new Authentication(connect, out);
                authentication = login;
                yield new PoolStep(
                        Priority.AWAITED,
                        () -> login.start(connection).ifPresent(user -> open(connect, user)));
            }
        };
    }

    private @Nullable PoolStep continueLogin(Authentication login) {
        MessageBody response = in.saslResponse();
        if (response == null) return null;
        return new PoolStep(
                Priority.AWAITED,
                () -> login.respond(response).ifPresent(user -> open(login.request(), user)));
    }

    private void open(StartupRequest.Connect connect, User user) {
        authentication = null;
        Frontend frontend =
                new Frontend(connection, in, out, pool::isPreempted, connect.replicates());
        var request =
                new OpenSessionRequest(
                        user.name(), connect.database(), connect.settings(), key.processId());
        // libpq tries the next host of its URL only if the refusal precedes AuthenticationOk.
        SqlSession session = engine.open(request, frontend);
        messages = new MessageLoop(connection, in, out, frontend, session);
        out.authenticationOk();
        frontend.loggedIn();
        frontend.reportParameters();
        out.backendKeyData(key);
        messages.endCycle();
    }

    private void giveUpWaiting() {
        ConnectionEnded.Reason reason = connection.endReason();
        if (reason != null) throw new ConnectionEnded(reason);
        if (messages == null) throw PoolTurns.exhausted("cannot log in");
        messages.cancelBeforeStart();
    }

    private void endOnFailure(Runnable step) {
        try {
            step.run();
        } catch (SqlException refusal) {
            beginEnd(Optional.of(refusal));
        } catch (FatalError fatal) {
            beginEnd(Optional.of(fatal.error()));
        } catch (ConnectionEnded ended) {
            beginEnd(explain(ended.reason()));
        } catch (RuntimeException | Error defect) {
            connection.reportDefect(defect);
            beginEnd(Optional.empty());
        }
    }

    private void beginEnd(Optional<SqlException> error) {
        if (!isEnding) lastWords = error;
        isEnding = true;
    }

    private void end() {
        MessageLoop open = messages;
        messages = null;
        if (open != null) {
            out.flushIfDue();
            pool.run(new PoolStep(Priority.URGENT, open::close), () -> {});
            return;
        }
        lastWords.ifPresent(error -> out.errorResponse("FATAL", error));
        out.flush();
        onEnd.accept(lastWords);
        connection.close();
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
}
