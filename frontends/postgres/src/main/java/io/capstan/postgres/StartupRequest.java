package io.capstan.postgres;

import java.util.Map;

/// What a client wants from a new connection: a session, or the end of another session's statement.
sealed interface StartupRequest {
    /// Opens a session.
    record Connect(String user, String database, Map<String, String> settings)
            implements StartupRequest {}

    /// Cancels what the session with this key is running.
    record Cancel(BackendKey key) implements StartupRequest {}
}
