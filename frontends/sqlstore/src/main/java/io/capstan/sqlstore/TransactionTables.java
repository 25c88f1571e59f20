package io.capstan.sqlstore;

import io.capstan.client.net.Table;
import java.util.LinkedHashMap;
import java.util.Map;

/// The tables of one transaction. A name keeps its meaning until the transaction ends, so it never
/// mixes two databases that had the same name.
final class TransactionTables {
    private final Keyspaces keyspaces;
    private final Map<String, Table> tables = new LinkedHashMap<>();

    TransactionTables(Keyspaces keyspaces) {
        this.keyspaces = keyspaces;
    }

    Table get(String name) {
        Table table = tables.get(name);
        if (table != null) return table;
        String main = Keyspaces.mainOf(name);
        Table database = main.equals(name) ? null : get(main);
        table = keyspaces.table(name);
        if (database != null && !keyspaces.table(main).id().equals(database.id()))
            throw Keyspaces.replaced(main);
        tables.put(name, table);
        return table;
    }
}
