package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import java.util.Map;
import java.util.TreeMap;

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
