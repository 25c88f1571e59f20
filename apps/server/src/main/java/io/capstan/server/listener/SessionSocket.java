package io.capstan.server.listener;

import io.capstan.core.trace.TraceContext;

/// The connection behind a session.
public interface SessionSocket {
    /// The trace to which the session's requests now belong. Only for the session's thread.
    TraceContext trace();

    /// 0 if it is not known.
    default int clientPort() {
        return 0;
    }

    /// Ends the session's wait for its client. A session that never waits needs nothing.
    default void terminate() {}
}
