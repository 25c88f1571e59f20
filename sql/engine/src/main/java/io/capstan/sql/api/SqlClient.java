package io.capstan.sql.api;

import io.capstan.core.Bytes;
import io.capstan.core.wire.TcpTimeouts;
import io.capstan.sql.error.Notice;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The client of a session, as the engine sees it.
public interface SqlClient {
    void notice(Notice notice);

    /// Reports a setting that clients follow, such as `server_version` or `TimeZone`. Reporting an
    /// unchanged value is harmless.
    void parameterChanged(String name, String value);

    /// Reports a change of the four `tcp_*` settings.
    default void tcpTimeoutsChanged(TcpTimeouts timeouts) {}

    /// Says that [SqlSession#nextNotification] may have an answer. Any thread calls it at any time,
    /// and it must not wait.
    default void notificationArrived() {}

    /// Whether the running statement should fail with 57014. Cheap enough to ask for every row.
    boolean isCancelled();

    /// Present for a replication connection.
    default Optional<ReplicationChannel> replication() {
        return Optional.empty();
    }

    /// Asks the client for the data of `COPY FROM STDIN`.
    void beginCopyIn(boolean binary, int columnCount);

    /// Waits for the next piece of that data, which may end anywhere. Null after the last piece.
    @Nullable Bytes readCopyData();

    /// Announces the data of `COPY TO STDOUT`.
    void beginCopyOut(boolean binary, int columnCount);

    /// Sends one row of that data.
    void writeCopyData(Bytes data);

    void endCopyOut();
}
