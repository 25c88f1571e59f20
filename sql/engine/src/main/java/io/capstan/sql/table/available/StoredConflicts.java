package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestLimits;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.Conflict;
import io.capstan.sql.cell.ReferenceNotes;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowConflicts;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.Slots;
import io.capstan.sql.table.transaction.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// The conflicts of an available table. They are stored in its rows, so each method reads all of
/// these.
public final class StoredConflicts {

    /// `key` is SQL's.
    public record OfRow(Bytes key, Cells cells, RowConflicts conflicts) {}

    private final Database database;
    private final TableDefinition table;
    private final RowCells format;
    private final KvCells store;

    public StoredConflicts(Database database, TableDefinition table) {
        this.database = database;
        this.table = table;
        format = new RowCells(table);
        store = database.store().cells(database.keyspace(), database.waitLimit());
    }

    /// It reads a page when its rows are needed.
    public Stream<List<OfRow>> pages(ReadLevel level) {
        return pages(scan -> store.scan(scan, level));
    }

    private Stream<List<OfRow>> pages(Function<KvScan, KvPage> source) {
        return new AvailableStorage(database, table)
                .pages(source)
                .map(page -> {
                    long now = database.unixMicros();
                    return page.stream()
                            .map(row -> {
                                Cells cells = Cells.decode(row.value());
                                return new OfRow(
                                        row.key(), cells, new RowConflicts(format, cells, now));
                            })
                            .toList();
                });
    }

    /// By their [tags][Slots#tagOf], which two nodes seldom share.
    public Map<Bytes, String> nodeNames() {
        Map<Bytes, String> names = new TreeMap<>();
        for (String name : store.nodeNames())
            names.merge(Slots.tagOf(name), name, (one, other) -> one + " or " + other);
        return names;
    }

    /// Fails with `UNAVAILABLE` while a replica is away.
    void sweep() {
        pages(store::scanAllReplicas)
                .forEach(page -> {
                    long startMicros = database.unixMicros();
                    load(table, page, row -> row.conflicts.sweep());
                    store.countConflicts(
                            page.stream().mapToInt(row -> row.conflicts.toSweep().size()).sum());
                    database.waitLimit().batchEnded(database.unixMicros() - startMicros, 0);
                });
    }

    /// Records them in the table's new storage. Returns how many have lost their values, or their
    /// row.
    public long copyTo(TableDefinition copy) {
        if (!database.store().allows(Feature.CONCURRENT_VALUES)) return 0;
        List<Integer> key = table.primaryKey().orElseThrow().columns();
        boolean keepsKeys =
                key.equals(copy.primaryKey().orElseThrow().columns())
                        && key.stream().allMatch(column -> keepsType(column, copy));
        long[] incomplete = {0};
        pages(ReadLevel.of(null))
                .forEach(page ->
                        load(
                                copy,
                                page,
                                row -> {
                                    List<Conflict> kept = new ArrayList<>();
                                    for (Conflict conflict : row.conflicts.all()) {
                                        if (!conflict.belongsTo(copy)) continue;
                                        boolean isWhole =
                                                keepsKeys
                                                        && (conflict.column() == Cell.ROW
                                                                || keepsType(
                                                                        conflict.column(), copy));
                                        if (!isWhole) incomplete[0]++;
                                        if (keepsKeys)
                                            kept.add(isWhole ? conflict : conflict.withoutValues());
                                    }
                                    Cells notes =
                                            keepsKeys ? notesFor(copy, row.cells) : Cells.NONE;
                                    return kept.isEmpty()
                                            ? notes
                                            : notes.merge(
                                                    new RowConflicts(
                                                                    format,
                                                                    Cells.NONE,
                                                                    database.unixMicros())
                                                            .record(kept));
                                }));
        return incomplete[0];
    }

    /// The copy may have orphans that no sweep has met yet.
    private Cells notesFor(TableDefinition copy, Cells row) {
        Cells notes = Cells.NONE;
        for (ForeignKey key : table.foreignKeys())
            if (copy.foreignKeys().stream().anyMatch(its -> its.oid() == key.oid())
                    && key.columns().stream().allMatch(column -> keepsType(column, copy)))
                notes = notes.merge(new ReferenceNotes(format, key).toCopy(row));
        return notes;
    }

    private boolean keepsType(int column, TableDefinition copy) {
        return table.column(column).type().equals(copy.column(column).type());
    }

    private void load(TableDefinition target, List<OfRow> page, Function<OfRow, Cells> cellsOf) {
        List<Mutation.Put> puts = new ArrayList<>();
        for (OfRow row : page) {
            Cells cells = cellsOf.apply(row);
            if (cells.isEmpty()) continue;
            for (Bytes part : cells.encodeInParts(RequestLimits.MAX_VALUE_BYTES))
                puts.add(
                        new Mutation.Put(
                                CellLayout.storedKey(
                                        target,
                                        StorageKeys.prefix(target.storage().id())
                                                .concat(CellIndex.pointer(row.key))),
                                part));
        }
        store.load(keyspaceOf(target), puts);
    }

    private static String keyspaceOf(TableDefinition table) {
        return table.storage().keyspace().name();
    }
}
