package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.TableLockMode;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/// The table locks that a transaction needs for the tables whose rows it writes or locks.
///
/// Its commit [verifies their versions][SchemaChecks], so locks only save it from failing there. A
/// single statement takes none, since it can be repeated, and any other transaction shares those of
/// its node. It takes its own to wait for a holder, to pass a [fence][Fences] of its session, or
/// because it changes the schema.
final class TableDependencies {
    private final Database database;
    private final SchemaChecks checks;
    private final TableLocks tableLocks;
    private final UndoLog undo;
    private final OidSet writtenTableOids = new OidSet();
    private boolean holdsRowLocks;
    private boolean changesSchema;
    private boolean hasPassedFences;

    TableDependencies(Database database, SchemaChecks checks, TableLocks tableLocks, UndoLog undo) {
        this.undo = undo;
        this.database = database;
        this.checks = checks;
        this.tableLocks = tableLocks;
    }

    void noteWrite(TableDefinition table) {
        int oid = table.oid();
        if (writtenTableOids.contains(oid)) return;
        writtenTableOids.add(oid);
        undo.addLock(() -> writtenTableOids.remove(oid));
    }

    void noteRowLock() {
        holdsRowLocks = true;
    }

    boolean holdsRowLocks() {
        return holdsRowLocks;
    }

    void add(VersionedTables.Table table) {
        checks.addWritten(table.row());
        if (changesSchema || tableLocks.mode(table.row().tableOid()) != null)
            lock(table.definition());
    }

    /// Makes schema changes and LOCK TABLE wait for the transaction. Returns whether it had to wait
    /// for one of them first.
    boolean protect(VersionedTables.Table versioned, Bytes key, KvTransaction store) {
        TableDefinition table = versioned.definition();
        if (tableLocks.mode(table.oid()) != null) return false;
        KvLocks.Sharing sharing =
                tableLocks.shared.take(table, key, neededMode(table.oid()), store);
        if (sharing != KvLocks.Sharing.HELD_THROUGHOUT) checks.distrust(versioned.row());
        if (sharing != KvLocks.Sharing.REFUSED) return false;
        lockTable(table, neededMode(table.oid()));
        return true;
    }

    /// The same for a reader. Any lock keeps ACCESS EXCLUSIVE out.
    boolean protectRead(RelationDefinition relation, Bytes key, KvTransaction store) {
        if (tableLocks.mode(relation.oid()) != null
                || tableLocks.shared.take(relation, key, TableLockMode.ACCESS_SHARE, store)
                        != KvLocks.Sharing.REFUSED) return false;
        tableLocks.lock(relation, TableLockMode.ACCESS_SHARE, kindOfWait());
        return true;
    }

    /// From now on each table is locked at once, because a schema change cannot repeat a statement
    /// that has met a fence in the middle of a load.
    void beginSchemaChange(SqlCatalog committed) {
        changesSchema = true;
        undo.addLock(() -> changesSchema = false);
        for (TableVersionRow row : checks.written()) lock(committed.table(row.tableOid()));
    }

    void lockExplicitly(List<RelationDefinition> relations, TableLockMode mode, boolean waits) {

        for (RelationDefinition relation : relations)
            tableLocks.lock(relation, mode, waits ? kindOfWait() : TableLocks.Wait.NEVER);
    }

    /// Before the commit: a table that is locked at all must be locked in the mode of its use.
    void completeTableLocks(SqlCatalog committed) {
        for (TableVersionRow row : locked()) lock(committed.table(row.tableOid()));
    }

    /// Before the commit of a block that has lasted a while. LOCK TABLE in SHARE mode does not wait
    /// for those who only lock rows, so its fence must not fail them.
    void passSharedFences(SqlCatalog committed, KvTransaction store) {
        List<TableVersionRow> onlyLocked =
                hasPassedFences
                                || checks.written().size() == writtenTableOids.size()
                                || checks.isRecent()
                        ? List.of()
                        : checks.written().stream()
                                .filter(row ->
                                        !writtenTableOids.contains(row.tableOid())
                                                && tableLocks.mode(row.tableOid()) == null)
                                .toList();
        if (!onlyLocked.isEmpty()) database.waitLimit().requireThread();
        hasPassedFences = true;
        if (onlyLocked.isEmpty()) return;
        try {
            store.beginStatement();
            onlyLocked.forEach(row -> row.expect(store));
            var _ = store.getAll(onlyLocked.getFirst().keyspace(), List.of(StorageKeys.prefix(0)));
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.EXPECTATION_FAILED) throw failure;
            awaitFences(onlyLocked, committed);
        }
    }

    /// For the commit of a schema change, which has locked all of them.
    void requireVersions(KvTransaction store) {
        for (TableVersionRow row : checks.written())
            tableLocks
                    .fences()
                    .requireVersion(
                            row, Objects.requireNonNull(tableLocks.mode(row.tableOid())), store);
    }

    /// Compares them with the newest catalog.
    void requireUnchanged() {
        List<TableVersionRow> all = checks.written();
        if (!database.computeSeparately(separate -> stillCurrent(all, separate)).equals(all))
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
    }

    /// Locks those of the tables that are fenced, which waits for the fences' holders.
    void awaitFences(List<TableVersionRow> suspects, SqlCatalog committed) {
        awaitFences(suspects, committed, this::neededMode);
    }

    /// The same after a failed commit. A block's retry does not keep the lock, so the fence must be
    /// gone.
    void prepareRetry(List<TableVersionRow> suspects, SqlCatalog committed, boolean inBlock) {
        holdsRowLocks = false;
        awaitFences(
                suspects, committed, inBlock ? _ -> TableLockMode.ROW_EXCLUSIVE : this::neededMode);
    }

    private void awaitFences(
            List<TableVersionRow> suspects, SqlCatalog committed, IntFunction<TableLockMode> mode) {
        List<TableVersionRow> fenced =
                database.computeSeparately(separate ->
                        stillCurrent(suspects, separate).stream()
                                .filter(row ->
                                        TableVersionRow.fenceMode(row.read(separate)) != null)
                                .sorted(Comparator.comparingInt(TableVersionRow::tableOid))
                                .toList());
        for (TableVersionRow row : fenced)
            lockTable(committed.table(row.tableOid()), mode.apply(row.tableOid()));
        database.computeSeparately(separate -> stillCurrent(fenced, separate))
                .forEach(this::removeStaleFence);
    }

    /// The version row of a table that has changed may be gone, with its keyspace.
    private List<TableVersionRow> stillCurrent(List<TableVersionRow> rows, KvTransaction separate) {
        if (rows.isEmpty()) return rows;
        SqlCatalog newest = database.readCatalog(separate);
        return rows.stream().filter(row -> row.isCurrentIn(newest)).toList();
    }

    private List<TableVersionRow> locked() {
        if (tableLocks.isEmpty()) return List.of();
        return checks.written().stream()
                .filter(row -> tableLocks.mode(row.tableOid()) != null)
                .toList();
    }

    private void lock(TableDefinition table) {
        lockTable(table, neededMode(table.oid()));
        removeStaleFence(TableVersionRow.of(table));
    }

    private TableLockMode neededMode(int tableOid) {
        return writtenTableOids.contains(tableOid)
                ? TableLockMode.ROW_EXCLUSIVE
                : TableLockMode.ROW_SHARE;
    }

    /// A writer has locked the partitions that it scanned as a reader, and the holder may need that
    /// lock next.
    private void lockTable(TableDefinition table, TableLockMode mode) {
        boolean hasScanned =
                !table.traits().parentOids().isEmpty()
                        && tableLocks.shared.mode(table.oid()) == TableLockMode.ACCESS_SHARE;
        tableLocks.lock(table, mode, hasScanned ? TableLocks.Wait.ALONE_IF_POSSIBLE : kindOfWait());
    }

    private TableLocks.Wait kindOfWait() {
        return holdsRowLocks || changesSchema
                ? TableLocks.Wait.ALONE_IF_POSSIBLE
                : TableLocks.Wait.AT_ONCE;
    }

    private void removeStaleFence(TableVersionRow row) {
        tableLocks
                .fences()
                .removeStale(row, Objects.requireNonNull(tableLocks.mode(row.tableOid())));
    }
}
