package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.Suspension;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Takes a transaction's row locks, and checks what a lock alone does not promise: that it is still
/// held, and that neither its row's key nor its table has changed during the wait.
public final class RowLocker {
    private final SqlTransaction transaction;
    private final KvTransaction store;
    private final Isolation isolation;
    private final SchemaChecks checks;
    private final TableDependencies dependencies;
    private final SkippedLocks skipped;
    private boolean hasFixedSnapshot;
    private boolean hasRefusedDraw;

    RowLocker(SqlTransaction transaction) {
        this.transaction = transaction;
        store = transaction.store();
        isolation = transaction.isolation;
        checks = transaction.checks;
        dependencies = transaction.dependencies;
        skipped = transaction.skippedLocks();
    }

    void beginStatement() {
        skipped.beginStatement();
        hasFixedSnapshot = isolation == Isolation.SNAPSHOT && dependencies.holdsRowLocks();
    }

    /// Under REPEATABLE READ, a later snapshot looks like a later start only until others can have
    /// met the transaction's locks.
    boolean hasFixedSnapshot() {
        return hasFixedSnapshot;
    }

    /// For the only statement of a transaction: lets it read the rows that it would lock for
    /// writing. The commit verifies those that it then writes, and waits for their holders. A plain
    /// INSERT does not even read its unique keys.
    public void beOptimistic(boolean isPlainInsert) {
        Invariant.check(!transaction.isInBlock(), "a statement of a block skips its locks");

        if (isolation == Isolation.READ_COMMITTED) skipped.beOptimistic(isPlainInsert);
    }

    /// Whether the statement has read or locked anything on the event loop.
    public boolean hasReadOrLocked() {
        return transaction.reads().hasAny() || skipped.hasSkippedLock();
    }

    /// Call it before a value is drawn from a sequence. PostgreSQL would hold the locks that the
    /// statement has skipped, so the value must follow those of their holders. Only the defaults of
    /// an INSERT come before its keys.
    public void beforeDraw(boolean inRoutine) {
        if (!skipped.hasUnlockedRow()
                && !(inRoutine && skipped.isOptimistic() && skipped.hasSkippedLock())) return;
        hasRefusedDraw = true;
        throw Suspension.NEEDS_THREAD;
    }

    public boolean hasRefusedDraw() {
        return hasRefusedDraw;
    }

    /// From here on the statement takes its locks and makes its checks. Returns false if it has
    /// skipped a lock, and so must start again.
    public boolean stopBeingOptimistic() {
        return skipped.stopBeingOptimistic();
    }

    List<@Nullable Bytes> lockAll(
            TableDefinition table, List<Bytes> keys, KvTransaction.LockMode mode) {
        List<@Nullable Bytes> values =
                lock(
                        table,
                        locker -> locker.lockAll(table.storage().keyspace().name(), keys, mode));
        checks.noteLocked(keys);
        return values;
    }

    <T extends @Nullable Object> T lock(TableDefinition table, Function<KvTransaction, T> lock) {
        T result =
                checks.isTrusted(table, transaction.schema().committed())
                        ? lock.apply(store)
                        : transaction.verifier().read(table, lock);
        dependencies.noteRowLock();
        return result;
    }

    /// Call it when a locked row is missing, has other columns or violates a constraint. Under READ
    /// COMMITTED a lock returns the newest value, not that of the snapshot in which its table was
    /// verified. While it waits, a restore or a migration can commit, and the cleaner can remove
    /// the old rows.
    public void requireLockedTablesUnchanged() {
        if (isolation != Isolation.READ_COMMITTED
                || transaction.schema().isChanging()
                || skipped.isOptimistic()) return;
        if (!checks.written().isEmpty() && !transaction.local().findsWrittenUnchanged())
            dependencies.requireUnchanged();
    }

    /// Call it before a check over several rows fails. A lock ends with its leader, and others may
    /// then take the values that this transaction has read under it. That is a conflict, which a
    /// retry resolves.
    public void confirmLocks(TableDefinition table) {
        if (!table.storage().isTemporary()) store.confirmLocks(table.storage().keyspace().name());
    }

    /// Whether the statement's snapshot has another value for one of these locked rows.
    public boolean areNewerThanSnapshot(TableDefinition table, Map<Bytes, Bytes> rows) {
        if (rows.isEmpty()
                || isolation != Isolation.READ_COMMITTED
                || !TableVersionRow.existsFor(table)) return false;
        transaction.database().waitLimit().requireThread();
        KvSnapshot held = store.holdSnapshot().orElse(null);
        if (held == null) return false;
        held.resume();
        return !held.getAll(table.storage().keyspace().name(), List.copyOf(rows.keySet()))
                .equals(List.copyOf(rows.values()));
    }

    public boolean mayEverHaveMoved(TableDefinition table, Bytes key) {
        return TableVersionRow.existsFor(table) && new KeyMoves(transaction, table).isMarked(key);
    }

    /// See [KeyMoves#watch]. Above READ COMMITTED the lock of a moved row fails by itself.
    public Predicate<Bytes> watchMoves(TableDefinition table, List<Bytes> keys) {
        if (isolation != Isolation.READ_COMMITTED
                || keys.isEmpty()
                || !TableVersionRow.existsFor(table)) return _ -> false;
        return new KeyMoves(transaction, table).watch(keys);
    }

    /// See [RowStore#locksWithoutRisk].
    boolean locksWithoutRisk(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        if (!dependencies.holdsRowLocks()) return true;
        return isolation == Isolation.READ_COMMITTED
                && store.locks().reserve(keyspace, PartitionedKeys.stored(keyspace, key), mode);
    }

    /// See [io.capstan.sql.store.KvLocks#reserveUnchanged].
    boolean reserveUnchanged(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        return store.locks()
                .reserveUnchanged(keyspace, PartitionedKeys.stored(keyspace, key), mode);
    }

    /// Takes back the locks that a statement has just got on rows that it does not use.
    void undoLocks(String keyspace, List<Bytes> keys) {
        if (skipped.isOptimistic() || keys.isEmpty()) return;
        store.locks()
                .undo(
                        keyspace,
                        keys.stream().map(key -> PartitionedKeys.stored(keyspace, key)).toList());
    }
}
