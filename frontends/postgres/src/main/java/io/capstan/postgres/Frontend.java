package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.core.wire.TcpTimeouts;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Passes what a running statement has to say to the client, and the client's `COPY` data back.
final class Frontend implements SqlClient {
    /// A client that pauses longer in `COPY FROM STDIN` is disconnected.
    static final long COPY_TIMEOUT_MILLIS = 600_000;

    private final ClientConnection connection;
    private final MessageReader in;
    private final MessageWriter out;
    private final BooleanSupplier preemption;
    private final Optional<ReplicationChannel> replication;
    private final Map<String, String> reportedParameters = new LinkedHashMap<>();
    private final Map<String, String> changedParameters = new LinkedHashMap<>();
    private final List<Notice> loginNotices = new ArrayList<>();
    private boolean isLoggedIn;
    private boolean copyingIn;
    private ClientEncoding encoding = ClientEncoding.UTF8;

    Frontend(
            ClientConnection connection,
            MessageReader in,
            MessageWriter out,
            BooleanSupplier preemption,
            boolean replicates) {
        replication =
                replicates ? Optional.of(new CopyBoth(connection, in, out)) : Optional.empty();
        this.preemption = preemption;
        this.connection = connection;
        this.in = in;
        this.out = out;
    }

    @Override
    public void notice(Notice notice) {
        if (!isLoggedIn) {
            loginNotices.add(notice);
            return;
        }
        out.noticeResponse(notice);
        out.flush();
    }

    /// A client accepts no notice before AuthenticationOk.
    void loggedIn() {
        isLoggedIn = true;
        loginNotices.forEach(out::noticeResponse);
        loginNotices.clear();
    }

    @Override
    public void parameterChanged(String name, String value) {
        changedParameters.put(name, value);
        if (!name.equals("client_encoding")) return;
        encoding = ClientEncoding.named(value);
        in.use(encoding);
        out.use(encoding);
    }

    /// Sends the settings that now differ from what the client knows.
    void reportParameters() {
        if (changedParameters.isEmpty()) return;
        changedParameters.forEach((name, value) -> {
            if (!value.equals(reportedParameters.put(name, value)))
                out.parameterStatus(name, value);
        });
        changedParameters.clear();
    }

    @Override
    public void tcpTimeoutsChanged(TcpTimeouts timeouts) {
        connection.setTcpTimeouts(timeouts);
    }

    @Override
    public void notificationArrived() {
        connection.wake();
    }

    @Override
    public boolean isCancelled() {
        return connection.isCancelled() || isPreempted();
    }

    /// Whether the statement is cancelled because the pool needs its thread.
    boolean isPreempted() {
        return preemption.getAsBoolean();
    }

    @Override
    public Optional<ReplicationChannel> replication() {
        return replication;
    }

    @Override
    public void beginCopyIn(boolean binary, int columnCount) {
        out.copyInResponse(binary, columnCount);
        out.flush();
        copyingIn = true;
    }

    @Override
    public @Nullable Bytes readCopyData() {
        while (copyingIn) {
            Bytes piece = in.awaitBodyPiece();
            if (!piece.isEmpty()) return encoding.toUtf8(piece);
            copyingIn = awaitCopyData();
        }
        return null;
    }

    /// Reads up to the header of the next CopyData. False if the data ends instead.
    private boolean awaitCopyData() {
        MessageType type = in.awaitHeader(COPY_TIMEOUT_MILLIS);
        // Drivers send these behind every Execute, before they know that it starts a COPY.
        while (type == MessageType.FLUSH || type == MessageType.SYNC)
            type = in.awaitHeader(COPY_TIMEOUT_MILLIS);
        if (type == MessageType.COPY_DATA) return true;
        if (type == MessageType.COPY_DONE) return false;
        if (type == MessageType.COPY_FAIL)
            throw new SqlException(
                    SqlState.QUERY_CANCELED, "COPY from stdin failed: " + in.awaitBody().text());
        throw new FatalError(
                SqlState.PROTOCOL_VIOLATION,
                "unexpected message " + type + " during COPY from stdin");
    }

    @Override
    public void beginCopyOut(boolean binary, int columnCount) {
        out.copyOutResponse(binary, columnCount);
    }

    @Override
    public void writeCopyData(Bytes data) {
        out.copyData(data);
    }

    @Override
    public void endCopyOut() {
        out.copyDone();
    }
}
