package io.capstan.server.listener;

import io.capstan.client.Requester;
import io.capstan.core.trace.TraceContext;
import java.net.InetSocketAddress;
import java.util.Optional;

/// The connection behind a session.
public interface SessionSocket {
    /// The connection for which this thread works at the moment.
    static Optional<SessionSocket> current() {
        return Optional.ofNullable(SocketConnection.CURRENT.get());
    }

    /// The trace to which the session's requests now belong.
    TraceContext trace();

    /// Who is charged for the session's requests.
    default Requester requester() {
        return Requester.FOREGROUND;
    }

    /// Where the client has reached this node; the port is 0 if that is not known.
    default InetSocketAddress localAddress() {
        return new InetSocketAddress(0);
    }

    /// 0 if it is not known.
    default int clientPort() {
        return 0;
    }

    /// Cancels the session's request, also one that still waits for a thread. For any thread.
    default void cancel() {}

    /// Ends the session's wait for its client. For any thread. A session that never waits needs
    /// nothing.
    default void terminate() {}
}
