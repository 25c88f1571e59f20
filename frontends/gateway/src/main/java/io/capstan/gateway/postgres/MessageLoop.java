package io.capstan.gateway.postgres;

import io.capstan.core.trace.TraceContext;
import io.capstan.gateway.session.ClientConnection;
import io.capstan.gateway.session.ConnectionEnded;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Optional;

/// Handles the messages of an open session one after another, and recovers from their errors.
final class MessageLoop {
    private final ClientConnection connection;
    private final MessageReader in;
    private final MessageWriter out;
    private final Frontend frontend;
    private final SqlSession session;
    private final Portals portals = new Portals();
    private final SimpleQueries simple;
    private final ExtendedQueries extended;
    private boolean skipUntilSync;

    MessageLoop(
            ClientConnection connection,
            MessageReader in,
            MessageWriter out,
            Frontend frontend,
            SqlSession session) {
        this.connection = connection;
        this.in = in;
        this.out = out;
        this.frontend = frontend;
        this.session = session;
        simple = new SimpleQueries(connection, session, portals, out);
        extended = new ExtendedQueries(connection, session, portals, out);
    }

    /// Returns when the client sends Terminate.
    void run() {
        try {
            endCycle();
            for (MessageType type = next(); type != MessageType.TERMINATE; type = next()) {
                if (skipUntilSync && type != MessageType.SYNC) continue;
                tryHandle(type).ifPresent(this::fail);
                if (type.endsCycle()) endCycle();
            }
        } finally {
            portals.closeAll();
        }
    }

    private MessageType next() {
        boolean idle = !in.hasBufferedBytes();
        try {
            MessageType type = in.next(session.idleTimeoutMillis());
            if (idle) connection.clearCancellation();
            return type;
        } catch (ConnectionEnded ended) {
            if (ended.reason() == ConnectionEnded.Reason.TIMEOUT && in.isBetweenMessages())
                throw idleTimeout();
            throw ended;
        }
    }

    private FatalError idleTimeout() {
        return session.transactionStatus() == TransactionStatus.IDLE
                ? new FatalError(
                        SqlState.IDLE_SESSION_TIMEOUT,
                        "terminating connection due to idle-session timeout")
                : new FatalError(
                        SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                        "terminating connection due to idle-in-transaction timeout");
    }

    /// Whatever goes wrong in a statement concerns its client alone.
    private Optional<SqlException> tryHandle(MessageType type) {
        try {
            handle(type);
            return Optional.empty();
        } catch (ConnectionEnded | FatalError end) {
            throw end;
        } catch (SqlException error) {
            if (error.state() == SqlState.ADMIN_SHUTDOWN)
                throw new ConnectionEnded(ConnectionEnded.Reason.TERMINATED);
            return Optional.of(error);
        } catch (StackOverflowError _) {
            return Optional.of(
                    new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded"));
        } catch (OutOfMemoryError _) {
            return Optional.of(new SqlException(SqlState.OUT_OF_MEMORY, "out of memory"));
        } catch (RuntimeException | AssertionError defect) {
            connection.reportDefect(defect);
            return Optional.of(
                    new SqlException(SqlState.INTERNAL_ERROR, "internal error")
                            .withHint(
                                    "This is a defect in Capstan. The node's log has the"
                                            + " details."));
        }
    }

    private void handle(MessageType type) {
        switch (type) {
            case QUERY -> {
                extended.closeUnnamed();
                simple.query(in.body());
            }
            case PARSE -> extended.parse(in.body());
            case BIND -> extended.bind(in.body());
            case DESCRIBE -> extended.describe(in.body(), in.isUnnamedExecuteNext());
            case EXECUTE -> extended.execute(in.body(), in.isSyncNext());
            case CLOSE -> extended.close(in.body());
            case FLUSH -> out.flush();
            case SYNC -> session.sync();
            case FUNCTION_CALL -> throw SqlException.unsupported("the fast-path function call");
            // A client goes on sending the data of a COPY until it reads that the COPY has failed.
            case COPY_DATA, COPY_DONE, COPY_FAIL, TERMINATE -> {}
        }
    }

    private void fail(SqlException error) {
        session.fail();
        connection.clearCancellation();
        skipUntilSync = true;
        out.errorResponse("ERROR", error);
        // The Flush that the client may be waiting on will be skipped.
        out.flush();
    }

    private void endCycle() {
        skipUntilSync = false;
        TransactionStatus status = session.transactionStatus();
        if (status == TransactionStatus.IDLE) portals.closeAll();
        connection.setTrace(TraceContext.NONE);
        frontend.reportParameters();
        out.readyForQuery(status);
        out.flush();
    }
}
