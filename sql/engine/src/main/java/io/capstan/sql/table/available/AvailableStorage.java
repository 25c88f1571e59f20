package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.WriteTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows of an available table outside transactions, for schema changes and jobs. As a
/// [WriteTarget] it fills storage that no other session knows yet.
public final class AvailableStorage implements WriteTarget {
    private static final int PAGE_ROWS = 1_024;

    private final Database database;
    private final TableDefinition table;
    private final String keyspace;
    private final RowCells format;
    final KvCells store;

    public AvailableStorage(Database database, TableDefinition table) {
        this.database = database;
        this.table = table;
        keyspace = table.storage().keyspace().name();
        format = new RowCells(table);
        store = database.store().cells(database.keyspace(), database.waitLimit());
    }

    public KvPage scan(KvScan scan) {
        KvPage page =
                CellLayout.scan(table, scan, stored -> store.scan(stored, ReadLevel.of(null)));
        List<KvPage.Entry> rows = new ArrayList<>();
        for (KvPage.Entry entry : page.entries()) {
            Bytes row = format.row(Cells.decode(entry.value()));
            if (row != null) rows.add(new KvPage.Entry(entry.key(), row));
        }
        return new KvPage(rows, page.continuation());
    }

    @Override
    public List<@Nullable Bytes> lockForWrite(List<Bytes> keys) {
        return new Claims(table)
                .read(
                        keys,
                        claims ->
                                database.store().conversions().getAll(database.keyspace(), claims),
                        this::rows);
    }

    private List<@Nullable Bytes> rows(List<Bytes> keys) {
        List<@Nullable Bytes> rows = new ArrayList<>();
        for (Cells cells :
                store.getAll(
                        keyspace,
                        keys.stream().map(key -> CellLayout.storedKey(table, key)).toList(),
                        ReadLevel.of(null))) rows.add(format.row(cells));
        return rows;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        write(values, 1);
    }

    /// The rows replace those with lower timestamps.
    public void write(Map<Bytes, @Nullable Bytes> values, long timestamp) {
        var claims = new Claims(table);
        if (claims.areAmong(values.keySet())) {
            KvIngest main = database.store().ingest(database.keyspace(), database.waitLimit());
            values.forEach((key, owner) -> {
                if (!claims.isClaim(key)) return;
                if (owner == null) main.delete(key);
                else main.put(key, owner);
            });
            main.flush();
        }
        store.load(
                keyspace,
                claims.rowsAmong(values.keySet()).stream()
                        .flatMap(key ->
                                format
                                        .replacing(
                                                key,
                                                values.get(key),
                                                timestamp,
                                                () -> store.owners(keyspace).recent())
                                        .stream())
                        .toList());
    }

    /// SQL's keys with encoded cells. It reads a page when that is needed.
    Stream<List<KvPage.Entry>> pages(Function<KvScan, KvPage> source) {
        var cursor =
                new KvCursor(
                        scan -> CellLayout.scan(table, scan, source),
                        KvScan.ofPrefix(
                                keyspace, StorageKeys.prefix(table.storage().id()), PAGE_ROWS));
        return Stream.generate(
                        () -> {
                            database.waitLimit().check();
                            return cursor.nextPage();
                        })
                .takeWhile(page -> !page.isEmpty());
    }

    @Override
    public boolean limitsWrites() {
        return false;
    }

    /// Waits until some replica has each write that was made for an earlier definition.
    void settle() {
        store.excludeEarlierWriters(List.of(keyspace), table.version());
        store.completeBatches();
    }

    /// Gives the rows of all replicas their entries in these indexes. An entry is no older than
    /// now, because a restore may have brought its deletion.
    public void fill(List<Integer> storageIds) {
        fill(storageIds, store::scanAllReplicas);
    }

    /// The same for storage that only loads have written, and they to all replicas.
    public void fillUnpublished(List<Integer> storageIds) {
        fill(storageIds, scan -> store.scan(scan, ReadLevel.of(null)));
    }

    private void fill(List<Integer> storageIds, Function<KvScan, KvPage> source) {
        List<CellIndex> indexes =
                format.indexes().stream()
                        .filter(index -> storageIds.contains(index.stored().storageId()))
                        .toList();
        if (indexes.isEmpty()) return;
        pages(source)
                .forEach(page -> {
                    List<Mutation.Put> entries = new ArrayList<>();
                    for (KvPage.Entry row : page) {
                        Cells cells = Cells.decode(row.value());
                        long timestamp =
                                Math.max(
                                        RowCells.newestTimestamp(cells),
                                        database.unixMicros() * 1_000);
                        Bytes values = format.row(cells);
                        for (CellIndex index : indexes)
                            entries.addAll(index.entries(row.key(), values, timestamp));
                    }
                    store.load(keyspace, entries);
                    database.waitLimit().batchEnded(0, page.size());
                });
    }

    /// Deletes earlier rows or entries of the table. The store keeps the keyspace that it has read,
    /// so `isGarbage` is asked after that: a later restore creates another.
    public void remove(int storageId, BooleanSupplier isGarbage) {
        new KvCursor(
                        scan -> store.scan(scan, ReadLevel.of(null)),
                        KvScan.of(keyspace, KeyRange.ALL, PAGE_ROWS))
                .forEachPage(page -> {
                    long startMicros = database.unixMicros();
                    List<KvPage.Entry> unused =
                            page.stream()
                                    .filter(row ->
                                            CellLayout.sqlKey(row.key())
                                                    .startsWith(StorageKeys.prefix(storageId)))
                                    .toList();
                    if (!unused.isEmpty() && isGarbage.getAsBoolean())
                        store.delete(keyspace, unused);
                    database.waitLimit()
                            .batchEnded(database.unixMicros() - startMicros, unused.size());
                });
    }
}
