package io.capstan.postgres;

import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlState;

/// Limits how long an open session waits for the next message, and for the rest of one. A large
/// message gets that time for each of its parts, so that it can arrive over a slow link.
final class InputDeadline {
    private static final int PART_BYTES = 4 << 20;

    private enum Wait {
        NONE,
        FOR_NEXT_MESSAGE,
        FOR_REST
    }

    private final ClientConnection connection;
    private final SqlSession session;
    private Wait wait = Wait.NONE;
    private int partsLeft;

    /// At first the connection has the deadline of its handshake.
    private boolean isSet = true;

    InputDeadline(ClientConnection connection, SqlSession session) {
        this.connection = connection;
        this.session = session;
    }

    /// Begins a wait, or throws if the same wait has lasted too long.
    void awaitInput(boolean betweenMessages, int unreadBytes) {
        Wait wanted = betweenMessages ? Wait.FOR_NEXT_MESSAGE : Wait.FOR_REST;
        if (wait != wanted || partsLeft != unreadBytes / PART_BYTES) {
            partsLeft = unreadBytes / PART_BYTES;
            wait = wanted;
            set(
                    betweenMessages
                            ? session.idleTimeoutMillis()
                            : MessageReader.MESSAGE_TIMEOUT_MILLIS);
        } else if (connection.isOverdue()) {
            throw betweenMessages
                    ? idleTimeout()
                    : new ConnectionEnded(ConnectionEnded.Reason.TIMEOUT);
        }
    }

    /// The next wait has a limit of its own.
    void restart() {
        wait = Wait.NONE;
    }

    /// The node waits, not its client.
    void wakeSoon() {
        restart();
        set(1);
    }

    void stop() {
        restart();
        set(ClientConnection.NO_DEADLINE);
    }

    void limitWaitForThread() {
        set(session.statementTimeoutMillis());
    }

    private void set(long millis) {
        if (!isSet && millis == ClientConnection.NO_DEADLINE) return;
        isSet = millis != ClientConnection.NO_DEADLINE;
        connection.setDeadline(millis);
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
}
