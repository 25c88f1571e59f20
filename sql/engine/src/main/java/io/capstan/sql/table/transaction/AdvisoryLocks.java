package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Durations;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The advisory locks of one session.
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

    /// When a lock is released.
    public enum Scope {
        SESSION,
        TRANSACTION
    }

    /// How often a session has taken a lock in one mode.
    private static final class Count {
        long inSession;
        boolean inTransaction;

        boolean isUsed() {
            return inSession > 0 || inTransaction;
        }
    }

    private static final class HeldLock {
        final Count shared = new Count();
        final Count exclusive = new Count();
        KvTransaction holder;
        LockMode mode;
        boolean confirmedInStatement = true;

        /// The session has been told. Its next request takes the lock anew.
        boolean lost;

        HeldLock(KvTransaction holder, LockMode mode) {
            this.holder = holder;
            this.mode = mode;
        }

        Count count(LockMode of) {
            return of == LockMode.SHARED ? shared : exclusive;
        }

        List<Count> counts() {
            return List.of(shared, exclusive);
        }

        boolean isInSession() {
            return shared.inSession > 0 || exclusive.inSession > 0;
        }
    }

    private final Database database;
    private final Bytes token;
    private final AdvisoryOwners owners;

    private final Map<Bytes, HeldLock> held = new LinkedHashMap<>();

    private final UndoLog undo;

    /// `token` tells this session from all others.
    public AdvisoryLocks(Database database, long token, UndoLog undo) {
        this.undo = undo;
        this.database = database;
        this.token = Bytes.ofLong(token);
        owners = new AdvisoryOwners(database.keyspace(), this.token);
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
        KvTransaction restored = newHolder(name, lock.mode, false);
        try {
            lock.lost =
                    database.computeSeparately(separate -> !owners.has(name, lock.mode, separate));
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

    public static SqlException loss() {
        return new SqlException(
                        SqlState.SERIALIZATION_FAILURE,
                        "another session has taken an advisory lock that this session held")
                .withDetail(
                        "A lock becomes free when a leader fails, and when this node does not renew its lease for "
                                + Durations.format(TransactionLimits.LOCK_LEASE)
                                + ".")
                .withHint("Unlock, lock again, and repeat the work.");
    }

    /// Returns false if another session is in the way and `waits` is false.
    public boolean lock(Bytes name, LockMode mode, Scope scope, boolean waits) {
        // An older node would not remove the owner row of a shared holder that has lost its lock.
        if (mode == LockMode.SHARED)
            database.store().require(Feature.SQL_OBJECTS, "a shared advisory lock");
        HeldLock lock = held.get(name);

        if (lock == null || lock.lost) lock = acquire(name, mode, waits);
        else if (mode == LockMode.EXCLUSIVE && !strengthen(name, lock, waits)) return false;

        if (lock == null) return false;
        Invariant.check(
                mode == LockMode.SHARED || lock.mode == LockMode.EXCLUSIVE,
                "an exclusive advisory lock is only shared");
        Count count = lock.count(mode);
        if (scope == Scope.SESSION) {
            count.inSession++;
            undo.addSessionEffect(() -> lower(name, () -> count.inSession--));
        } else if (!count.inTransaction) {
            count.inTransaction = true;
            Runnable release = () -> lower(name, () -> count.inTransaction = false);
            // A repeated statement may try other locks, and would not tell its client of this one.
            if (waits) undo.addLock(release);
            else undo.addChange(release);
        }
        database.noteLock();
        return true;
    }

    private void lower(Bytes name, Runnable counting) {
        counting.run();
        releaseUnused(name);
    }

    private @Nullable HeldLock acquire(Bytes name, LockMode mode, boolean waits) {
        if (held.size() == MAX_LOCKS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can hold at most %s advisory locks",
                    MAX_LOCKS);
        HeldLock lost = held.get(name);
        if (lost != null) lost.holder.rollback();
        KvTransaction holder = newHolder(name, mode, waits);
        if (holder == null) return null;
        try {
            database.runSeparately(separate -> owners.claim(name, mode, separate));
        } catch (RuntimeException failure) {
            holder.rollback();
            throw failure;
        }
        var lock = new HeldLock(holder, mode);
        held.put(name, lock);
        return lock;
    }

    private boolean strengthen(Bytes name, HeldLock lock, boolean waits) {
        if (lock.mode == LockMode.EXCLUSIVE) return true;
        if (!take(lock.holder, name, LockMode.EXCLUSIVE, waits)) return false;
        database.runSeparately(separate -> owners.strengthen(name, separate));
        lock.mode = LockMode.EXCLUSIVE;
        return true;
    }

    /// A transaction that has the lock; null if another is in the way and `waits` is false.
    private @Nullable KvTransaction newHolder(Bytes name, LockMode mode, boolean waits) {
        KvTransaction holder =
                database.beginOnStoredKeys(
                        Isolation.READ_COMMITTED, false, null, database.waitLimit());
        holder.locks().onlyHold();
        boolean hasLock = false;
        try {
            hasLock = take(holder, name, mode, waits);
            return hasLock ? holder : null;
        } finally {
            if (!hasLock) holder.rollback();
        }
    }

    private boolean take(KvTransaction holder, Bytes name, LockMode mode, boolean waits) {
        try {
            Bytes key = StorageKeys.advisoryLock(name);
            if (waits) holder.lock(database.keyspace(), key, mode);
            else holder.lockNoWait(database.keyspace(), key, mode);
            return true;
        } catch (KvException refusal) {
            if (!waits && refusal.kind() == KvException.Kind.LOCK_NOT_AVAILABLE) return false;
            throw refusal;
        }
    }

    public void beginStatement() {

        for (HeldLock lock : held.values()) lock.confirmedInStatement = false;
    }

    /// Before an unlock: gives the lock up if another session has taken it, and returns whether it
    /// did.
    public boolean giveUpIfLost(Bytes name) {
        HeldLock lock = held.get(name);
        if (lock == null || !lock.isInSession()) return false;
        // An unlock must also work while the store cannot answer.
        database.trySeparately(1, separate -> lock.lost |= !owners.has(name, lock.mode, separate));
        if (!lock.lost) return false;
        for (Count count : lock.counts()) count.inSession = 0;
        releaseUnused(name);
        return true;
    }

    /// The same for all locks.
    public boolean giveUpAllLost() {
        boolean any = false;
        for (Bytes name : List.copyOf(held.keySet())) any |= giveUpIfLost(name);
        return any;
    }

    /// Undoes one lock of the session's scope, and returns whether there was one.
    public boolean unlock(Bytes name, LockMode mode) {
        HeldLock lock = held.get(name);
        if (lock == null || lock.count(mode).inSession == 0) return false;
        lock.count(mode).inSession--;
        releaseUnused(name);
        return true;
    }

    public void unlockAll(Scope scope) {
        if (held.isEmpty()) return;
        for (HeldLock lock : held.values()) {
            for (Count count : lock.counts()) {
                if (scope == Scope.SESSION) count.inSession = 0;
                else count.inTransaction = false;
            }
        }
        List.copyOf(held.keySet()).forEach(this::releaseUnused);
    }

    /// Makes the commit of a transaction that writes depend on every lock still being this
    /// session's. A block that does not write is checked too, because the locks may have guarded
    /// other work.
    public void verifyFor(@Nullable SqlTransaction transaction, boolean inBlock) {
        if (held.isEmpty()) return;
        List<Bytes> keys = new ArrayList<>();
        held.forEach((name, lock) -> keys.add(owners.row(name, lock.mode)));
        List<@Nullable Bytes> tokens;
        if (transaction != null && transaction.writesOrLocks())
            tokens = transaction.store().lockAll(database.keyspace(), keys, LockMode.SHARED);
        else if (inBlock)
            tokens =
                    database.computeSeparately(
                            separate -> separate.getAll(database.keyspace(), keys));
        else return;
        if (Collections.frequency(tokens, token) < keys.size()) throw loss();
    }

    /// If a change of the rows fails, the next exclusive holder removes what stays.
    private void releaseUnused(Bytes name) {
        HeldLock lock = held.get(name);
        if (lock == null || lock.exclusive.isUsed()) return;
        if (lock.shared.isUsed()) {
            weaken(name, lock);
            return;
        }
        held.remove(name);
        database.trySeparately(1, separate -> owners.remove(name, lock.mode, separate));
        lock.holder.rollback();
    }

    private void weaken(Bytes name, HeldLock lock) {
        if (lock.mode == LockMode.SHARED
                || !database.trySeparately(1, separate -> owners.weaken(name, separate))) return;
        lock.mode = LockMode.SHARED;
        try {
            lock.holder
                    .locks()
                    .weaken(database.keyspace(), List.of(StorageKeys.advisoryLock(name)));
        } catch (KvException _) {
            // The holder has ended, and the next use of the lock notices that.
        }
    }
}
