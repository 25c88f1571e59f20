package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.store.LockOwner;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.syntax.TableLockMode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The transaction of the store that holds a session's table locks. It never commits.
///
/// The store has only shared (S) and exclusive (X) row locks. The eight modes are made of these, on
/// keys that have no rows:
///
/// | mode | readers' key | row lockers' key | maintenance key | writers' keys |
/// | --- | --- | --- | --- | --- |
/// | ACCESS SHARE | S | | | |
/// | ROW SHARE | | S | | |
/// | ROW EXCLUSIVE | | S | | S on all |
/// | SHARE UPDATE EXCLUSIVE | | S | X | |
/// | SHARE | | S | S | X on one |
/// | SHARE ROW EXCLUSIVE | | S | X | X on one |
/// | EXCLUSIVE | | X | X | X on one |
/// | ACCESS EXCLUSIVE | X | X | X | X on one |
///
/// ROW EXCLUSIVE and SHARE exclude each other, but neither excludes itself. A single key cannot do
/// that, so each holder of SHARE takes another of the writers' keys. The row lockers' key comes
/// first, so a schema change that waits holds nothing that a writer may need.
final class TableLockHolder {
    /// As many transactions can hold SHARE on one table; a further one waits.
    private static final int WRITER_KEYS = 32;

    private static final int READERS = WRITER_KEYS;
    private static final int ROW_LOCKERS = WRITER_KEYS + 1;
    private static final int MAINTENANCE = WRITER_KEYS + 2;

    /// The keys of ACCESS SHARE, ROW SHARE or ROW EXCLUSIVE.
    record UserKeys(LockPlace place, int oid, TableLockMode mode) implements KvLocks.SharedKeys {
        @Override
        public String keyspace() {
            return place.keyspace();
        }

        @Override
        public List<Bytes> keys() {
            if (mode == TableLockMode.ACCESS_SHARE) return place.keys(oid, READERS);
            boolean writes = mode == TableLockMode.ROW_EXCLUSIVE;
            return IntStream.concat(
                            IntStream.range(0, writes ? WRITER_KEYS : 0), IntStream.of(ROW_LOCKERS))
                    .boxed()
                    .flatMap(number -> place.keys(oid, number).stream())
                    .toList();
        }
    }

    private final Database database;
    private final KvTransaction transaction;
    private final int preferredKey;
    private final Map<Integer, Set<LockPlace>> placesByOid = new TreeMap<>();
    private LockPlace place;
    private boolean waits;
    private long timeoutMillis;

    /// Holders with different `spread` tend to wait for different writers' keys.
    TableLockHolder(Database database, long spread) {
        this.database = database;
        this.place = LockPlace.ofFirstShard(database.keyspace());
        this.preferredKey = Math.floorMod(spread, WRITER_KEYS);
        this.transaction =
                database.beginOnStoredKeys(Isolation.READ_COMMITTED, false, null, new Limit());
        transaction.locks().onlyHold();
    }

    /// Goes from the mode `held` to a stronger one, and returns false if it is not available in
    /// time. Even without `wait`, it outwaits the locks that nodes keep for writers that have
    /// ended.
    boolean lock(
            LockPlace where,
            int oid,
            @Nullable TableLockMode held,
            TableLockMode mode,
            boolean wait) {
        place = where;
        placesByOid.computeIfAbsent(oid, _ -> new LinkedHashSet<>()).add(where);
        long lingerMillis = mode.excludesWriters() ? transaction.locks().lingerMillis() : 0;
        waits = wait || lingerMillis > 0;
        timeoutMillis = wait ? database.waitLimit().lockTimeoutMillis() : lingerMillis;
        if (timeoutMillis > 0) timeoutMillis = Math.max(timeoutMillis, lingerMillis);
        if (mode.excludesWriters()
                && where.keyspace().equals(database.keyspace())
                && !isGranted(() -> transaction.locks().exposeShared(where.keyspace(), oid)))
            return false;
        if (!lockFirstKeys(oid, held, mode)) return false;
        return switch (mode) {
            case ACCESS_SHARE, ROW_SHARE -> true;
            case ROW_EXCLUSIVE -> lockAllWriterKeys(oid);
            case SHARE_UPDATE_EXCLUSIVE -> lock(oid, MAINTENANCE, LockMode.EXCLUSIVE);
            case SHARE -> lock(oid, MAINTENANCE, LockMode.SHARED) && lockFreeWriterKey(oid);
            case SHARE_ROW_EXCLUSIVE, EXCLUSIVE, ACCESS_EXCLUSIVE -> lockAlone(oid, held, mode);
        };
    }

    /// Never waits for a holder, and keeps only the mode `held` if it fails.
    boolean tryExclusive(int oid, TableLockMode held) {
        place = LockPlace.ofFirstShard(database.keyspace());
        waits = false;
        timeoutMillis = 0;
        if (isGranted(() -> transaction.locks().exposeShared(place.keyspace(), oid))
                && lock(oid, ROW_LOCKERS, LockMode.EXCLUSIVE)
                && lockAlone(oid, held, TableLockMode.EXCLUSIVE)) return true;
        weaken(oid, held);
        return false;
    }

    private boolean lockFirstKeys(int oid, @Nullable TableLockMode held, TableLockMode mode) {
        if (mode == TableLockMode.ACCESS_SHARE) return lock(oid, READERS, LockMode.SHARED);
        if (mode == TableLockMode.ACCESS_EXCLUSIVE) return excludeEverybody(oid, held == null);
        return lock(
                oid,
                ROW_LOCKERS,
                mode == TableLockMode.EXCLUSIVE ? LockMode.EXCLUSIVE : LockMode.SHARED);
    }

    /// A reader may write next. So this gives the row lockers' key back while it waits for readers.
    private boolean excludeEverybody(int oid, boolean holdsNothing) {
        if (holdsNothing) {
            if (!lock(oid, ROW_LOCKERS, LockMode.EXCLUSIVE)) return false;
            if (lock(place.keys(oid, READERS), LockMode.EXCLUSIVE, false)) return true;
            transaction.locks().undo(place.keyspace(), place.keys(oid, ROW_LOCKERS));
        }
        return lock(oid, READERS, LockMode.EXCLUSIVE) && lock(oid, ROW_LOCKERS, LockMode.EXCLUSIVE);
    }

    /// Waits for the holder of the maintenance key alone, so it never queues behind a schema change
    /// that is waiting for this session. False after `lock_timeout`.
    boolean awaitMaintenance(int oid) {
        timeoutMillis = database.waitLimit().lockTimeoutMillis();
        return lock(place.keys(oid, MAINTENANCE), LockMode.SHARED, true);
    }

    /// For a holder of SHARE that is about to release it: whether it is the last one.
    boolean isOnlyHolder(int oid) {
        place = LockPlace.ofFirstShard(database.keyspace());
        return lock(place.keys(oid, MAINTENANCE), LockMode.EXCLUSIVE, false);
    }

    /// Keeps only what this mode needs of the table's keys; for null, nothing.
    void weaken(int oid, @Nullable TableLockMode mode) {
        for (LockPlace where : placesByOid.getOrDefault(oid, new LinkedHashSet<>())) {
            List<Bytes> free = new ArrayList<>();
            List<Bytes> shared = new ArrayList<>();
            for (int number = 0; number <= MAINTENANCE; number++) {
                LockMode needed = mode == null ? null : modeOfKey(number, mode);
                if (needed != LockMode.EXCLUSIVE)
                    (needed == null ? free : shared).addAll(where.keys(oid, number));
            }
            transaction.locks().release(where.keyspace(), free);
            transaction.locks().weaken(where.keyspace(), shared);
        }
    }

    /// The strongest lock on this key that the table above allows. Every mode may share the
    /// readers' key.
    private static @Nullable LockMode modeOfKey(int number, TableLockMode mode) {
        if (number == READERS)
            return mode == TableLockMode.ACCESS_EXCLUSIVE ? LockMode.EXCLUSIVE : LockMode.SHARED;
        if (mode == TableLockMode.ACCESS_SHARE) return null;
        if (number == ROW_LOCKERS)
            return mode.conflictsWith(TableLockMode.ROW_SHARE)
                    ? LockMode.EXCLUSIVE
                    : LockMode.SHARED;
        if (number == MAINTENANCE && mode == TableLockMode.SHARE) return LockMode.SHARED;
        if (number == MAINTENANCE)
            return mode.conflictsWith(TableLockMode.SHARE_UPDATE_EXCLUSIVE)
                    ? LockMode.EXCLUSIVE
                    : null;
        if (mode.excludesWriters()) return LockMode.EXCLUSIVE;
        return mode == TableLockMode.ROW_SHARE ? null : LockMode.SHARED;
    }

    void release() {
        transaction.rollback();
    }

    private boolean lockAlone(int oid, @Nullable TableLockMode held, TableLockMode mode) {
        boolean hasWriterKey = held != null && held.excludesWriters();
        // Behind the exclusive key of the row lockers, the order of the next two does not matter.
        boolean inOneRequest = !hasWriterKey && mode.conflictsWith(TableLockMode.ROW_SHARE);
        List<Bytes> keys = new ArrayList<>(place.keys(oid, MAINTENANCE));
        if (inOneRequest) keys.addAll(place.keys(oid, 0));
        return lock(keys, LockMode.EXCLUSIVE, waits)
                && (hasWriterKey || inOneRequest || lock(oid, 0, LockMode.EXCLUSIVE));
    }

    private boolean lockAllWriterKeys(int oid) {
        return lock(
                new UserKeys(place, oid, TableLockMode.ROW_EXCLUSIVE).keys(),
                LockMode.SHARED,
                waits);
    }

    private boolean lockFreeWriterKey(int oid) {
        for (int number = 0; number < WRITER_KEYS; number++) {
            if (lock(place.keys(oid, number), LockMode.EXCLUSIVE, false)) return true;
        }
        return lock(oid, preferredKey, LockMode.EXCLUSIVE);
    }

    private boolean lock(int oid, int number, LockMode mode) {
        return lock(place.keys(oid, number), mode, waits);
    }

    private boolean lock(List<Bytes> keys, LockMode mode, boolean wait) {
        return isGranted(() -> {
            if (wait) transaction.lockAll(place.keyspace(), keys, mode);
            else for (Bytes key : keys) transaction.lockNoWait(place.keyspace(), key, mode);
        });
    }

    private static boolean isGranted(Runnable request) {
        try {
            request.run();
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
        public @Nullable LockOwner owner() {
            return database.waitLimit().owner();
        }

        @Override
        public long lockTimeoutMillis() {
            return timeoutMillis;
        }
    }
}
