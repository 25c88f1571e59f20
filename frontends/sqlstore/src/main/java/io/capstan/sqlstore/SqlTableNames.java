package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.policy.ShortCard;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.cell.MergeCard;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds out which SQL tables the key-value tables `sql.NAME.*` hold, to show them to people.
public final class SqlTableNames {
    /// Names are wanted most when the cluster is in trouble, so any replica may answer.
    private static final ReadOptions ANY_REPLICA =
            ReadOptions.at(Consistency.EVENTUAL).withDeadline(Duration.ofSeconds(2));

    private SqlTableNames() {}

    /// By the name of the key-value table. It lacks those whose database this client cannot read at
    /// present.
    public static Map<String, String> read(CapstanClient client, Collection<TableEntry> tables) {
        Map<String, String> names = new TreeMap<>();
        List<String> databases =
                tables.stream()
                        .flatMap(table -> StoredTableNames.databaseOf(table.name()).stream())
                        .distinct()
                        .toList();
        try {
            for (String database : databases)
                names.putAll(StoredTableNames.of(database, catalog(client, database)));
        } catch (CapstanException | MalformedDataException _) {
            // Further databases would probably fail too, each after its deadline.
        }
        return names;
    }

    /// The tables under the names that people know. Requests need the original names.
    public static List<TableEntry> renamed(CapstanClient client, List<TableEntry> tables) {
        Map<String, String> names = read(client, tables);
        return tables.stream()
                .map(table ->
                        new TableEntry(
                                table.id(),
                                names.getOrDefault(table.name(), table.name()),
                                table.policy()))
                .toList();
    }

    /// The tables with isolation that SQL reads below `linearizable` unless it is told otherwise,
    /// by name.
    public static SortedMap<String, Consistency> withWeakLevels(CapstanClient client) {
        SortedMap<String, Consistency> levels = new TreeMap<>();
        for (TableEntry stored : client.tables()) {
            Keyspace keyspace = Keyspace.of(stored.name(), stored.policy());
            Consistency level = stored.policy().consistency();
            if (!keyspace.transactional()
                    || keyspace.isOfGateway()
                    || level instanceof Consistency.Linearizable) continue;
            if (!KeyspaceNames.belongsToSql(stored.name())) levels.put(stored.name(), level);
            KeyspaceNames.databaseOf(stored.name())
                    .ifPresent(database ->
                            namesIn(client, database, stored.name())
                                    .forEach(name -> levels.put(name, level)));
        }
        return levels;
    }

    private static List<String> namesIn(CapstanClient client, String database, String keyspace) {
        try {
            return NamedSqlTable.in(database, catalog(client, database)).stream()
                    .filter(table -> table.keyspace().equals(keyspace))
                    .map(NamedSqlTable::path)
                    .toList();
        } catch (CapstanException | MalformedDataException _) {
            return List.of(keyspace);
        }
    }

    static SqlCatalog catalog(CapstanClient client, String database) {
        return catalog(client, database, ANY_REPLICA);
    }

    /// It is read outside a transaction.
    public static SqlCatalog catalog(CapstanClient client, String database, ReadOptions level) {
        Bytes prefix = StorageKeys.CATALOG_ENTRIES;
        List<CatalogEntry> entries = new ArrayList<>();
        client.table(KeyspaceNames.ofDatabase(database), level)
                .scan(
                        prefix,
                        prefix.prefixEnd(),
                        level,
                        row -> {
                            if (StoredCatalog.isEntry(row.key()))
                                entries.add(CatalogCodec.decode(row.value()));
                        });
        return new SqlCatalog(0, entries);
    }

    /// What the definitions of available tables add to the card of a stored table.
    public static String cardLines(CapstanClient client, String keyspace, ReadOptions options) {
        Optional<String> database = KeyspaceNames.databaseOf(keyspace);
        if (database.isEmpty()) return "";
        try {
            SqlCatalog catalog = catalog(client, database.get(), options);
            return MergeCard.linesOf(keyspace, catalog) + OnPartition.cardLines(catalog, keyspace);
        } catch (CapstanException failure) {
            return failure.is(ErrorCode.PERMISSION_DENIED) || failure.is(ErrorCode.UNKNOWN_TABLE)
                    ? ""
                    : "\n  constraint  unknown, since the database's catalog does not answer";
        }
    }

    /// Adds what follows from the definition of the SQL table that has this stored table to itself.
    /// Without the catalog, the card says what holds for any definition.
    public static ShortCard withDefinition(ShortCard card, CapstanClient client, String keyspace) {
        Optional<String> database = KeyspaceNames.databaseOf(keyspace);
        if (database.isEmpty() || KeyspaceNames.isShared(keyspace)) return card;
        try {
            SqlCatalog catalog = catalog(client, database.get(), ReadOptions.DEFAULT);
            return catalog.tables().stream()
                    .filter(table -> table.storage().keyspace().name().equals(keyspace))
                    .findFirst()
                    .map(table -> MergeCard.addTo(card, table, catalog))
                    .orElse(card);
        } catch (CapstanException _) {
            return card;
        }
    }
}
