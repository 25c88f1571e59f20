package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.SqlCatalog;
import java.util.LinkedHashMap;
import java.util.Map;

/// The newest committed catalog of each database that any session of this node has seen.
///
/// Sessions use it from many threads. An update can be lost in a race; that only costs a read,
/// because every statement verifies the version of its catalog.
public final class CatalogCache {
    /// Beyond this many databases, the one that changed longest ago is forgotten.
    private static final int MAX_DATABASES = 256;

    private volatile Map<String, SqlCatalog> newest = new LinkedHashMap<>();

    /// It also belongs to the node, and is used with every catalog.
    final TransactionIds.Askers askers = new TransactionIds.Askers();

    SqlCatalog get(String database) {
        return newest.getOrDefault(database, SqlCatalog.INITIAL);
    }

    void offer(String database, SqlCatalog catalog) {
        if (catalog.version() <= get(database).version()) return;
        var changed = new LinkedHashMap<>(newest);
        changed.putLast(database, catalog);
        if (changed.size() > MAX_DATABASES) changed.pollFirstEntry();
        newest = changed;
    }

    void forget(String database) {
        var changed = new LinkedHashMap<>(newest);
        changed.remove(database);
        newest = changed;
    }
}
