package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.syntax.TableLockMode;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The transaction of the store that holds a session's table locks. It never commits. One
/// transaction holds them all, so the store finds deadlocks among table locks.
///
/// The store has only shared (S) and exclusive (X) row locks. The eight modes are made of these, on
/// keys that have no rows:
///
/// | mode | readers' key | row lockers' key | maintenance key | writers' keys |
/// | --- | --- | --- | --- | --- |
/// | ACCESS SHARE | S | | | |
/// | ROW SHARE | | S | | |
/// | ROW EXCLUSIVE | | | | S on all |
/// | SHARE UPDATE EXCLUSIVE | | | X | |
/// | SHARE | | | S | X on one |
/// | SHARE ROW EXCLUSIVE | | | X | X on one |
/// | EXCLUSIVE | | X | X | X on one |
/// | ACCESS EXCLUSIVE | X | X | X | X on one |
///
/// ROW EXCLUSIVE and SHARE exclude each other, but neither excludes itself. A single key cannot do
/// that, so each holder of SHARE takes another of the writers' keys.
final class TableLockHolder {
    /// As many transactions can hold SHARE on one table; a further one waits.
    private static final int WRITER_KEYS = 32;

    private static final int READERS = WRITER_KEYS;
    private static final int ROW_LOCKERS = WRITER_KEYS + 1;
    private static final int MAINTENANCE = WRITER_KEYS + 2;

    private final Database database;
    private final KvTransaction transaction;
    private final int preferredKey;
    private boolean waits;
    private long timeoutMillis;

    /// Holders with different `spread` tend to wait for different writers' keys.
    TableLockHolder(Database database, long spread) {
        this.database = database;
        this.preferredKey = Math.floorMod(spread, WRITER_KEYS);
        this.transaction =
                database.store().begin(Isolation.READ_COMMITTED, false, null, new Limit());
    }

    /// Goes from the mode `held` to a stronger one, and returns false if it is not available in
    /// time. A timeout of 0 means without limit.
    boolean lock(
            int oid,
            @Nullable TableLockMode held,
            TableLockMode mode,
            boolean wait,
            long lockTimeoutMillis) {
        waits = wait;
        timeoutMillis = lockTimeoutMillis;
        return switch (mode) {
            case ACCESS_SHARE -> lock(oid, READERS, LockMode.SHARED);
            case ROW_SHARE -> lock(oid, ROW_LOCKERS, LockMode.SHARED);
            case ROW_EXCLUSIVE -> lockAllWriterKeys(oid);
            case SHARE_UPDATE_EXCLUSIVE -> lock(oid, MAINTENANCE, LockMode.EXCLUSIVE);
            case SHARE -> lock(oid, MAINTENANCE, LockMode.SHARED) && lockFreeWriterKey(oid);
            case SHARE_ROW_EXCLUSIVE, EXCLUSIVE, ACCESS_EXCLUSIVE -> lockAlone(oid, held, mode);
        };
    }

    /// For a holder of SHARE that is about to release it: whether it is the last one.
    boolean isOnlyHolder(int oid) {
        return lock(oid, TableLockMode.SHARE, TableLockMode.SHARE_ROW_EXCLUSIVE, false, 0);
    }

    void release() {
        transaction.rollback();
    }

    private boolean lockAlone(int oid, @Nullable TableLockMode held, TableLockMode mode) {
        boolean hasWriterKey = held != null && held.excludesWriters();
        return lock(oid, MAINTENANCE, LockMode.EXCLUSIVE)
                && (hasWriterKey || lock(oid, 0, LockMode.EXCLUSIVE))
                && (!mode.conflictsWith(TableLockMode.ROW_SHARE)
                        || lock(oid, ROW_LOCKERS, LockMode.EXCLUSIVE))
                && (!mode.conflictsWith(TableLockMode.ACCESS_SHARE)
                        || lock(oid, READERS, LockMode.EXCLUSIVE));
    }

    private boolean lockAllWriterKeys(int oid) {
        List<Bytes> keys =
                IntStream.range(0, WRITER_KEYS)
                        .mapToObj(number -> StorageKeys.tableLock(oid, number))
                        .toList();
        return lock(keys, LockMode.SHARED, waits);
    }

    private boolean lockFreeWriterKey(int oid) {
        for (int number = 0; number < WRITER_KEYS; number++) {
            if (lock(List.of(StorageKeys.tableLock(oid, number)), LockMode.EXCLUSIVE, false))
                return true;
        }
        return lock(oid, preferredKey, LockMode.EXCLUSIVE);
    }

    private boolean lock(int oid, int number, LockMode mode) {
        return lock(List.of(StorageKeys.tableLock(oid, number)), mode, waits);
    }

    private boolean lock(List<Bytes> keys, LockMode mode, boolean wait) {
        try {
            if (wait) transaction.lockAll(database.keyspace(), keys, mode);
            else for (Bytes key : keys) transaction.lockNoWait(database.keyspace(), key, mode);
            return true;
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE) throw failure;
            return false;
        }
    }

    private final class Limit implements WaitLimit {
        @Override
        public void check() {
            database.waitLimit().check();
        }

        @Override
        public long lockTimeoutMillis() {
            return timeoutMillis;
        }
    }
}
