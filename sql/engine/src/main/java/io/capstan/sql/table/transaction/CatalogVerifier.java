package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Verifies a transaction's cached catalog: together with a read, lock or write if it can, and else
/// with a read of its own. [SchemaChecks] and [LocalChecks] make the checks.
///
/// Only the session's `OpenStatement` calls the methods named `verify…`, and so decides when a
/// statement needs a read of its own.
public final class CatalogVerifier {
    private final SqlTransaction transaction;
    private final ReadLevels levels;
    private final SchemaChecks checks;
    private final LocalChecks local;
    private final TransactionCatalog schema;
    private boolean needsNoCatalogRead;
    private boolean hasLockedOther;

    CatalogVerifier(SqlTransaction transaction) {
        this.transaction = transaction;
        levels = transaction.levels();
        checks = transaction.checks;
        local = transaction.local();
        schema = transaction.schema();
    }

    void beginStatement() {
        needsNoCatalogRead = false;
    }

    /// Runs a read that also verifies the catalog and new dependencies.
    public <T extends @Nullable Object> T read(Function<KvTransaction, T> read) {
        return levels.await(
                () -> checks.verifyWith(schema.committed(), transaction.isInBlock(), read));
    }

    /// The same for the rows of a table, whose own shards may be enough.
    <T extends @Nullable Object> T read(TableDefinition table, Function<KvTransaction, T> read) {
        return local.readsRegionally() && local.trustsLease()
                ? levels.await(() -> local.read(TableVersionRow.of(table), read))
                : read(read);
    }

    /// The store has the rows that it has locked, so reading them needs no more checks than
    /// locking.
    List<@Nullable Bytes> getAll(TableDefinition table, List<Bytes> keys, Bytes rowPrefix) {
        transaction.readTables.lockNear(table, keys.getFirst());
        String keyspace = table.storage().keyspace().name();
        if (!checks.trustsRows(table, keys, schema.committed()))
            return read(table, reader -> reader.getEntries(keyspace, keys, rowPrefix));
        needsNoCatalogRead = true;
        return transaction.store().getAll(keyspace, keys);
    }

    public void verifyCatalog() {
        if (isCatalogVerified()) return;
        if (!local.verifyCatalog()) verifyCatalogInSnapshot();
    }

    /// "No such table" and many other errors may only mean that the cached catalog is old.
    public void verifyCatalogAfter(SqlException error) {
        if (isCatalogVerified()) return;
        if (!local.confirms(error)) verifyCatalogInSnapshot();
    }

    private boolean isCatalogVerified() {
        // Only locks move the snapshot of REPEATABLE READ, in which a dump runs thousands of
        // statements.
        return needsNoCatalogRead
                || checks.isUpToDate()
                || levels.readsAtReplicas()
                || (transaction.isolation == Isolation.SNAPSHOT
                        && !transaction.tableLocks.isEmpty()
                        && checks.wasEverVerified()
                        && !transaction.writesOrLocks());
    }

    public void verifyCatalogInSnapshot() {
        // Reading a key that never exists adds no conflict under SERIALIZABLE.
        var _ =
                read(reader ->
                        reader.getAll(
                                transaction.database().keyspace(), List.of(StorageKeys.prefix(0))));
    }

    /// Like [#verifyCatalog], but tables that were written since the statement's last check can
    /// wait.
    public void verifyCatalogVersion() {
        if (!checks.wasVerifiedInStatement()) verifyCatalog();
    }

    /// Above READ COMMITTED, a block's first query fixes its snapshot, even if it reads no table.
    public void verifyForSnapshotOfBlock() {
        if (transaction.isolation != Isolation.READ_COMMITTED
                && transaction.isInBlock()
                && !transaction.database().isCutOff()) verifyCatalogOnce();
    }

    /// A statement that computes for long before its first read would start again for as long as
    /// others change the schema.
    public void verifyEarlyIfOftenOutdated() {
        if (schema.switches() > 1) verifyCatalogVersion();
    }

    /// Verifies the catalog unless the transaction has already done so.
    public void verifyCatalogOnce() {
        if (!checks.wasEverVerified()) verifyCatalog();
    }

    /// For a statement that may have written without a read. It follows a change of its table now,
    /// where the commit could only fail; and the commit then needs no read of its own.
    public void verifyWrittenTables(boolean hasWritten) {
        if (transaction.skippedLocks().isOptimistic()
                && hasWritten
                && checks.leaveToCommit(schema.committed())) return;
        if (transaction.isolation == Isolation.READ_COMMITTED && !checks.unverified().isEmpty())
            verifyCatalog();
        else verifyCatalogOnce();
    }

    /// For a view that the statement has [locked][ReadTables]. No commit verifies views, so a write
    /// must find out now whether one was replaced before the lock.
    public void verifyView(int oid, boolean isWritten) {
        if (!(schema.committed().entry(oid).orElse(null) instanceof ViewDefinition view)) return;
        checks.requireTolerable(view, schema.committed());
        if (!isWritten) return;
        verifyCatalog();
        if (transaction.isolation == Isolation.READ_COMMITTED) return;
        Database database = transaction.database();
        database.waitLimit().requireThread();
        if (!SchemaChecks.isSame(
                view, schema.committed(), database.computeSeparately(database::readCatalog)))
            throw SchemaChange.conflict();
    }

    /// For the rows of a table without isolation, which must stay available while the catalog's
    /// shard has no leader.
    RowStore atAnyReplica(Supplier<RowStore> rows) {
        if (!isCatalogVerified()) {
            if (!local.trustsLease()) verifyCatalogInSnapshot();
            needsNoCatalogRead = true;
        }
        return rows.get();
    }

    /// Locks a row of the main keyspace that belongs to no table.
    public @Nullable Bytes lockOther(Bytes key) {
        verifyCatalogOnce();
        hasLockedOther = true;
        return transaction
                .storeForOtherWrites()
                .lock(transaction.database().keyspace(), key, KvTransaction.LockMode.EXCLUSIVE);
    }

    /// A restore stops the writers of tables by their version rows, and those of [other
    /// rows][#lockOther] by its mark.
    void beforeCommit() {
        if (hasLockedOther && transaction.writesOrLocks())
            transaction
                    .store()
                    .expect(transaction.database().keyspace(), StoredCatalog.RESTORE_MARK, null);
    }

    /// A change of a written table shows now, not after all rows.
    boolean stage(BooleanSupplier staging) {
        verifyWrittenTables(true);
        return staging.getAsBoolean();
    }

    /// Runs a step of an earlier query, which has verified its tables and could not start again.
    public boolean continueQuery(BooleanSupplier step) {
        boolean wasVerified = checks.wasVerifiedInStatement();
        checks.resumeStatement(true);
        try {
            return step.getAsBoolean();
        } finally {
            checks.resumeStatement(wasVerified);
        }
    }

    /// For a statement that goes on reading while others run inside it, and cannot start again
    /// then.
    Optional<KvSnapshot> holdSnapshot() {
        if (!checks.wasVerifiedInStatement() && !needsNoCatalogRead && !local.verifyTables())
            verifyCatalogInSnapshot();
        transaction.store().freshness().settle();
        return transaction.store().holdSnapshot();
    }

    /// For a query on regional tables that goes on reading after its first row has left.
    public void verifyRegionalTables() {
        var _ = local.verifyTables();
    }
}
