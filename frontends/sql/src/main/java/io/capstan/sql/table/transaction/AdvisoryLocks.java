package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.store.WaitLimit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The exclusive advisory locks of one session.
///
/// Each is a row lock of a transaction of its own, so it outlasts the session's transactions. The
/// store can lose such a lock. So a holder also writes its token into an owner row, and verifies
/// that row when it locks again, unlocks or commits.
///
/// Invariant: once another session has taken a lock, the former holder commits no write until it
/// has given the lock up or taken it anew.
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
        KvTransaction holder;
        long sessionCount;
        long countBeforeStatement;
        boolean inTransaction;
        boolean confirmedInStatement = true;

        /// The session has been told. Its next request takes the lock anew.
        boolean lost;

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

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /// Before a lock is taken again: whether another session has taken it meanwhile, and this one
    /// has not been told yet. A lock that became free and that nobody took is restored.
    public boolean discoverLoss(Bytes name) {
        HeldLock lock = held.get(name);
        if (lock == null || lock.lost || lock.confirmedInStatement) return false;
        KvTransaction restored = newHolder(name, false, database.waitLimit());
        try {
            lock.lost = isTaken(name);
            lock.confirmedInStatement = true;
            if (restored == null || lock.lost) return lock.lost;
            lock.holder.rollback();
            lock.holder = restored;
            restored = null;
            return false;
        } finally {
            if (restored != null) restored.rollback();
        }
    }

    private boolean isTaken(Bytes name) {
        return database.computeSeparately(separate -> !owns(name, separate));
    }

    private boolean owns(Bytes name, KvTransaction reader) {
        return Objects.equals(
                token, reader.get(database.keyspace(), StorageKeys.advisoryOwner(name)));
    }

    public static SqlException loss() {
        return new SqlException(
                        SqlState.SERIALIZATION_FAILURE,
                        "another session has taken an advisory lock that this session held")
                .withDetail(
                        "A lock becomes free when a leader changes, when this node does not renew its lease for "
                                + Durations.format(TransactionLimits.LOCK_LEASE)
                                + ", and after an hour.")
                .withHint("Unlock, lock again, and repeat the work.");
    }

    /// Returns false if another session has the lock and `waits` is false.
    public boolean lock(Bytes name, Scope scope, boolean waits, SqlTransaction transaction) {
        HeldLock before = held.get(name);
        if ((before == null || before.lost)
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
        KvTransaction holder = newHolder(name, waits, limit);
        if (holder == null) return false;
        try {
            database.runSeparately(separate ->
                    separate.put(database.keyspace(), StorageKeys.advisoryOwner(name), token));
        } catch (RuntimeException failure) {
            holder.rollback();
            throw failure;
        }
        HeldLock lost = held.put(name, new HeldLock(holder));
        if (lost != null) lost.holder.rollback();
        return true;
    }

    /// A transaction that has the lock; null if another has it and `waits` is false.
    private @Nullable KvTransaction newHolder(Bytes name, boolean waits, WaitLimit limit) {
        KvTransaction holder = database.store().begin(Isolation.READ_COMMITTED, false, null, limit);
        try {
            Bytes key = StorageKeys.advisoryLock(name);
            if (waits) holder.lock(database.keyspace(), key, LockMode.EXCLUSIVE);
            else holder.lockNoWait(database.keyspace(), key, LockMode.EXCLUSIVE);
            return holder;
        } catch (RuntimeException failure) {
            holder.rollback();
            if (!waits
                    && failure instanceof KvException refusal
                    && refusal.kind() == KvException.Kind.LOCK_NOT_AVAILABLE) return null;
            throw failure;
        }
    }

    public void beginStatement() {
        for (HeldLock lock : held.values()) {
            lock.countBeforeStatement = lock.sessionCount;
            lock.confirmedInStatement = false;
        }
    }

    /// Takes back what a statement has locked, before it is repeated. It has unlocked nothing.
    public void undoStatement() {
        for (HeldLock lock : held.values()) lock.sessionCount = lock.countBeforeStatement;
        releaseUnused();
    }

    /// Before an unlock: gives the lock up if another session has taken it, and returns whether it
    /// did.
    public boolean giveUpIfLost(Bytes name) {
        HeldLock lock = held.get(name);
        if (lock == null || lock.sessionCount == 0) return false;
        // An unlock must also work while the store cannot answer.
        database.trySeparately(1, separate -> lock.lost |= !owns(name, separate));
        if (!lock.lost) return false;
        lock.sessionCount = 0;
        releaseUnused();
        return true;
    }

    /// The same for all locks.
    public boolean giveUpAllLost() {
        boolean any = false;
        for (Bytes name : List.copyOf(held.keySet())) any |= giveUpIfLost(name);
        return any;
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
    /// session's. A block that does not write is checked too, because the locks may have guarded
    /// other work.
    public void verifyFor(@Nullable SqlTransaction transaction, boolean inBlock) {
        if (held.isEmpty()) return;
        List<Bytes> keys = held.keySet().stream().map(StorageKeys::advisoryOwner).toList();
        List<@Nullable Bytes> owners;
        if (transaction != null && transaction.writesOrLocks())
            owners = transaction.store().lockAll(database.keyspace(), keys, LockMode.SHARED);
        else if (inBlock)
            owners =
                    database.computeSeparately(
                            separate -> separate.getAll(database.keyspace(), keys));
        else return;
        if (Collections.frequency(owners, token) < keys.size()) throw loss();
    }

    private void releaseUnused() {
        new LinkedHashMap<>(held)
                .forEach((name, lock) -> {
                    if (lock.sessionCount > 0 || lock.inTransaction) return;
                    held.remove(name);
                    removeOwner(name);
                    lock.holder.rollback();
                });
    }

    /// If this fails, the next holder overwrites the row.
    private void removeOwner(Bytes name) {
        database.trySeparately(
                1,
                separate -> {
                    if (owns(name, separate))
                        separate.delete(database.keyspace(), StorageKeys.advisoryOwner(name));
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
