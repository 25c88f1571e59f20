package io.capstan.postgres;

import io.capstan.core.trace.TraceContext;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.Priority;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// Takes the messages of an open session one after another, and recovers from their errors.
///
/// Each message is first tried on the event loop. If it needs a thread or fails, the pool takes it
/// and those that have arrived behind it, up to the next ReadyForQuery. No thread waits for the
/// next message, except in `COPY`.
final class MessageLoop {
    /// After so many messages of a pipeline, the loop's other work has its turn.
    private static final int MAX_MESSAGES_IN_A_ROW = 12;

    private final ClientConnection connection;
    private final MessageReader in;
    private final MessageWriter out;
    private final Frontend frontend;
    private final SqlSession session;
    private final Portals portals = new Portals();
    private final MessageHandler handler;
    private final InputDeadline deadline;
    private final NotificationSender notifications;
    private @Nullable MessageType current;
    private @Nullable SqlException failure;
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
        handler = new MessageHandler(connection, in, out, session, portals);
        deadline = new InputDeadline(connection, session);
        notifications = new NotificationSender(connection, session, out);
    }

    /// Handles messages on the loop until one needs the pool. Null if the session waits for its
    /// client or for the engine.
    @Nullable PoolStep advance() {
        for (int handled = 0; ; handled++) {
            MessageType type = currentOrNext();
            if (type == null) return null;
            if (handled == MAX_MESSAGES_IN_A_ROW) {
                connection.wake();
                return null;
            }
            var progress = failure == null ? tryHandle(type, true) : null;
            if (progress == null) return new PoolStep(Priority.URGENT, this::runCycle);
            switch (progress) {
                case DONE -> finish(type);
                case WAITING -> {
                    return null;
                }
                case NEEDS_THREAD -> {
                    return new PoolStep(() -> handler.priority(type, false), true, this::runCycle);
                }
                case NEEDS_THREAD_TO_FINISH -> {
                    return new PoolStep(() -> priorityToFinish(type), false, this::runCycle);
                }
            }
        }
    }

    private @Nullable MessageType currentOrNext() {
        if (current != null) return current;
        if (connection.endReason() == ConnectionEnded.Reason.CLOSED)
            throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
        if (!connection.isWritable()) return null;
        current = next();
        if (current != null) {
            deadline.stop();
            notifications.stop();
            return current;
        }
        if (in.awaitsCredit()) deadline.wakeSoon();
        else deadline.awaitInput(in.isBetweenMessages(), in.unreadBodyBytes());
        notifications.sendIfIdle();
        return null;
    }

    private Priority priorityToFinish(MessageType type) {
        boolean onlyFails = connection.isCancelled() || connection.endReason() != null;
        return onlyFails ? Priority.URGENT : handler.priority(type, true);
    }

    private void runCycle() {
        for (MessageType type = current; type != null; type = current) {
            if (failure == null) {
                var _ = tryHandle(type, false);
            }
            if (failure != null) fail(failure);
            finish(type);
            if (!type.endsCycle()) current = next();
        }
    }

    /// Null until the next message that counts is complete.
    private @Nullable MessageType next() {
        while (true) {
            if (in.isBetweenMessages()) connection.clearCancellation();
            MessageType type = in.header();
            if (type == null) return null;
            if (type == MessageType.TERMINATE)
                throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
            if (!skipUntilSync || type == MessageType.SYNC)
                return !type.needsBody() || in.collectBody(true) ? type : null;
            in.finishMessage();
            deadline.restart();
        }
    }

    /// Null if the message has failed. Whatever goes wrong in a statement concerns its client
    /// alone.
    private MessageHandler.@Nullable Progress tryHandle(MessageType type, boolean onLoop) {
        try {
            return onLoop ? handler.handleOnLoop(type) : handler.handleInPool(type);
        } catch (ConnectionEnded | FatalError end) {
            throw end;
        } catch (SqlException error) {
            if (error.state() == SqlState.ADMIN_SHUTDOWN)
                throw new ConnectionEnded(ConnectionEnded.Reason.TERMINATED);
            boolean isPreempted =
                    error.state() == SqlState.QUERY_CANCELED && frontend.isPreempted();
            failure = isPreempted ? PoolTurns.exhausted("canceling statement") : error;
        } catch (StackOverflowError _) {
            failure =
                    new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
        } catch (OutOfMemoryError _) {
            failure = new SqlException(SqlState.OUT_OF_MEMORY, "out of memory");
        } catch (RuntimeException | AssertionError defect) {
            connection.reportDefect(defect);
            failure =
                    new SqlException(SqlState.INTERNAL_ERROR, "internal error")
                            .withHint(
                                    "This is a defect in Capstan. The node's log has the"
                                            + " details.");
        }
        return null;
    }

    void limitWaitForThread() {
        deadline.limitWaitForThread();
    }

    /// Fails the message that has waited for a thread.
    void cancelBeforeStart() {
        String cause = connection.isCancelled() ? "user request" : "statement timeout";
        failure =
                new SqlException(SqlState.QUERY_CANCELED, "canceling statement due to " + cause)
                        .withDetail("It was waiting for one of the threads of sql.max_threads.");
    }

    private void fail(SqlException error) {
        failure = null;
        handler.abandon();
        session.fail();
        connection.clearCancellation();
        skipUntilSync = true;
        out.errorResponse("ERROR", error);
        // The Flush that the client may be waiting on will be skipped.
        out.flushSoon();
    }

    private void finish(MessageType type) {
        current = null;
        in.finishMessage();
        if (type.endsCycle()) endCycle();
    }

    void endCycle() {
        skipUntilSync = false;
        TransactionStatus status = session.transactionStatus();
        if (status == TransactionStatus.IDLE) portals.closeAll();
        connection.setTrace(TraceContext.NONE);
        notifications.beforeReadyForQuery(status);
        frontend.reportParameters();
        out.readyForQuery(status);
        out.flushSoon();
    }

    /// Rolls back what is open. Only in the pool.
    void close() {
        try {
            handler.abandon();
            portals.closeAll();
        } finally {
            session.close();
        }
    }
}
