package io.capstan.sql.api;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// A replication connection while both its ends send messages, after `START_REPLICATION`.
public interface ReplicationChannel {
    /// Until [#close], a client that neither takes nor sends a byte for so long is disconnected;
    /// never if it is 0.
    void begin(long timeoutMillis);

    /// It may stay in a buffer until [#flush]. Both wait for a slow client.
    void send(Bytes message);

    void flush();

    /// The client's next message; null if none has arrived. It does not wait.
    @Nullable Bytes poll();

    /// Whether [#poll] has found that the client wants to stop.
    boolean isEndedByClient();

    /// Answers a client that wants to stop.
    void end();

    /// Follows every stream, also one that has failed. The connection stays open.
    default void close() {}
}
