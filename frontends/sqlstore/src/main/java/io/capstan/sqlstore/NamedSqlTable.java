package io.capstan.sqlstore;

import io.capstan.client.net.CapstanException;
import io.capstan.core.access.Grant;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A SQL table with the names that commands print and take.
public record NamedSqlTable(String database, String schema, TableDefinition definition) {
    /// A catalog that was read outside a transaction may lack a schema.
    public static List<NamedSqlTable> in(String database, SqlCatalog catalog) {
        return catalog.tables().stream()
                .filter(table -> catalog.entry(table.schemaOid()).isPresent())
                .map(table ->
                        new NamedSqlTable(
                                database, catalog.schema(table.schemaOid()).name(), table))
                .toList();
    }

    /// Takes the [#path], or a name such as `orders`, `public.orders`, `shop.orders` or
    /// `shop.public.orders`. One that fits several tables is refused.
    public static Optional<NamedSqlTable> find(List<NamedSqlTable> tables, String typed) {
        List<NamedSqlTable> found = tables.stream().filter(table -> table.isNamed(typed)).toList();
        if (found.size() <= 1) return found.stream().findFirst();
        String paths = found.stream().map(NamedSqlTable::path).collect(Collectors.joining(", "));
        String message = "several SQL tables are named '" + typed + "'; choose from " + paths;
        throw CapstanException.refused(
                new Refusal(ErrorCode.UNKNOWN_TABLE, message)
                        .because(Refusal.Reason.MISSPELLED, found.getFirst().path()));
    }

    public boolean isNamed(String typed) {
        return typed.equals(path())
                || typed.equals(
                        Identifiers.quote(schema) + "." + Identifiers.quote(definition.name()))
                || Stream.of("", schema + ".", database + ".", database + "." + schema + ".")
                        .anyMatch(start -> typed.equals(start + definition.name()));
    }

    /// As grants have it: `shop/public/orders`.
    public String path() {
        return Grant.sqlName(database, schema, definition.name());
    }

    /// The key-value table that has its rows.
    public String keyspace() {
        return definition.storage().keyspace().name();
    }
}
