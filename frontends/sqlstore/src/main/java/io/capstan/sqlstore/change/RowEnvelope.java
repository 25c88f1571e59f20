package io.capstan.sqlstore.change;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Row;
import io.capstan.sql.function.json.JsonConstruction;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.RowFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.json.JsonText;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Writes the changes of a table with one definition in Debezium's envelope. Values are as
/// `to_json` writes them in UTC, so numbers keep all their digits.
final class RowEnvelope {
    private final TableDefinition root;
    private final TableDefinition table;
    private final RowFormat format;
    private final Bytes prefix;
    private final String source;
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
        source =
                "\"connector\":\"capstan\",\"db\":"
                        + JsonText.quote(database)
                        + ",\"schema\":"
                        + JsonText.quote(schema)
                        + ",\"table\":"
                        + JsonText.quote(root.name());
    }

    /// Empty if the change is of no row of the table: of an index entry among its partitions, of a
    /// copy of a version row, or of a row that one transaction has inserted and deleted.
    Optional<String> of(FeedChange change, long nowMillis, IntPredicate hiddenColumns) {
        Bytes key = PartitionedKeys.original(change.key());
        Optional<Row> before = change.previous().filter(RowEnvelope::isRow);
        Optional<Row> after = change.row().filter(RowEnvelope::isRow);
        if (!key.startsWith(prefix) || (before.isEmpty() && after.isEmpty()))
            return Optional.empty();
        String op =
                change.isFromScan() ? "r" : before.isEmpty() ? "c" : after.isEmpty() ? "d" : "u";
        return Optional.of(
                "{\"before\":"
                        + json(key, before, hiddenColumns)
                        + ",\"after\":"
                        + json(key, after, hiddenColumns)
                        + ",\"source\":{"
                        + source
                        + ",\"snapshot\":\""
                        + change.isFromScan()
                        + "\",\"ts_ms\":"
                        + change.time().millis()
                        + ",\"time\":\""
                        + change.time().value()
                        + "\"},\"op\":\""
                        + op
                        + "\",\"ts_ms\":"
                        + nowMillis
                        + "}");
    }

    private static boolean isRow(Row stored) {
        return !VersionCopy.isCopy(stored.key(), stored.value());
    }

    private String json(Bytes key, Optional<Row> row, IntPredicate hiddenColumns) {
        if (row.isEmpty()) return "null";
        @Nullable Object[] values = format.decode(key, row.get().value(), allColumns);
        StringJoiner object = new StringJoiner(",", "{", "}");
        for (int place = 0; place < shownColumns.length; place++) {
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
