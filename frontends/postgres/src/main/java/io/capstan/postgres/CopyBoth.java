package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.error.SqlState;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Carries the messages of a replication stream in both directions, each as one CopyData. Only in
/// the pool.
final class CopyBoth implements ReplicationChannel {
    private final ClientConnection connection;
    private final MessageReader in;
    private final MessageWriter out;
    private boolean isEndedByClient;

    CopyBoth(ClientConnection connection, MessageReader in, MessageWriter out) {
        this.connection = connection;
        this.in = in;
        this.out = out;
    }

    @Override
    public void begin(long timeoutMillis) {
        out.encoding().requireUtf8("logical replication");
        isEndedByClient = false;
        connection.setStreamTimeout(OptionalLong.of(timeoutMillis));
        in.finishMessage();
        out.copyBothResponse();
    }

    @Override
    public void send(Bytes message) {
        out.copyData(message);
    }

    @Override
    public void flush() {
        out.flush();
    }

    @Override
    public @Nullable Bytes poll() {
        MessageType type = isEndedByClient ? null : in.header();
        if (type == null) return null;
        if (type == MessageType.TERMINATE) throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
        if ((type != MessageType.COPY_DATA && type != MessageType.COPY_DONE)
                || in.unreadBodyBytes() > MessageReader.SMALL_BYTES)
            throw new FatalError(
                    SqlState.PROTOCOL_VIOLATION,
                    "unexpected message " + type + " during replication");
        if (!in.collectBody(false)) return null;
        Bytes body = in.body().rest();
        in.finishMessage();
        isEndedByClient = type == MessageType.COPY_DONE;
        return isEndedByClient ? null : body;
    }

    @Override
    public boolean isEndedByClient() {
        return isEndedByClient;
    }

    /// Clients expect this CommandComplete, and then that of the command.
    @Override
    public void end() {
        out.copyDone();
        out.commandComplete("COPY 0");
    }

    @Override
    public void close() {
        connection.setStreamTimeout(OptionalLong.empty());
    }
}
