package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.notification.Notification;
import org.jspecify.annotations.Nullable;

/// LISTEN, UNLISTEN, NOTIFY, and their functions.
record NotificationCommands(SessionContext context) {
    private static final int MAX_CHANNEL_BYTES = 63;
    private static final int MAX_PAYLOAD_BYTES = 7_999;

    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .acceptingNulls()
                .scalar("pg_notify(text, text) void", NotificationCommands::notifyByCall);
        registry.volatileResult()
                .scalar("pg_notification_queue_usage() float8", call -> of(call).queueUsage());
        registry.stable()
                .setReturning(
                        "pg_listening_channels() text", call -> of(call).channels().iterator());
    }

    private static SessionNotifications of(Arguments call) {
        return SessionFunctions.context(call).state().notifications();
    }

    private static String notifyByCall(Arguments call) {
        new NotificationCommands(SessionFunctions.context(call))
                .send(call.isNull(0) ? "" : call.text(0), call.isNull(1) ? "" : call.text(1));
        return "";
    }

    void send(String channel, String payload) {
        if (channel.isEmpty()) throw invalid("channel name cannot be empty");
        if (Bytes.utf8(channel).length() > MAX_CHANNEL_BYTES)
            throw invalid("channel name too long");
        if (payload.length() > MAX_PAYLOAD_BYTES
                || Bytes.utf8(payload).length() > MAX_PAYLOAD_BYTES)
            throw invalid("payload string too long");
        pending().add(new Notification(context.activity().processId(), channel, payload));
    }

    void listen(String channel) {
        pending().change(true, channel);
    }

    /// Null stands for all channels.
    void unlisten(@Nullable String channel) {
        pending().change(false, channel);
    }

    private PendingNotifications pending() {
        return context.state().notifications().pending();
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
