package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.ErrorCode;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TablePartitions;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A SQL table with `partitioning = 'directory'`, as a command names it.
///
/// @param name as grants have it: `shop/public/orders`
public record SqlDirectoryTable(String name, TablePartitions partitions) {
    /// See [NamedSqlTable#find]. Databases that the client may not read are left out.
    public static Optional<SqlDirectoryTable> find(CapstanClient client, String typed) {
        List<NamedSqlTable> all =
                databases(client).stream()
                        .flatMap(database ->
                                NamedSqlTable.in(database, catalog(client, database)).stream())
                        .filter(table -> table.definition().storage().isDirectory())
                        .toList();
        return NamedSqlTable.find(all, typed)
                .map(table ->
                        new SqlDirectoryTable(
                                table.path(), new TablePartitions(table.definition())));
    }

    /// Whether any of these key-value tables belongs to SQL.
    public static boolean mayExistAmong(List<String> tables) {
        return tables.stream().anyMatch(KeyspaceNames::belongsToSql);
    }

    private static List<String> databases(CapstanClient client) {
        return client.tables().stream()
                .map(TableEntry::name)
                .filter(KeyspaceNames::isDirectory)
                .flatMap(name -> KeyspaceNames.databaseOf(name).stream())
                .distinct()
                .toList();
    }

    private static SqlCatalog catalog(CapstanClient client, String database) {
        Table main = client.table(KeyspaceNames.ofDatabase(database));
        Map<Bytes, Bytes> rows = new TreeMap<>();
        try {
            client.transact(
                            TransactionOptions.READ_ONLY,
                            tx ->
                                    Stream.of(
                                                    StorageKeys.CATALOG_VERSION,
                                                    StorageKeys.CATALOG_ENTRIES)
                                            .flatMap(prefix -> tx.scanPrefix(main, prefix).stream())
                                            .toList())
                    .forEach(row -> rows.put(row.key(), row.value()));
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.PERMISSION_DENIED)) throw failure;
        }
        return new StoredCatalog(main.name(), rows).catalog();
    }

    /// The key-value table that has its rows and its directory.
    public String keyspace() {
        return partitions.table().storage().keyspace().name();
    }

    /// About the indexes that do not move with the partitions.
    public List<String> warnings() {
        return partitions.indexesOutside().stream().map(partitions::warning).toList();
    }

    /// The directory's name for a value of the first key column, which is read as SQL reads it.
    public String partition(String value) {
        TableColumn column =
                partitions
                        .column()
                        .orElseThrow(() ->
                                CapstanException.refused(
                                        ErrorCode.MALFORMED,
                                        name + " has no partitions until it has a primary key"));
        try {
            Object parsed = TextFormat.parse(column.type(), value, TypeContext.UTC);
            return TextFormat.format(column.type(), parsed, TypeContext.UTC);
        } catch (SqlException invalid) {
            throw CapstanException.refused(
                    ErrorCode.MALFORMED,
                    "a partition of "
                            + name
                            + " is a value of its column \""
                            + column.name()
                            + "\": "
                            + invalid.getMessage());
        }
    }
}
