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
        if (!main.equals(name)) {
            var _ = get(main);
        }
        table = keyspaces.table(name);
        requireSame(main);
        tables.put(name, table);
        return table;
    }

    void requireSame(String name) {
        Table used = tables.get(name);
        if (used != null && !keyspaces.table(name).id().equals(used.id()))
            throw Keyspaces.replaced(name);
    }
}
