package io.capstan.gateway.session;

import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;

/// One client's connection, as a protocol sees it. Only the session's thread calls it.
///
/// | concern | rule |
/// | --- | --- |
/// | user | A session does nothing for a client before [#authenticate] has named it. |
/// | back-pressure | Bytes move only in [#read] and [#write]. Large requests need [#reserve]. |
/// | deadline | Reads end at [#setReadDeadline]; a request ends once it [#isCancelled]. |
/// | trace | What the session asks of the cluster belongs to the last [#setTrace]. |
public interface ClientConnection {
    /// The timeout that never expires.
    long NO_DEADLINE = 0;

    /// Whether the node is secure. It then refuses logins before [#startTls].
    boolean offersTls();

    /// Runs the TLS handshake; all further bytes are encrypted. Throws [ConnectionEnded].
    void startTls();

    /// Starts the login of a client that gives this name.
    LoginStep authenticate(String claimedName);

    /// Waits for at least one byte, and returns how many were read. Throws [ConnectionEnded].
    int read(byte[] into, int offset, int length);

    /// Waits until the network has taken all bytes. Throws [ConnectionEnded].
    void write(Bytes bytes);

    /// Takes credit from the memory that all connections share. False if too little is left.
    boolean reserve(int bytes);

    /// Returns credit. What a session still holds when it ends is returned for it.
    void release(int bytes);

    /// Makes any read fail that still waits this long from now.
    void setReadDeadline(long timeoutMillis);

    /// Whether the running request should end, because its client asked for it or has left, or
    /// because the node stops.
    boolean isCancelled();

    /// Forgets a client's wish to cancel, so that it does not hit a later request.
    void clearCancellation();

    void setTrace(TraceContext trace);

    /// Logs an exception that shows a defect in Capstan.
    void reportDefect(Throwable defect);
}
