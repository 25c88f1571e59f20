package io.capstan.sql.store;

/// Tells the store when to stop waiting. The answers change from statement to statement, so the
/// store asks again during every call.
public interface WaitLimit {
    /// Throws if the statement was cancelled or is past its deadline. The store calls this several
    /// times a second while it waits for anything but a commit, and lets the exception pass.
    void check();

    /// How long one call may wait for a row lock before it fails with `LOCK_NOT_AVAILABLE`; 0 means
    /// without limit.
    long lockTimeoutMillis();

    /// Long work has spent this time on one batch, and has no transaction open. Work that nobody
    /// waits for may pause here.
    default void batchEnded(long micros) {}
}
