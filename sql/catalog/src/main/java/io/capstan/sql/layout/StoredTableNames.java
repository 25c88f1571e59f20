package io.capstan.sql.layout;

import io.capstan.core.access.Grant;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names the keyspace of tables with a policy of their own after these tables, as grants do:
/// `sql.shop.table_16561` is `shop/public/carts`.
public final class StoredTableNames {
    private static final Pattern KEYSPACE =
            Pattern.compile("sql\\.([\\w-]+)\\.(?:table|range|directory)_\\d+");

    /// Of the tables that share a keyspace, this many are named and the others counted.
    private static final int MAX_NAMED = 3;

    private StoredTableNames() {}

    /// Empty unless the keyspace is of this kind.
    public static Optional<String> databaseOf(String keyspace) {
        Matcher name = KEYSPACE.matcher(keyspace);
        return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
    }

    /// By keyspace.
    public static Map<String, String> of(String database, SqlCatalog catalog) {
        Map<String, List<String>> tables = new TreeMap<>();
        for (TableDefinition table : catalog.tables()) {
            String keyspace = table.storage().keyspace().name();
            // A catalog that was read outside a transaction may lack a schema.
            if (databaseOf(keyspace).isPresent() && catalog.entry(table.schemaOid()).isPresent())
                tables.computeIfAbsent(keyspace, _ -> new ArrayList<>())
                        .add(
                                Grant.sqlName(
                                        database,
                                        catalog.schema(table.schemaOid()).name(),
                                        table.name()));
        }
        Map<String, String> names = new TreeMap<>();
        tables.forEach((keyspace, all) -> names.put(keyspace, shortened(all)));
        return names;
    }

    /// For the store's messages, which know only keyspaces.
    public static String replaceIn(String message, String database, SqlCatalog catalog) {
        String named =
                KEYSPACE.matcher(message).find()
                        ? replaceIn(message, of(database, catalog))
                        : message;
        return named.replace(
                " of table " + KeyspaceNames.ofDatabase(database) + " ",
                " of database " + database + " ");
    }

    public static String replaceIn(String text, Map<String, String> byKeyspace) {
        return KEYSPACE.matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                byKeyspace.getOrDefault(found.group(), found.group())));
    }

    private static String shortened(List<String> names) {
        String named = String.join(",", names.stream().sorted().limit(MAX_NAMED).toList());
        return names.size() > MAX_NAMED ? named + ",+" + (names.size() - MAX_NAMED) : named;
    }
}
