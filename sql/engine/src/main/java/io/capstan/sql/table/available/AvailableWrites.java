package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.Isolation;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellWriter;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.UpdateRule;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.table.transaction.AvailablePart;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.OidSet;
import io.capstan.sql.table.transaction.QuorumWrites;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.TransactionCatalog;
import io.capstan.sql.table.transaction.WriteTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction's use of available tables. All its writes there take effect or none, but not at
/// one moment, and without isolation.
///
/// Invariant: rows become cells only at the commit, by the newest definitions. So they have their
/// entries in an index that was created meanwhile.
public final class AvailableWrites implements AvailablePart {
    /// An edit and its cells. `format` has the newest definition.
    record Change(RowCells format, RowEdit edit, KvCells.RowWrite write) {}

    private final SqlTransaction transaction;
    private final Database database;
    private final Isolation isolation;
    final KvCells store;
    private final HeldRows held;
    private final Map<Integer, AvailableRows> inStatement = new TreeMap<>();

    private @Nullable List<KvCells.RowWrite> writes;
    private final OidSet readOids = new OidSet();
    private boolean hasEndedStore;
    private @Nullable MarkedParents parents;
    final FoundParents foundParents = new FoundParents();
    private boolean writesConstrainedRows;

    /// The keyspaces that the statement reads at all replicas.
    private final List<String> readEverywhere = new ArrayList<>(0);

    private final StoppedTables stopped;

    public AvailableWrites(SqlTransaction transaction) {
        this.transaction = transaction;
        isolation = transaction.isolation();
        database = transaction.database();
        store = database.store().cells(database.keyspace(), database.waitLimit());
        held = new HeldRows(transaction.undoLog());
        stopped = new StoppedTables(transaction);
        if (transaction.isSagaStep()) store.useOverlappingQuorums();
    }

    public static AvailableWrites of(SqlTransaction transaction) {
        return (AvailableWrites) transaction.available();
    }

    public StoppedTables stopped() {
        return stopped;
    }

    @Override
    public WriteTarget unpublished(TableDefinition table) {
        return new AvailableStorage(database, table);
    }

    @Override
    public boolean holdsRows() {
        return !held.all().isEmpty();
    }

    @Override
    public void commit(Runnable commitStore) {
        if (transaction.schema().isChanging()) stopped.beforeCommit();
        if (writesConstrainedRows || parents != null)
            new ConstrainedCommit(transaction).run(commitStore);
        else if (!holdsRows()) commitStore.run();
        else if (transaction.writesBesideAvailableRows()) commitWith(commitStore);
        else commitAlone(commitStore);
    }

    @Override
    public void rollback() {
        stopped.rollback();
    }

    HeldRows held() {
        return held;
    }

    public MarkedParents parents() {
        if (parents == null) parents = new MarkedParents(transaction, this);
        return parents;
    }

    OrderedWrites ordered(RowCells format) {
        return new OrderedWrites(transaction, format);
    }

    void hold(RowCells format, RowEdit edit) {
        writesConstrainedRows |= !format.constraints().isEmpty();
        Invariant.check(writes == null, "a row is written after the commit has begun");
        held.put(format, edit);
    }

    /// Remembers the parents that the statement has found, by the prefixes of their children's
    /// entries.
    public void noteParents(TableDefinition parent, Map<Bytes, Bytes> keysByPrefix) {
        Iterator<RowEdit> rows = rows(parent).find(List.copyOf(keysByPrefix.values())).iterator();
        for (Bytes prefix : keysByPrefix.keySet()) foundParents.add(prefix, rows.next());
    }

    /// For the rest of the statement.
    public void readAllReplicas(TableDefinition table) {
        String keyspace = table.storage().keyspace().name();
        if (!readEverywhere.contains(keyspace)) readEverywhere.add(keyspace);
        rows(table).forgetReads();
    }

    /// For an update that breaks this check. Returns unless other replicas may know better.
    public void confirmViolation(TableDefinition table, Bytes key, CheckConstraint check) {
        CounterBound.of(table, check).ifPresent(bound -> rows(table).confirmShortage(key, bound));
    }

    boolean hasRead(TableDefinition table) {
        return readOids.contains(table.oid());
    }

    @Override
    public long heapBytes() {
        long bytes = held.heapBytes();
        for (AvailableRows rows : inStatement.values()) bytes += rows.lockedBytes;
        return bytes;
    }

    @Override
    public void endStatement() {
        inStatement.clear();
        readEverywhere.clear();
        if (parents != null) parents.forgetRetired();
        store.forgetSuspended();
    }

    @Override
    public void beginNestedStatement() {
        inStatement.values().forEach(AvailableRows::forgetReads);
    }

    @Override
    public AvailableRows rows(TableDefinition table) {
        if (transaction.schema().isChanging()) stopped.stopIfFilling(table);
        readOids.add(table.oid());
        AvailableRows rows = inStatement.get(table.oid());
        if (rows == null || !rows.format().table().equals(table)) {
            rows = new AvailableRows(this, table, transaction.level());
            inStatement.put(table.oid(), rows);
        }
        return rows;
    }

    /// Says what the next write of this row means.
    public void announce(TableDefinition table, Bytes key, List<Intent> intents) {
        rows(table).intents.put(key, intents);
    }

    List<Cells> getAll(TableDefinition table, List<Bytes> keys, ReadLevel level) {
        String keyspace = table.storage().keyspace().name();
        return read(() -> {
            if (followsOtherCommits())
                store.completeCommits(keyspace, new TreeSet<>(keys)::contains);
            return readEverywhere.contains(keyspace)
                    ? store.getAtAllReplicas(keyspace, keys)
                    : store.getAll(keyspace, keys, level);
        });
    }

    KvPage scan(KvScan scan, ReadLevel level) {
        return read(() -> {
            if (followsOtherCommits()) store.completeCommits(scan.keyspace(), _ -> true);
            return readEverywhere.contains(scan.keyspace())
                    ? store.scanAllReplicas(scan)
                    : store.scan(scan, level);
        });
    }

    /// Those of the earlier holders of its locks, or of its saga's earlier steps.
    private boolean followsOtherCommits() {
        return transaction.holdsRowLocks() || transaction.isSagaStep();
    }

    /// A read conflicts only if its keyspace is gone. Then the statement can start again with the
    /// new catalog, also in a block.
    private <T> T read(Supplier<T> request) {
        try {
            return request.get();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.SERIALIZATION || !transaction.isInBlock())
                throw failure;
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, failure.getMessage());
        }
    }

    void requireWritable(TableDefinition table) {
        transaction.quorumWrites().requireNoneHeld();
        if (isolation != Isolation.READ_COMMITTED && !transaction.isSagaStep())
            throw QuorumWrites.refusalOfIsolation(table);
        database.store()
                .replicas()
                .dependOnToken(table.storage().keyspace().name(), transaction.level());
    }

    /// For a transaction without other writes. It can be suspended.
    private void commitAlone(Runnable endStore) {
        if (!hasEndedStore) endStore.run();
        hasEndedStore = true;
        if (writes == null) writes = cellsFor(database.recentCatalog());
        if (!writes.isEmpty()) store.write(writes, database.reads());
    }

    /// Makes the rows a part of the store's commit.
    private void commitWith(Runnable commitStore) {
        database.waitLimit().requireThread();
        if (transaction.schema().isChanging()) {
            transaction.schema().lockVersion();
            writeWith(cellsFor(transaction.catalog()), commitStore);
            return;
        }
        var basis =
                CommitBasis.read(
                        database,
                        transaction.store(),
                        held.all().stream()
                                .map(row -> row.format().table().oid())
                                .distinct()
                                .toList());
        basis.expect(transaction.store());
        writeWith(cellsFor(basis.catalog()), commitStore);
    }

    void writeWith(List<KvCells.RowWrite> rows, Runnable commitStore) {
        if (rows.isEmpty()) commitStore.run();
        else store.writeWith(rows, database.reads(), transaction.store(), commitStore);
    }

    private List<KvCells.RowWrite> cellsFor(SqlCatalog newest) {
        return changesFor(newest).stream().map(Change::write).toList();
    }

    List<Change> changesFor(SqlCatalog newest) {
        long unixNanos = database.unixMicros() * 1_000;
        Map<Integer, RowCells> committing = new TreeMap<>();
        int random = store.randomInt();
        List<Change> changes = new ArrayList<>();
        for (HeldRows.HeldRow row : held.all()) {
            TableDefinition table = row.format().table();
            if (isDiscarded(table)) continue;
            TableDefinition now = requireCompatible(table, newest);
            RowCells format =
                    committing.computeIfAbsent(
                            table.oid(), _ -> now.equals(table) ? row.format() : new RowCells(now));
            format.write(
                            row.edit(),
                            new CellWriter(unixNanos, random, hasSlots(now) ? store.slots() : null))
                    .ifPresent(write -> changes.add(new Change(format, row.edit(), write)));
        }
        // The first row's table stores the record of a batch, which has the values of all rows.
        changes.sort(Comparator.comparing(change -> !change.format().table().storage().isPlaced()));
        return changes;
    }

    /// The option proves the cluster's version to a node that has not read that yet.
    private boolean hasSlots(TableDefinition table) {
        return database.store().isKnownToAllow(Feature.CONCURRENT_VALUES)
                || UpdateRule.of(table) != UpdateRule.EARLIER;
    }

    /// Whether the transaction itself has dropped, truncated or rewritten the table since.
    boolean isDiscarded(TableDefinition table) {
        TransactionCatalog schema = transaction.schema();
        return schema.isChanging()
                && !schema.catalog().hasRowsOf(table)
                && (schema.committed().hasRowsOf(table) || schema.hasCreated(table.storage().id()));
    }

    private static TableDefinition requireCompatible(TableDefinition table, SqlCatalog newest) {
        if (!newest.hasRowsOf(table)) throw SchemaChange.conflict();
        return newest.table(table.oid());
    }
}
