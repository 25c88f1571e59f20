package io.capstan.sql.activity;

/// One session's request to stop another.
///
/// @param terminates whether the session ends, or only its running statement
/// @param sender the user who asks; only an administrator may stop the sessions of others
public record Signal(int processId, boolean terminates, String sender, boolean fromAdministrator) {
    /// What became of a signal.
    public enum Result {
        DELIVERED,
        FORBIDDEN,
        NOT_FOUND
    }
}
