package io.capstan.postgres;

import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.notification.Notification;
import org.jspecify.annotations.Nullable;

/// Sends a listener its notifications between transactions: before ReadyForQuery, and from the
/// event loop while the client is silent. A client that does not read leaves them in its session.
final class NotificationSender {
    /// After this much, other connections get their turn.
    private static final int MAX_BYTES_PER_TURN = 256 << 10;

    private final ClientConnection connection;
    private final SqlSession session;
    private final MessageWriter out;
    private boolean isIdle;

    NotificationSender(ClientConnection connection, SqlSession session, MessageWriter out) {
        this.connection = connection;
        this.session = session;
        this.out = out;
    }

    void beforeReadyForQuery(TransactionStatus status) {
        isIdle = status == TransactionStatus.IDLE;
        sendIfIdle();
    }

    /// A message has arrived, which may begin a transaction.
    void stop() {
        isIdle = false;
    }

    void sendIfIdle() {
        if (!isIdle) return;
        long bytes = 0;
        for (Notification next = next(); next != null; next = next()) {
            out.notificationResponse(next);
            out.flushSoon();
            bytes += next.sizeBytes();
            if (bytes >= MAX_BYTES_PER_TURN) {
                connection.wake();
                return;
            }
        }
    }

    private @Nullable Notification next() {
        try {
            return session.nextNotification();
        } catch (SqlException loss) {
            throw new FatalError(loss);
        }
    }
}
