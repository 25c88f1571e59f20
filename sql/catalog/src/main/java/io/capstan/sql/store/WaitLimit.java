package io.capstan.sql.store;

import org.jspecify.annotations.Nullable;

/// Tells the store when to stop waiting. The answers change from statement to statement, so the
/// store asks again during every call.
public interface WaitLimit {
    /// Throws if the statement was cancelled or is past its deadline. The store calls this several
    /// times a second while it waits for anything but a commit, and lets the exception pass.
    void check();

    /// How long one call may wait for a row lock before it fails with `LOCK_NOT_AVAILABLE`; 0 means
    /// without limit.
    long lockTimeoutMillis();

    /// Null if the transaction is the only one of its thread.
    default @Nullable LockOwner owner() {
        return null;
    }

    /// Long work has spent this time on one batch, and has no transaction open. Work that nobody
    /// waits for may pause here.
    default void batchEnded(long micros, int rows) {}

    /// Whether the caller is on the event loop, and repeats a read, lock, commit or rollback after
    /// its [Suspension]. Before a read or lock it [undoes][KvTransaction#rollbackTo] the
    /// statement's writes; that call throws the failure of the suspended one, if there is any.
    default boolean maySuspend() {
        return false;
    }

    /// Throws [Suspension#NEEDS_THREAD] on the event loop. Call it before work that may take long.
    default void requireThread() {}

    /// Whether a schema change waits for nodes that may have writes to an available table.
    default boolean waitsForAbsentNodes() {
        return true;
    }

    /// Tells the user why the statement has not ended yet. Work in the background logs it.
    default void explainWait(String reason) {}
}
