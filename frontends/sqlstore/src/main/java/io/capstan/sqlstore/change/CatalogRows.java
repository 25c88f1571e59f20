package io.capstan.sqlstore.change;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// The catalog of a SQL database, as a client of the native port reads it.
///
/// @param written by key, when each entry was committed
public record CatalogRows(SqlCatalog catalog, Map<Bytes, HybridTime> written) {
    public static CatalogRows read(CapstanClient client, String database) {
        String keyspace = KeyspaceNames.ofDatabase(database);
        Map<Bytes, Bytes> rows = new TreeMap<>();
        Map<Bytes, HybridTime> written = new TreeMap<>();
        client.table(keyspace)
                .scan(
                        StorageKeys.CATALOG_ENTRIES,
                        StorageKeys.CATALOG_ENTRIES.prefixEnd(),
                        ReadOptions.at(Consistency.LINEARIZABLE),
                        row -> {
                            rows.put(row.key(), row.value());
                            written.put(row.key(), row.version());
                        });
        return new CatalogRows(StoredCatalog.ofEntries(keyspace, rows), written);
    }

    /// The names of all databases that have stored anything.
    public static List<String> databases(CapstanClient client) {
        return client.tables().stream()
                .map(TableEntry::name)
                .flatMap(name ->
                        KeyspaceNames.databaseOf(name)
                                .filter(database -> KeyspaceNames.ofDatabase(database).equals(name))
                                .stream())
                .toList();
    }

    /// Tests by its oid whether an entry is unchanged since that time.
    public IntPredicate writtenBy(HybridTime time) {
        return oid ->
                !written.getOrDefault(StorageKeys.catalogEntry(oid), HybridTime.ZERO).isAfter(time);
    }
}
