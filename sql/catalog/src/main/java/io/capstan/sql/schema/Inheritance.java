package io.capstan.sql.schema;

import java.util.function.Predicate;
import java.util.stream.Stream;

/// Counts from how many parents a table has a column or a check. They correspond by name.
public final class Inheritance {
    private Inheritance() {}

    public static int ofColumn(SqlCatalog catalog, TableDefinition table, String name) {
        return count(catalog, table, parent -> parent.column(name).isPresent());
    }

    public static int ofCheck(SqlCatalog catalog, TableDefinition table, String name) {
        return count(
                catalog,
                table,
                parent ->
                        parent.checks().stream()
                                .anyMatch(check ->
                                        check.name().equals(name)
                                                && !parent.traits().of(check.oid()).noInherit()));
    }

    /// For a constraint of any kind.
    public static int ofConstraint(SqlCatalog catalog, TableDefinition table, String name) {
        Stream<Integer> parts =
                Stream.concat(
                        table.indexes().stream()
                                .filter(index -> index.name().equals(name))
                                .map(IndexDefinition::oid),
                        table.foreignKeys().stream()
                                .filter(key -> key.name().equals(name))
                                .map(ForeignKey::oid));
        return parts.findFirst()
                .map(oid -> table.traits().of(oid).parentOid() == 0 ? 0 : 1)
                .orElseGet(() -> ofCheck(catalog, table, name));
    }

    private static int count(
            SqlCatalog catalog, TableDefinition table, Predicate<TableDefinition> has) {
        return (int) table.traits().parentOids().stream().map(catalog::table).filter(has).count();
    }
}
