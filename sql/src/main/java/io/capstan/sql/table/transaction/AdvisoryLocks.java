package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.Isolation;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.store.WaitLimit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The exclusive advisory locks of one session.
///
/// Each is a row lock of a transaction of its own, so it outlasts the session's transactions. The
/// store can lose such a lock. So a holder also writes its token into an owner row, and its commits
/// verify that row.
///
/// Invariant: once another session has taken a lock, the former holder commits no write until it
/// has given the lock up.
public final class AdvisoryLocks {
    /// With more locks, a session gets 54000.
    private static final int MAX_LOCKS = 1000;

    /// The store cannot see a cycle that runs through two transactions of one session. So a session
    /// that holds locks waits only this long for an advisory lock, and then gets 40P01.
    private static final long MAX_WAIT_WITH_LOCKS_SECONDS = 10;

    /// When a lock is released.
    public enum Scope {
        SESSION,
        TRANSACTION
    }

    private static final class HeldLock {
        final KvTransaction holder;
        long sessionCount;
        long countBeforeStatement;
        boolean inTransaction;

        HeldLock(KvTransaction holder) {
            this.holder = holder;
        }
    }

    private final Database database;
    private final Bytes token;
    private final Map<Bytes, HeldLock> held = new LinkedHashMap<>();

    /// `token` tells this session from all others.
    public AdvisoryLocks(Database database, long token) {
        this.database = database;
        this.token = Bytes.ofLong(token);
    }

    public long token() {
        return token.longAt(0);
    }

    /// Returns false if another session has the lock and `waits` is false.
    public boolean lock(Bytes name, Scope scope, boolean waits, SqlTransaction transaction) {
        if (!held.containsKey(name)
                && !acquire(name, waits, transaction.blocksOthers() || !held.isEmpty()))
            return false;
        HeldLock lock = Objects.requireNonNull(held.get(name));
        if (scope == Scope.SESSION) lock.sessionCount++;
        else lock.inTransaction = true;
        return true;
    }

    private boolean acquire(Bytes name, boolean waits, boolean holdsLocks) {
        if (held.size() == MAX_LOCKS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can hold at most %s advisory locks",
                    MAX_LOCKS);
        WaitLimit limit =
                holdsLocks
                        ? new DeadlockLimit(database, database.unixMicros())
                        : database.waitLimit();
        KvTransaction holder = database.store().begin(Isolation.READ_COMMITTED, false, null, limit);
        try {
            Bytes key = StorageKeys.advisoryLock(name);
            if (waits) holder.lock(database.keyspace(), key, LockMode.EXCLUSIVE);
            else holder.lockNoWait(database.keyspace(), key, LockMode.EXCLUSIVE);
            database.runSeparately(separate ->
                    separate.put(database.keyspace(), StorageKeys.advisoryOwner(name), token));
            held.put(name, new HeldLock(holder));
            return true;
        } catch (KvException failure) {
            if (waits || failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE) throw failure;
            return false;
        } finally {
            if (!held.containsKey(name)) holder.rollback();
        }
    }

    public void beginStatement() {
        for (HeldLock lock : held.values()) lock.countBeforeStatement = lock.sessionCount;
    }

    /// Takes back what a statement has locked, before it is repeated. It has unlocked nothing.
    public void undoStatement() {
        for (HeldLock lock : held.values()) lock.sessionCount = lock.countBeforeStatement;
        releaseUnused();
    }

    /// Undoes one lock of the session's scope, and returns whether there was one.
    public boolean unlock(Bytes name) {
        HeldLock lock = held.get(name);
        if (lock == null || lock.sessionCount == 0) return false;
        lock.sessionCount--;
        releaseUnused();
        return true;
    }

    public void unlockAll(Scope scope) {
        if (held.isEmpty()) return;
        for (HeldLock lock : held.values()) {
            if (scope == Scope.SESSION) lock.sessionCount = 0;
            else lock.inTransaction = false;
        }
        releaseUnused();
    }

    /// Makes the commit of a transaction that writes depend on every lock still being this
    /// session's.
    public void verifyFor(SqlTransaction transaction) {
        if (held.isEmpty() || !transaction.writesOrLocks()) return;
        List<Bytes> owners = held.keySet().stream().map(StorageKeys::advisoryOwner).toList();
        if (Collections.frequency(
                        transaction.store().lockAll(database.keyspace(), owners, LockMode.SHARED),
                        token)
                == owners.size()) return;
        throw new SqlException(
                        SqlState.SERIALIZATION_FAILURE,
                        "another session has taken an advisory lock that this session held")
                .withDetail("A lock becomes free when a leader changes, and after an hour.")
                .withHint("Unlock, lock again, and repeat the work.");
    }

    private void releaseUnused() {
        new LinkedHashMap<>(held)
                .forEach((name, lock) -> {
                    if (lock.sessionCount > 0 || lock.inTransaction) return;
                    held.remove(name);
                    removeOwner(StorageKeys.advisoryOwner(name));
                    lock.holder.rollback();
                });
    }

    /// If this fails, the next holder overwrites the row.
    private void removeOwner(Bytes key) {
        database.trySeparately(
                1,
                separate -> {
                    if (Objects.equals(token, separate.get(database.keyspace(), key)))
                        separate.delete(database.keyspace(), key);
                });
    }

    private record DeadlockLimit(Database database, long startMicros) implements WaitLimit {
        @Override
        public void check() {
            database.waitLimit().check();
            if (database.unixMicros() - startMicros < MAX_WAIT_WITH_LOCKS_SECONDS * 1_000_000)
                return;
            throw SqlErrors.of(
                            SqlState.DEADLOCK_DETECTED,
                            "possible deadlock: waited %s s for an advisory lock while holding"
                                    + " other locks",
                            MAX_WAIT_WITH_LOCKS_SECONDS)
                    .withHint("Take the advisory lock first.");
        }

        @Override
        public long lockTimeoutMillis() {
            return database.waitLimit().lockTimeoutMillis();
        }
    }
}
