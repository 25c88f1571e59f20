package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ScanSource;
import io.capstan.sql.store.Suspension;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The keyspace of a table inside a transaction.
public record TransactionalRows(SqlTransaction transaction, TableDefinition table)
        implements RowStore {
    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        if (keys.isEmpty()) return new ArrayList<>();
        return transaction
                .reads()
                .get(
                        keyspace(),
                        keys,
                        null,
                        rest -> transaction.verifier().getAll(table, rest, Bytes.EMPTY));
    }

    @Override
    public List<@Nullable Bytes> getEntries(List<Bytes> keys) {
        if (keys.isEmpty()) return new ArrayList<>();
        return transaction
                .reads()
                .get(
                        keyspace(),
                        keys,
                        null,
                        rest -> transaction.verifier().getAll(table, rest, rowPrefix()));
    }

    @Override
    public ScanSource forPlan(boolean readsRows) {
        return new PlannedScans(this, readsRows ? rowPrefix() : Bytes.EMPTY);
    }

    private Bytes rowPrefix() {
        return StorageKeys.prefix(table.storage().id());
    }

    @Override
    public List<@Nullable Bytes> getChunks(List<Bytes> keys) {
        return transaction.chunks().read(keyspace(), keys);
    }

    @Override
    public KvPage scan(KvScan scan) {
        transaction.readTables.lockNear(table, scan.from());
        return transaction.verifier().read(table, store -> store.scan(scan));
    }

    @Override
    public boolean scansAtShards() {
        return transaction.store().scansAtShards(keyspace());
    }

    @Override
    public KvPendingPart startScan(RowsToRead.Part part) {
        return transaction.verifier().read(table, store -> store.startScan(keyspace(), part));
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        transaction.schema().relyOnAbsence(scan.from());
        return transaction.verifier().read(table, store -> store.scanVerified(scan));
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        // A row that was read cannot move the snapshot, so its lock gives no newer version.
        if (transaction.rowLocks().hasFixedSnapshot()
                && areRows(keys)
                && !reservesUnchanged(keys, lock)) {
            prepareToLock();
            var _ = getAll(keys);
        }
        return lockNewest(keys, lock);
    }

    @Override
    public List<@Nullable Bytes> lockForWrite(List<Bytes> keys) {
        if (keys.isEmpty() || !transaction.skippedLocks().assumesAbsence())
            return lockNewest(keys, RowLock.FOR_WRITE);
        prepareToLock();
        transaction.protection().dependOnKey(table, keys.getFirst());
        return transaction.skippedLocks().assumeAbsent(keyspace(), keys);
    }

    private boolean areRows(List<Bytes> keys) {
        return !keys.isEmpty() && keys.getFirst().startsWith(rowPrefix());
    }

    private List<@Nullable Bytes> lockNewest(List<Bytes> keys, RowLock lock) {
        List<@Nullable Bytes> values = acquire(keys, lock);
        for (int i = 0; i < keys.size(); i++)
            if (values.get(i) == null) transaction.schema().relyOnAbsence(keys.get(i));

        return values;
    }

    private boolean reservesUnchanged(List<Bytes> keys, RowLock lock) {
        Bytes key = keys.getFirst();
        return keys.size() == 1
                && lock.equals(RowLock.FOR_WRITE)
                && tryLock(
                        key,
                        lock,
                        () ->
                                transaction
                                        .rowLocks()
                                        .reserveUnchanged(keyspace(), key, modeOf(lock)));
    }

    @Override
    public boolean locksWithoutRisk(Bytes key, RowLock lock) {
        return tryLock(
                key,
                lock,
                () -> transaction.rowLocks().locksWithoutRisk(keyspace(), key, modeOf(lock)));
    }

    /// A statement that is run again gets the same answer.
    private boolean tryLock(Bytes key, RowLock lock, BooleanSupplier attempt) {
        prepareToLock();
        transaction.protection().dependOnKey(table, key);
        var tried = new RowLock(true, lock.concernsKey(), RowLock.WaitPolicy.NOWAIT);
        Function<List<Bytes>, List<@Nullable Bytes>> answer =
                _ -> Collections.singletonList(attempt.getAsBoolean() ? Bytes.EMPTY : null);
        return transaction.reads().get(keyspace(), List.of(key), tried, answer).getFirst() != null;
    }

    @Override
    public void undoLock(List<Bytes> keys) {
        transaction.rowLocks().undoLocks(keyspace(), keys);
    }

    @Override
    public void requireSameTable() {
        transaction.rowLocks().requireLockedTablesUnchanged();
    }

    /// A rewrite moves the rows to keys that the locks do not cover.
    @Override
    public void prepareToLock() {
        transaction.protection().dependOnLocks(table);
    }

    private List<@Nullable Bytes> acquire(List<Bytes> keys, RowLock lock) {
        prepareToLock();
        if (!keys.isEmpty()) transaction.protection().dependOnKey(table, keys.getFirst());
        KvTransaction.LockMode mode = modeOf(lock);
        // No commit would wait for those who keep a key, so this lock cannot be skipped.
        if (lock.concernsKey() && !transaction.rowLocks().stopBeingOptimistic())
            throw Suspension.NEEDS_THREAD;
        if (lock.waitPolicy() == RowLock.WaitPolicy.WAIT && !keys.isEmpty()) {
            if (lock.exclusive() && transaction.skippedLocks().skipsLock())
                return transaction.skippedLocks().readUnlocked(getAll(keys));
            // Its commit would wait for the row while it holds this later lock, as that of a new
            // parent.
            if (transaction.skippedLocks().hasUnlockedRow()
                    && !transaction.rowLocks().stopBeingOptimistic()) throw Suspension.NEEDS_THREAD;
            return transaction
                    .reads()
                    .get(
                            keyspace(),
                            keys,
                            lock,
                            rest -> transaction.rowLocks().lockAll(table, rest, mode));
        }
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) {
            try {
                values.add(
                        transaction
                                .rowLocks()
                                .<@Nullable Bytes>lock(
                                        table, store -> store.lockNoWait(keyspace(), key, mode)));
                if (values.getLast() == null && lock.waitPolicy() == RowLock.WaitPolicy.SKIP_LOCKED)
                    undoLock(List.of(key));
            } catch (KvException failure) {
                boolean skips = lock.waitPolicy() == RowLock.WaitPolicy.SKIP_LOCKED;
                if (failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE) throw failure;
                // A row that another transaction is only inserting is not in the way.
                if (!skips && getAll(List.of(key)).getFirst() != null) throw failure;
                values.add(null);
            }
        }
        return values;
    }

    private static KvTransaction.LockMode modeOf(RowLock lock) {
        if (lock.concernsKey())
            return lock.exclusive()
                    ? KvTransaction.LockMode.KEY_EXCLUSIVE
                    : KvTransaction.LockMode.KEY_SHARED;
        return lock.exclusive() ? KvTransaction.LockMode.EXCLUSIVE : KvTransaction.LockMode.SHARED;
    }

    @Override
    public void lockForRemoval(List<Bytes> keys) {
        var _ = acquire(keys, RowLock.FOR_DELETE);
    }

    @Override
    public void announceRemoval(List<Bytes> keys) {
        transaction
                .protection()
                .openRemovals(table, true)
                .ifPresent(removals -> {
                    var _ =
                            acquire(
                                    removals.announce(keys),
                                    new RowLock(false, RowLock.WaitPolicy.WAIT));
                });
    }

    @Override
    public BitSet areTaken(List<Bytes> keys) {
        BitSet taken = RowStore.super.areTaken(keys);
        OpenRemovals removals =
                taken.isEmpty()
                        ? null
                        : transaction.protection().openRemovals(table, false).orElse(null);
        if (removals == null) return taken;
        Iterator<@Nullable Bytes> values =
                removals.valuesAfterwards(keyspace(), taken.stream().mapToObj(keys::get).toList())
                        .iterator();
        for (int position : taken.stream().toArray()) taken.set(position, values.next() != null);
        return taken;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        if (!values.isEmpty())
            transaction.protection().dependOnKey(table, values.keySet().iterator().next());
        values.forEach((key, value) -> {
            if (value == null) transaction.store().delete(keyspace(), key);
            else transaction.store().put(keyspace(), key, value);
        });
    }

    @Override
    public Optional<HiddenWrites> hiddenWrites() {
        return transaction
                .store()
                .staging()
                .map(staging -> new HiddenWrites(transaction, staging, table));
    }

    @Override
    public void confirmLock(Bytes key) {
        transaction.store().confirmLock(keyspace(), key);
    }

    @Override
    public void recordMove(Bytes key) {
        if (TableVersionRow.existsFor(table)) new KeyMoves(transaction, table).record(key);
    }

    @Override
    public boolean anyMoved(List<Bytes> keys) {
        return TableVersionRow.existsFor(table)
                && new KeyMoves(transaction, table).anySinceSnapshot(keys);
    }

    private String keyspace() {
        return table.storage().keyspace().name();
    }
}
