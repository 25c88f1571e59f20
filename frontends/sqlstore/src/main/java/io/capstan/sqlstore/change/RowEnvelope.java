package io.capstan.sqlstore.change;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.function.json.JsonConstruction;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.RowFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.KeyDecoding;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.json.JsonText;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the changes of a table with one definition in Debezium's envelope. Values are as
/// `to_json` writes them in UTC, so numbers keep all their digits.
final class RowEnvelope {
    private final TableDefinition root;
    private final TableDefinition table;
    private final RowFormat format;
    private final @Nullable RowCells cells;
    private final Bytes prefix;
    final String source;
    private final int[] allPlaces;
    private final int[] keyPlaces;
    private final int[] shownColumns;
    private final BitSet allColumns = new BitSet();

    /// The rows are stored in `table`, and shown with the name and columns of `root`: that table,
    /// or an ancestor.
    RowEnvelope(String database, SqlCatalog catalog, TableDefinition root, TableDefinition table) {
        this.root = root;
        this.table = table;
        String schema = catalog.schema(root.schemaOid()).name();
        format = new StoredTable(schema, table).format();
        List<String> names = table.columns().stream().map(TableColumn::name).toList();
        shownColumns =
                root.columns().stream().mapToInt(column -> names.indexOf(column.name())).toArray();
        prefix = StorageKeys.prefix(table.storage().id());
        allColumns.set(0, table.columns().size());
        allPlaces = IntStream.range(0, shownColumns.length).toArray();
        // The rows of an inheriting table may repeat the keys of its parent.
        keyPlaces =
                table.oid() == root.oid() || table.isPartition()
                        ? keyColumns(root)
                                .mapToInt(column -> root.position(column.number()))
                                .toArray()
                        : new int[0];
        source =
                "\"db\":"
                        + JsonText.quote(database)
                        + ",\"schema\":"
                        + JsonText.quote(schema)
                        + ",\"table\":"
                        + JsonText.quote(root.name())
                        + (table.hasCells() ? ",\"merged\":true" : "");
        cells = table.hasCells() ? new RowCells(table) : null;
    }

    /// None for a deferrable key, which one transaction can pass from row to row. Of a deleted row
    /// an available table keeps only the stored key, so that must give the values.
    static Stream<TableColumn> keyColumns(TableDefinition table) {
        return table.primaryKey().stream()
                .filter(key ->
                        !table.hasCells()
                                || KeyFormat.of(table, key).types().stream()
                                        .allMatch(KeyDecoding::isExact))
                .flatMap(key -> key.parts().stream())
                .map(part -> table.column(part.column()));
    }

    /// Adds the values in chunks that [#of] needs. The row after the change is current at `time`.
    void addLargeValues(FeedChange change, HybridTime time, ChangedValues large) {
        change.row().ifPresent(row -> addLargeValues(row, time, large));
        change.previous().ifPresent(row -> addLargeValues(row, time.previous(), large));
    }

    private void addLargeValues(Row row, HybridTime time, ChangedValues large) {
        if (!ChunkedValue.anyIn(row.value())) return;
        Bytes key = PartitionedKeys.original(row.key());
        if (!key.startsWith(prefix)) return;
        for (ChunkedValue value :
                ChunkedValue.allIn(table.storage().keyspace().name(), key, row.value()))
            if (table.position(value.column()) >= 0)
                large.add(value, table.column(value.column()).type(), time);
    }

    /// Empty if the change is of no row of the table: of an index entry among its partitions, of a
    /// copy of a version row, or of a row that one transaction has inserted and deleted.
    Optional<RowChange> of(
            FeedChange change, HybridTime time, IntPredicate hiddenColumns, ChangedValues large) {
        Bytes key = PartitionedKeys.original(change.key());
        Optional<Row> before = change.previous().filter(RowEnvelope::isRow);
        Optional<Row> after = change.row().filter(RowEnvelope::isRow);
        if (!key.startsWith(prefix) || (before.isEmpty() && after.isEmpty()))
            return Optional.empty();
        Optional<@Nullable Object[]> old =
                before.map(row -> format.decode(key, row.value(), allColumns, large::get));
        Optional<@Nullable Object[]> current =
                after.map(row -> format.decode(key, row.value(), allColumns, large::get));
        return Optional.of(
                new RowChange(
                        RowChange.opOf(change, before.isPresent(), after.isPresent()),
                        keyOf(key, current.or(() -> old), hiddenColumns),
                        keyOf(key, old.or(() -> current), hiddenColumns),
                        json(old, allPlaces, hiddenColumns),
                        json(current, allPlaces, hiddenColumns),
                        source,
                        time));
    }

    /// The state of a row of an available table. Empty for other keys, and for an update that the
    /// replica has got before its insert.
    Optional<RowChange> ofMerged(FeedChange change, HybridTime time, IntPredicate hiddenColumns) {
        Bytes key = CellLayout.sqlKey(change.key());
        if (!key.startsWith(prefix)) return Optional.empty();
        Cells merged = Cells.decode(change.row().orElseThrow().value());
        Optional<@Nullable Object[]> row =
                Optional.ofNullable(Objects.requireNonNull(cells).row(merged))
                        .map(value -> format.decode(key, value, allColumns));
        if (row.isEmpty() && !merged.hasRowDeletion()) return Optional.empty();
        String shownKey = keyOf(key, Optional.of(keyValues(key)), hiddenColumns);
        return Optional.of(
                new RowChange(
                        row.isEmpty() ? 'd' : change.isFromScan() ? 'r' : 'u',
                        shownKey,
                        shownKey,
                        row.isEmpty() ? shownKey : RowChange.NO_ROW,
                        json(row, allPlaces, hiddenColumns),
                        source,
                        time));
    }

    private @Nullable Object[] keyValues(Bytes key) {
        KeyFormat parts = KeyFormat.of(table, table.primaryKey().orElseThrow());
        var in = new WireReader(key.slice(prefix.length(), key.length()));
        @Nullable Object[] row = new Object[table.columns().size()];
        for (int i = 0; i < keyPlaces.length; i++)
            row[keyPlaces[i]] =
                    KeyDecoding.read(in, parts.types().get(i), parts.parts().get(i).descending());
        return row;
    }

    /// The stored key of an inheriting table may have columns that the reader must not see.
    private String keyOf(
            Bytes stored, Optional<@Nullable Object[]> row, IntPredicate hiddenColumns) {
        return keyPlaces.length > 0
                ? json(row, keyPlaces, hiddenColumns)
                : "{\"_row\":\"" + UUID.nameUUIDFromBytes(stored.toArray()) + "\"}";
    }

    private static boolean isRow(Row stored) {
        return !VersionCopy.isCopy(stored.key(), stored.value());
    }

    private String json(
            Optional<@Nullable Object[]> row, int[] places, IntPredicate hiddenColumns) {
        if (row.isEmpty()) return RowChange.NO_ROW;
        @Nullable Object[] values = row.get();
        StringJoiner object = new StringJoiner(",", "{", "}");
        for (int place : places) {
            if (hiddenColumns.test(root.columns().get(place).number())) continue;
            int i = shownColumns[place];
            TableColumn column = table.columns().get(i);
            object.add(
                    JsonText.quote(column.name())
                            + ":"
                            + JsonConstruction.toJson(column.type(), values[i], TypeContext.UTC));
        }
        // A `json` value keeps its line breaks, which can only be between its tokens.
        return object.toString().replace('\n', ' ').replace('\r', ' ');
    }
}
