package io.capstan.postgres;

import java.util.Map;

/// What a client wants from a new connection: a session, or the end of another session's statement.
sealed interface StartupRequest {
    /// Opens a session. One that `replicates` also accepts the commands of logical replication.
    record Connect(String user, String database, Map<String, String> settings, boolean replicates)
            implements StartupRequest {}

    /// Cancels what the session with this key is running.
    record Cancel(BackendKey key) implements StartupRequest {}
}
