package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.Conflict;
import io.capstan.sql.cell.Eviction;
import io.capstan.sql.cell.ReferenceNotes;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and mends an available table for the check of its keys, beside its writers and outside the
/// session's transaction. Keys are SQL's.
public final class KeyRepair {
    /// A row that exists, as all replicas together have it.
    public record Row(Bytes key, Cells cells, Bytes value) {}

    private final Database database;
    private final TableDefinition table;
    private final RowCells format;
    private final AvailableStorage storage;
    private final KvCells store;
    private long evictedRows;

    public KeyRepair(Database database, TableDefinition table) {
        this.database = database;
        this.table = table;
        format = new RowCells(table);
        storage = new AvailableStorage(database, table);
        store = storage.store;
        store.useOverlappingQuorums();
    }

    private String keyspace() {
        return table.storage().keyspace().name();
    }

    /// How many it has deleted or changed.
    public long evictedRows() {
        return evictedRows;
    }

    public ParentMarks marksOf(ForeignKey key) {
        return new ParentMarks(store, table, key);
    }

    public Stream<List<Row>> pages() {
        return storage.pages(store::scanAllReplicas)
                .map(page ->
                        page.stream()
                                .flatMap(row -> row(row.key(), Cells.decode(row.value())).stream())
                                .toList());
    }

    private Optional<Row> row(Bytes key, Cells cells) {
        return Optional.ofNullable(format.row(cells)).map(value -> new Row(key, cells, value));
    }

    /// Those that exist.
    public List<Row> read(Collection<Bytes> keys) {
        Iterator<Cells> stored =
                store.getAtAllReplicas(
                                keyspace(),
                                keys.stream().map(key -> CellLayout.storedKey(table, key)).toList())
                        .iterator();
        List<Row> rows = new ArrayList<>();
        for (Bytes key : keys) row(key, stored.next()).ifPresent(rows::add);
        return rows;
    }

    public void completeBatches() {
        store.completeBatches();
    }

    /// For each entry of a parent of either kind, [up to when][ReferenceNotes#deletedUntil] its
    /// insertions are deleted.
    public Map<Bytes, Long> deletionsIn(TableDefinition parent, List<Bytes> entries) {
        Map<Bytes, Long> deletions = new TreeMap<>();
        if (entries.isEmpty()) return deletions;
        entries.forEach(entry -> deletions.put(entry, ReferenceNotes.UNKNOWN));
        if (parent.hasCells())
            for (Row row : new KeyRepair(database, parent).read(deletions.keySet()))
                deletions.put(row.key, ReferenceNotes.deletedUntil(row.cells));
        Iterator<@Nullable Bytes> found =
                withDefinition(
                                parent,
                                separate ->
                                        parent.hasCells()
                                                ? List.<@Nullable Bytes>of()
                                                : separate.getAll(
                                                        parent.storage().keyspace().name(),
                                                        entries))
                        .iterator();
        for (int i = 0; found.hasNext(); i++)
            if (found.next() != null) deletions.put(entries.get(i), Long.MIN_VALUE);
        return deletions;
    }

    /// A restore changes the catalog's version before any row.
    <T> T withDefinition(TableDefinition other, Function<KvTransaction, T> work) {
        Optional<T> result =
                database.computeSeparately(separate -> {
                    separate.freshness()
                            .cover(() ->
                                    other.hasCells()
                                            ? List.of(database.keyspace())
                                            : List.of(
                                                    database.keyspace(),
                                                    other.storage().keyspace().name()));
                    Bytes version = separate.get(database.keyspace(), StorageKeys.CATALOG_VERSION);
                    SqlCatalog catalog = database.readCatalog(separate, version);
                    // The check of a restored parent gives it a new version, but no other rows.
                    if (!catalog.entry(table.oid()).equals(Optional.of(table))
                            || !(other.hasCells()
                                    ? catalog.hasRowsOf(other)
                                    : catalog.entry(other.oid()).equals(Optional.of(other))))
                        return Optional.<T>empty();
                    T done = work.apply(separate);
                    separate.expect(database.keyspace(), StorageKeys.CATALOG_VERSION, version);
                    return Optional.of(done);
                });
        return result.orElseThrow(SchemaChange::conflict);
    }

    public void delete(Row row, Conflict.Kind kind) {
        apply(Eviction.ofRow(format, row.key, row.cells, kind, database.unixMicros()));
    }

    /// Gives an orphan these values, by the numbers of their columns.
    public void change(Row row, Map<Integer, @Nullable Object> values) {
        apply(Eviction.ofColumns(format, row.key, row.cells, values, database.unixMicros()));
    }

    private void apply(Eviction eviction) {
        store.noteWritten(keyspace());
        eviction.puts().forEach(put -> store.load(keyspace(), List.of(put)));
        store.countConflicts(eviction.conflicts());
        evictedRows++;
    }

    /// Gives the rows the claims that they lack.
    public void addClaims(List<Row> rows, Function<Row, List<Bytes>> claimsOf) {
        List<KvPage.Entry> wanted =
                rows.stream()
                        .flatMap(row ->
                                claimsOf.apply(row).stream()
                                        .map(claim -> new KvPage.Entry(claim, row.key)))
                        .toList();
        if (wanted.isEmpty()) return;
        Iterator<@Nullable Bytes> owners =
                database.store()
                        .conversions()
                        .getAll(
                                database.keyspace(),
                                wanted.stream().map(KvPage.Entry::key).toList())
                        .iterator();
        for (KvPage.Entry claim : wanted)
            if (!CellIndex.pointer(claim.value()).equals(owners.next()))
                settle(claim.key(), claim.value(), claimsOf);
    }

    /// Removes the claims of a unique key whose rows do not have these values.
    public void removeUnusedClaims(IndexDefinition key, Function<Row, List<Bytes>> claimsOf) {
        new KvCursor(
                        scan -> database.store().scan(scan, Consistency.LINEARIZABLE),
                        KvScan.ofPrefix(
                                database.keyspace(),
                                StorageKeys.prefix(key.storageId()),
                                KvCursor.MAX_PAGE_ROWS))
                .forEachPage(page -> {
                    Map<Bytes, Bytes> unused = new TreeMap<>();
                    for (KvPage.Entry claim : page)
                        if (!VersionCopy.isCopy(claim.key(), claim.value()))
                            unused.put(claim.key(), AvailableRows.rowKey(table, claim.value()));
                    for (Row row : read(new TreeSet<>(unused.values())))
                        claimsOf.apply(row).forEach(claim -> unused.remove(claim, row.key));
                    unused.forEach((claim, rowKey) -> settle(claim, rowKey, claimsOf));
                });
    }

    /// Under the claim's lock no row gets or loses its value. If both its owner and the `candidate`
    /// have that, the owner stays.
    private void settle(Bytes claim, Bytes candidate, Function<Row, List<Bytes>> claimsOf) {
        String main = database.keyspace();
        List<Row> holders =
                withDefinition(
                        table,
                        separate -> {
                            separate.locks().requireLocksOfAbsentKeys();
                            Bytes owner =
                                    separate.lockNoWait(
                                            main, claim, KvTransaction.LockMode.EXCLUSIVE);
                            store.completeCommits(keyspace(), _ -> true);
                            List<Row> found =
                                    read(
                                                    Stream.of(
                                                                    owner == null
                                                                            ? candidate
                                                                            : AvailableRows.rowKey(
                                                                                    table, owner),
                                                                    candidate)
                                                            .distinct()
                                                            .toList())
                                            .stream()
                                            .filter(row -> claimsOf.apply(row).contains(claim))
                                            .toList();
                            if (found.isEmpty()) separate.delete(main, claim);
                            else separate.put(main, claim, CellIndex.pointer(found.getFirst().key));
                            return found;
                        });
        if (holders.size() < 2) return;
        requireCausedByLoss(claim);
        delete(holders.getLast(), Conflict.Kind.DUPLICATE);
    }

    /// Expressions can also give duplicates because a function has changed, which must cost no row.
    private void requireCausedByLoss(Bytes claim) {
        for (IndexDefinition key : format.constraints().uniqueKeys())
            if (key.storageId() == claim.intAt(0)
                    && !key.isSimple()
                    && !format.constraints().areUnchecked())
                throw SqlErrors.of(
                                SqlState.UNIQUE_VIOLATION,
                                "two rows of table \"%s\" have the same key in unique index \"%s\"",
                                table.name(),
                                key.name())
                        .withHint("Change or delete one of them.");
    }
}
