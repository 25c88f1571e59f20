package io.capstan.serving.session;

import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.TcpTimeouts;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One client's connection, as a protocol sees it. A method is for the event loop and for the
/// session's work in the pool, unless it says otherwise. Nothing waits on the loop.
///
/// | concern | rule |
/// | --- | --- |
/// | user | A session does nothing for a client before [#authenticate] has named it. |
/// | back-pressure | Input that nobody reads stops the client. Requests begin only if [#isWritable]. |
/// | memory | Large requests need [#reserve]. |
/// | cancellation | A request ends once it [#isCancelled]. |
/// | trace | What the session asks of the cluster belongs to the last [#setTrace]. |
public interface ClientConnection {
    /// The timeout that never expires.
    long NO_DEADLINE = 0;

    /// Whether the node is secure. It then refuses logins before [#startTls].
    boolean offersTls();

    /// All bytes after those already read and written are encrypted. Only on the loop.
    void startTls();

    /// Starts the login of a client that gives this name. It and its steps are only for the pool.
    LoginStep authenticate(String claimedName);

    /// Takes the bytes that have arrived, which may be none. Throws [ConnectionEnded].
    Bytes read();

    /// Waits for at least one byte. Only in the pool. Throws [ConnectionEnded].
    Bytes awaitRead(long timeoutMillis);

    /// Sends whole messages. In the pool it waits for a slow client, and throws [ConnectionEnded].
    void write(Bytes messages);

    /// [#write] for bytes that end within a message. Nothing else is sent before its rest.
    default void writePart(Bytes part) {
        write(part);
    }

    /// [#write] for a message that other clients get too. Only on the loop.
    default void writeShared(SharedMessage message) {
        write(message.bytes());
    }

    /// False while the client lags behind its answers. Only on the loop.
    boolean isWritable();

    /// Takes credit from the memory that all connections share. False if too little is left.
    boolean reserve(int bytes);

    /// Returns credit. What a session still holds when it ends is returned for it.
    void release(int bytes);

    /// Makes the connection overdue this long from now. Only on the loop.
    void setDeadline(long timeoutMillis);

    boolean isOverdue();

    /// Changes when the connection gives up on a vanished client.
    default void setTcpTimeouts(TcpTimeouts timeouts) {}

    /// For a stream in both directions. A client that takes no bytes is disconnected only after
    /// this time, in which it must also have sent none. Empty restores the port's rule.
    default void setStreamTimeout(OptionalLong timeoutMillis) {}

    /// Asks for another call of [GatewaySession#advance], after the caller has returned.
    void wake();

    /// Whether [Priority#ORDINARY] work would now have to wait for a thread. Only on the loop.
    boolean isPoolFull();

    /// Runs `work` on a thread that may wait, and then wakes the session. Only on the loop.
    PooledWork runInPool(Priority priority, Consumer<PooledWork> work);

    /// Whether the running request should end, because its client asked for it or has left, or
    /// because the node stops.
    boolean isCancelled();

    /// Forgets a client's wish to cancel, so that it does not hit a later request.
    void clearCancellation();

    /// Why no further request may begin, or null.
    ConnectionEnded.@Nullable Reason endReason();

    void setTrace(TraceContext trace);

    /// Logs an exception that shows a defect in Capstan.
    void reportDefect(Throwable defect);

    /// Ends the session. What it has written is still sent. Only on the loop.
    void close();
}
