package io.capstan.backup.cluster;

import io.capstan.backup.BackupException;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.table.transaction.KeyspaceNames;
import io.capstan.sql.table.transaction.StorageCleaner;
import io.capstan.sql.table.transaction.StorageKeys;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The catalog rows of a saved SQL database: its definitions, its garbage records and its next id.
///
/// A restore writes them last and in one transaction. Until then the database looks empty, and the
/// engine cannot take restored rows for garbage.
public final class SqlCatalog {
    private static final List<Bytes> VISIBLE_PREFIXES =
            List.of(
                    StorageKeys.CATALOG_VERSION,
                    StorageKeys.CATALOG_ENTRIES,
                    StorageKeys.GARBAGE,
                    StorageCleaner.EPOCH);

    private final Map<Bytes, Bytes> rows = new TreeMap<>();

    /// Reads the start of a database's main table. `newName` maps the tables that the rows name.
    public SqlCatalog(RowCursor saved, UnaryOperator<String> newName) {
        Bytes internal = StorageKeys.prefix(0);
        for (SavedRow row = saved.next();
                row != null && row.routingKey().startsWith(internal);
                row = saved.next())
            if (isCatalogRow(row) && !row.routingKey().equals(StorageCleaner.EPOCH))
                rows.put(
                        row.routingKey(),
                        renamed(row.routingKey(), row.values().getFirst().bytes(), newName));
    }

    /// Whether this is the main table of a database, `sql.NAME`.
    public static boolean isIn(String table) {
        return KeyspaceNames.belongsToSql(table)
                && KeyspaceNames.isValidDatabaseName(table.substring(table.indexOf('.') + 1));
    }

    public static boolean isCatalogRow(SavedRow row) {
        for (Bytes prefix : VISIBLE_PREFIXES) if (row.routingKey().startsWith(prefix)) return true;
        return row.routingKey().equals(StorageKeys.NEXT_ID);
    }

    private static Bytes renamed(Bytes key, Bytes value, UnaryOperator<String> newName) {
        if (key.startsWith(StorageKeys.GARBAGE)) return Bytes.utf8(newName.apply(value.utf8()));
        TableDefinition table = definition(key, value);
        if (table == null) return value;
        TableStorage storage = table.storage();
        Keyspace old = storage.keyspace();
        var keyspace =
                new Keyspace(
                        newName.apply(old.name()),
                        old.ordered(),
                        old.transactional(),
                        old.conditional());
        return CatalogCodec.encode(
                table.withStorage(new TableStorage(keyspace, storage.id(), storage.options())));
    }

    private static @Nullable TableDefinition definition(Bytes key, Bytes value) {
        return key.startsWith(StorageKeys.CATALOG_ENTRIES)
                        && CatalogCodec.decode(value) instanceof TableDefinition table
                ? table
                : null;
    }

    /// Refuses a catalog of the past that needs other tables than these.
    public void requireStorageIn(Set<String> tables) {
        rows.forEach((key, value) -> {
            TableDefinition table = definition(key, value);
            if (table != null && !tables.contains(table.storage().keyspace().name()))
                throw new BackupException(
                        "SQL table %s was dropped together with its old versions; name a later"
                                + " time, or restore a backup",
                        table.name());
        });
    }

    /// Whether the database has no other definitions than these.
    public boolean includesDefinitionsOf(CapstanClient client, Table database) {
        return client.transact(tx -> tx.scanPrefix(database, StorageKeys.CATALOG_ENTRIES)).stream()
                .allMatch(row -> Objects.equals(row.value(), rows.get(row.key())));
    }

    /// Makes the database look empty.
    public static void remove(CapstanClient client, Table database) {
        var _ =
                client.transact(tx -> {
                    for (Bytes prefix : VISIBLE_PREFIXES)
                        tx.scanPrefix(database, prefix)
                                .forEach(row -> tx.delete(database, row.key()));
                    return true;
                });
    }

    public void publish(CapstanClient client, Table database) {
        var _ =
                client.transact(tx -> {
                    rows.forEach((key, value) ->
                            tx.put(database, key, published(tx, database, key, value)));
                    return true;
                });
    }

    /// Two numbers must not go back. Nodes cache the catalog with the highest version, which
    /// follows the clock in microseconds, and sessions may still hold ids that they have reserved.
    private static Bytes published(Transaction tx, Table database, Bytes key, Bytes saved) {
        boolean isVersion = key.equals(StorageKeys.CATALOG_VERSION);
        if (!isVersion && !key.equals(StorageKeys.NEXT_ID)) return saved;
        long highest =
                Math.max(
                        saved.longAt(0),
                        tx.get(database, key).map(row -> row.value().longAt(0)).orElse(0L));
        return Bytes.ofLong(
                isVersion ? Math.max(highest + 1, tx.id().startMillis() * 1000) : highest);
    }
}
