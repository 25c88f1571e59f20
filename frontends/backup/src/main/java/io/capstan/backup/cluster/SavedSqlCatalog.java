package io.capstan.backup.cluster;

import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the SQL engine's own rows, which are at the start of a database's main table.
public final class SavedSqlCatalog {
    public static final KeyRange RANGE =
            new KeyRange(StoredCatalog.PREFIX, StoredCatalog.PREFIX.prefixEnd());

    private SavedSqlCatalog() {}

    /// Whether this is the main table of a database, `sql.NAME`.
    public static boolean isIn(String table) {
        return KeyspaceNames.belongsToSql(table)
                && KeyspaceNames.isValidDatabaseName(table.substring(table.indexOf('.') + 1));
    }

    /// The saved rows, for the database whose main table is `table`.
    public static StoredCatalog read(RowCursor saved, String table) {
        Map<Bytes, Bytes> rows = new TreeMap<>();
        for (SavedRow row = saved.next();
                row != null && row.routingKey().startsWith(StoredCatalog.PREFIX);
                row = saved.next()) rows.put(row.routingKey(), row.values().getFirst().bytes());
        return new StoredCatalog(table, rows);
    }

    private static SavedRow row(Bytes key, @Nullable Bytes value) {
        return new SavedRow(
                key,
                value == null ? List.of() : List.of(new SavedRow.Value(value, HybridTime.ZERO)));
    }

    /// The main table, which has the catalog `saved`, with a layer that makes it `amended`.
    public static SavedTable amend(
            SavedTable main, StoredCatalog saved, StoredCatalog amended, BackupWriter writer) {
        Map<Bytes, Bytes> after = amended.rows(StoredCatalog.PREFIX);
        Map<Bytes, Bytes> before = saved.rows(StoredCatalog.PREFIX);
        List<SavedRow> changes =
                Stream.concat(before.keySet().stream(), after.keySet().stream())
                        .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                        .sorted()
                        .distinct()
                        .map(key -> row(key, after.get(key)))
                        .toList();
        return main.withChanges(
                writer.amend(changes, main.partitioning()),
                main.rows() + after.size() - before.size());
    }

    static StoredCatalog read(Transaction transaction, Table table) {
        return of(table, rows(transaction, table));
    }

    static Map<Bytes, Row> rows(Transaction transaction, Table table) {
        Map<Bytes, Row> rows = new TreeMap<>();
        transaction
                .scanPrefix(table, StoredCatalog.PREFIX)
                .forEach(row -> rows.put(row.key(), row));
        return rows;
    }

    static StoredCatalog of(Table table, Map<Bytes, Row> rows) {
        Map<Bytes, Bytes> values = new TreeMap<>();
        rows.forEach((key, row) -> values.put(key, row.value()));
        return new StoredCatalog(table.name(), values);
    }
}
