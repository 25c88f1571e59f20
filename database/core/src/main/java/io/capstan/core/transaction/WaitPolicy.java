package io.capstan.core.transaction;

/// What a lock request does when another transaction holds the row.
public enum WaitPolicy {
    /// Waits in the row's queue.
    WAIT,
    /// Fails with `CAP-1803`.
    NOWAIT,
    /// Leaves the row out.
    SKIP_LOCKED
}
