package io.capstan.sql.table.transaction;

import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;

/// How long a transaction that runs beside the session's own waits for a lock.
///
/// The store cannot see a cycle that runs through both. Say A has locked the version row of one
/// table, and fences a second table in a separate transaction. B has lost the catalog's lock with a
/// leader, and its commit holds the second row and waits for the first. Only this limit ends that.
record SeparateWait(WaitLimit session) implements WaitLimit {
    /// After this time the statement fails with 40001.
    private static final long MAX_MILLIS = 10_000;

    @Override
    public void check() {
        session.check();
    }

    @Override
    public long lockTimeoutMillis() {
        long timeoutMillis = session.lockTimeoutMillis();
        return timeoutMillis == 0 ? MAX_MILLIS : Math.min(timeoutMillis, MAX_MILLIS);
    }

    /// Whether this limit ended the transaction, and not `lock_timeout` or a request without
    /// waiting.
    boolean hasCaused(KvException failure, long elapsedMicros) {
        return failure.kind() == KvException.Kind.LOCK_NOT_AVAILABLE
                && lockTimeoutMillis() != session.lockTimeoutMillis()
                && elapsedMicros >= MAX_MILLIS * 1_000 / 2;
    }

    static KvException conflict() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "could not serialize access: another transaction may be waiting for the locks of this one");
    }
}
