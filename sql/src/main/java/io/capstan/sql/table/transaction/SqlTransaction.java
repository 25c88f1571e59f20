package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.schema.Catalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Isolation;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transaction of the store with the catalog that it sees.
///
/// It starts with the cached catalog. If that is out of date, or a table is fenced, a read fails
/// with `EXPECTATION_FAILED`; the session then calls [#recover] and runs the statement again.
public final class SqlTransaction {
    /// How long a transaction that holds row locks waits for a schema change before it fails with
    /// 40001. The change may be waiting for those locks, and the store cannot see that cycle.
    private static final long MAX_WAIT_WITH_LOCKS_MILLIS = 2000;

    /// A state to which the transaction can return.
    public static final class Savepoint {
        private final int writes;
        private final int dependencies;
        private final @Nullable Catalog edited;

        private Savepoint(SqlTransaction transaction) {
            writes = transaction.store.savepoint();
            dependencies = transaction.checks.written().size();
            edited = transaction.edited;
        }
    }

    private final Database database;
    private final KvTransaction store;
    private final Isolation isolation;
    private final @Nullable Consistency level;
    private final SchemaChecks checks;
    private final Map<Keyspace, QuorumRows> quorumRows = new LinkedHashMap<>();
    private final Set<Integer> usedTableOids = new LinkedHashSet<>();
    private Catalog committed;
    private @Nullable Catalog edited;
    private @Nullable SchemaChange schemaChange;
    private boolean verifiedAtAnyReplica;
    private boolean holdsLocks;
    private boolean inBlock;

    public SqlTransaction(
            Database database, Isolation isolation, boolean readOnly, @Nullable Consistency level) {
        this.database = database;
        this.isolation = isolation;
        this.level = level;
        this.committed = database.cachedCatalog();
        this.store = database.store().begin(isolation, readOnly, level, database.waitLimit());
        this.checks = new SchemaChecks(database, store, isolation);
    }

    public Database database() {
        return database;
    }

    /// The catalog, with the transaction's own changes.
    public Catalog catalog() {
        return edited == null ? committed : edited;
    }

    /// Starts a statement, and returns the state before it.
    public Savepoint beginStatement(boolean insideBlock) {
        inBlock = insideBlock;
        verifiedAtAnyReplica = false;
        checks.beginStatement();
        quorumRows.clear();
        store.beginStatement();
        return new Savepoint(this);
    }

    /// Under READ COMMITTED, lets the rest of the statement see what has been committed by now.
    public void advanceSnapshot() {
        store.beginStatement();
    }

    /// Notes that the statement reads or writes the table's rows. If the transaction has changed
    /// the table, that keeps its writers out, and may move the snapshot.
    public void useRows(TableDefinition table) {
        usedTableOids.add(table.oid());
        if (schemaChange != null) schemaChange.excludeWritersIfChanged(table.oid(), catalog());
    }

    /// For a schema statement: keeps out the writers of changed tables whose rows were used
    /// earlier. In a block that includes dropped and truncated tables, where a write would vanish.
    public void excludeWritersOfUsedTables() {
        SchemaChange change = Objects.requireNonNull(schemaChange);
        for (TableDefinition table : committed.tables()) {
            if (usedTableOids.contains(table.oid()) || (inBlock && discardsRowsOf(table)))
                change.excludeWritersIfChanged(table.oid(), catalog());
        }
    }

    private boolean discardsRowsOf(TableDefinition table) {
        return !(catalog().entry(table.oid()).orElse(null) instanceof TableDefinition now
                && now.storage().id() == table.storage().id());
    }

    public RowStore rows(TableDefinition table) {
        useRows(table);
        Keyspace keyspace = table.storage().keyspace();
        checks.addRead(table);
        if (keyspace.transactional()) return new TransactionalRows(this, table);
        if (inBlock) throw QuorumRows.refusalInBlock(table);
        verifyCatalogAtAnyReplica();
        return quorumRows.computeIfAbsent(
                keyspace, _ -> new QuorumRows(database.store(), keyspace, level));
    }

    /// Where to write to this storage of the table. A `large` write goes past the transaction's
    /// buffer if nobody else can see the storage and no savepoint can undo the write.
    public WriteTarget writeTarget(TableDefinition table, List<Integer> storageIds, boolean large) {
        if (schemaChange == null) return rows(table);
        useRows(table);
        if (large && schemaChange.canLoad(storageIds)) {
            schemaChange.recordAsGarbage(storageIds);
            return new BulkLoad(database, table.storage().keyspace().name());
        }
        schemaChange.forbidLoading(storageIds);
        return rows(table);
    }

    /// Lets the commit fail if the table's definition has changed by then.
    public void dependOn(TableDefinition table) {
        if (schemaChange == null && TableVersionRow.existsFor(table))
            checks.addWritten(TableVersionRow.of(table));
    }

    /// Runs a read that also verifies the catalog and new dependencies.
    <T extends @Nullable Object> T read(Function<KvTransaction, T> read) {
        return checks.verifyWith(committed, inBlock, read);
    }

    <T extends @Nullable Object> T lock(TableDefinition table, Function<KvTransaction, T> lock) {
        T result =
                checks.isTrusted(TableVersionRow.of(table), committed)
                        ? lock.apply(store)
                        : read(lock);
        holdsLocks = true;
        return result;
    }

    /// The commit will verify that there is no row at or just after this key, so a load must not
    /// put one there from outside the transaction.
    void relyOnAbsence(Bytes key) {
        if (schemaChange != null && key.length() >= StorageKeys.PREFIX_BYTES)
            schemaChange.forbidLoading(List.of(key.intAt(0)));
    }

    /// Whether a statement would get a newer snapshot by starting again, and can undo its writes.
    public boolean canRestartStatement() {
        return isolation == Isolation.READ_COMMITTED && schemaChange == null;
    }

    boolean writesOrLocks() {
        return holdsLocks || schemaChange != null || !checks.written().isEmpty();
    }

    KvTransaction store() {
        return store;
    }

    /// Verifies the catalog with a read of its own, unless the statement has already done so.
    public void verifyCatalog() {
        if (verifiedAtAnyReplica || checks.isUpToDate()) return;
        // Reading a key that never exists adds no conflict under SERIALIZABLE.
        var _ = read(reader -> reader.getAll(database.keyspace(), List.of(StorageKeys.prefix(0))));
    }

    /// Enough for a statement that only writes, because the commit verifies its tables.
    public void verifyCatalogOnce() {
        if (!checks.wasEverVerified()) verifyCatalog();
    }

    /// Quorum tables must stay available while the catalog's shard has no leader.
    private void verifyCatalogAtAnyReplica() {
        if (verifiedAtAnyReplica || checks.isUpToDate()) return;
        Bytes version =
                database.store()
                        .get(
                                database.keyspace(),
                                StorageKeys.CATALOG_VERSION,
                                Consistency.EVENTUAL);
        if (Database.version(version) > committed.version()) verifyCatalog();
        verifiedAtAnyReplica = true;
    }

    /// Returns to the state before a statement whose expectation failed, and removes the cause.
    public void recover(Savepoint beforeStatement) {
        List<TableVersionRow> suspects = List.copyOf(checks.written());
        boolean guessed = checks.forgetGuesses();
        rollbackTo(beforeStatement);
        store.beginStatement();
        if (adopt(store.get(database.keyspace(), StorageKeys.CATALOG_VERSION))) return;
        if (!guessed) awaitSchemaChange(suspects);
    }

    /// Switches to the catalog of this version. Returns whether it is another one.
    private boolean adopt(@Nullable Bytes versionRow) {
        if (Database.version(versionRow) == committed.version()) return false;
        if (schemaChange != null) throw SchemaChange.conflict();
        Catalog found = database.readCatalog(store, versionRow);
        if (!checks.written().stream().allMatch(row -> row.isCurrentIn(found)))
            throw SchemaChange.conflict();
        committed = found;
        return true;
    }

    private void awaitSchemaChange(List<TableVersionRow> suspects) {
        Consumer<KvTransaction> removeFences =
                separate -> {
                    separate.lock(
                            database.keyspace(),
                            StorageKeys.CATALOG_VERSION,
                            KvTransaction.LockMode.SHARED);
                    separate.beginStatement();
                    Catalog newest =
                            database.readCatalog(
                                    separate,
                                    separate.get(database.keyspace(), StorageKeys.CATALOG_VERSION));
                    suspects.stream()
                            .filter(row -> row.isCurrentIn(newest))
                            .sorted(Comparator.comparingInt(TableVersionRow::tableOid))
                            .forEach(row -> row.removeAnyFence(separate));
                };
        if (!holdsLocks) database.runSeparately(removeFences);
        else if (!database.trySeparately(MAX_WAIT_WITH_LOCKS_MILLIS, removeFences))
            throw SchemaChange.conflict();
    }

    /// Waits for other schema changes to end, and switches to the newest catalog.
    public SchemaChange lockCatalog() {
        Bytes version =
                store.lock(
                        database.keyspace(),
                        StorageKeys.CATALOG_VERSION,
                        KvTransaction.LockMode.EXCLUSIVE);
        store.beginStatement();
        adopt(version);
        if (schemaChange == null) {
            database.beginSchemaChange(committed);
            schemaChange = new SchemaChange(database, store, committed, isolation);
        }
        checks.catalogLocked();
        return schemaChange;
    }

    public void editCatalog(Catalog changed) {
        Invariant.check(schemaChange != null, "the catalog is edited without its lock");
        edited = changed;
    }

    /// Sets a savepoint for the user.
    public Savepoint savepoint() {
        if (schemaChange != null) schemaChange.forbidAllLoading();
        return new Savepoint(this);
    }

    public void rollbackTo(Savepoint savepoint) {
        store.rollbackTo(savepoint.writes);
        edited = savepoint.edited;
        checks.keepFirstWritten(savepoint.dependencies);
    }

    /// After a failure, the caller rolls back.
    public void commit() {
        if (schemaChange == null) {
            commitRows();
            return;
        }
        Catalog published = lockCatalog().publish(catalog());
        store.commit();
        database.endSchemaChange(published);
    }

    private void commitRows() {
        List<TableVersionRow> dependencies = checks.expectAtCommit();
        try {
            store.commit();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.EXPECTATION_FAILED) throw failure;
            holdsLocks = false;
            awaitSchemaChange(dependencies); // so that a retry can succeed
            throw SchemaChange.conflict();
        }
    }

    public void rollback() {
        store.rollback();
        if (schemaChange != null) schemaChange.removeFences();
    }
}
