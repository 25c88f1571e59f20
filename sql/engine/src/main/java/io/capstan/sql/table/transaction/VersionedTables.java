package io.capstan.sql.table.transaction;

import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The committed tables that a session writes or locks, with their [TableVersionRow]s. It resolves
/// each once, and forgets all when it is asked about another catalog.
final class VersionedTables {
    /// For one more, all are forgotten.
    private static final int MAX_TABLES = 64;

    record Table(TableDefinition definition, TableVersionRow row) {}

    private final Map<Integer, Table> byOid = new LinkedHashMap<>();
    private @Nullable SqlCatalog catalog;
    private @Nullable Table latest;

    /// Null unless the catalog has such a table with a version row.
    @Nullable Table find(SqlCatalog committed, int oid) {
        if (!committed.equals(catalog)) {
            catalog = committed;
            byOid.clear();
            latest = null;
        }
        if (latest != null && latest.definition.oid() == oid) return latest;
        latest = byOid.get(oid);
        if (latest == null
                && committed.entry(oid).orElse(null) instanceof TableDefinition table
                && TableVersionRow.existsFor(table)) {
            latest = new Table(table, TableVersionRow.of(table));
            if (byOid.size() == MAX_TABLES) byOid.clear();
            byOid.put(oid, latest);
        }
        return latest;
    }

    /// The same as [TableVersionRow#of].
    @SuppressWarnings(
            "ReferenceEquality") // Comparing the definitions would cost more than it saves.
    TableVersionRow rowOf(TableDefinition table) {
        return latest != null && latest.definition == table
                ? latest.row
                : TableVersionRow.of(table);
    }

    /// The same as [TableVersionRow#isCurrentIn].
    boolean isCurrent(TableVersionRow row, SqlCatalog committed) {
        Table table = find(committed, row.tableOid());
        return (table != null && table.row.version() == row.version())
                || row.isCurrentIn(committed);
    }
}
