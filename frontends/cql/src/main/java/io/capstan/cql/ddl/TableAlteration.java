package io.capstan.cql.ddl;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.cql.error.CqlException;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Index;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.term.Literals;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Scalar;
import java.util.List;
import java.util.stream.Stream;

/// `ALTER TABLE`. A column that is added again gets a new id, so its old cells stay hidden.
final class TableAlteration {
    private TableAlteration() {}

    static Table apply(Definition.Alteration alteration, Keyspace keyspace, Table table) {
        Table altered = table;
        switch (alteration) {
            case Definition.Add add -> {
                for (var column : add.columns())
                    altered =
                            add(
                                    altered,
                                    TableCreation.column(column, keyspace, altered.nextId()),
                                    add.lenient());
            }
            case Definition.Drop drop -> {
                for (String column : drop.columns())
                    altered = drop(altered, column, drop.lenient());
            }
            case Definition.Rename rename -> {
                for (var names : rename.names().entrySet())
                    altered = rename(altered, names.getKey(), names.getValue(), rename.lenient());
            }
            case Definition.SetOptions set -> {
                altered = table.withOptions(Options.merge(table.options(), set.properties()));
                check(
                        !table.hasCounters() || altered.defaultTtl() == 0,
                        "Cannot set default_time_to_live on a table with counters");
            }
        }
        return altered;
    }

    private static Table add(Table table, Column column, boolean lenient) {
        if (table.column(column.name()) != null) {
            check(lenient, "Column with name '{}' already exists", column);
            return table;
        }
        check(
                !column.isStatic() || !table.clustering().isEmpty(),
                "Static columns are only useful (and thus allowed) if the table has at least one clustering column");
        for (Column old : table.dropped()) {
            if (!old.name().equals(column.name())) continue;
            check(
                    old.type().isMultiCell() == column.type().isMultiCell()
                            && Literals.isAssignable(old.type(), withoutUserTypes(column.type())),
                    "Cannot add a column '{}' of type {}, incompatible with previously dropped column '{}' of type {}",
                    column,
                    column.type(),
                    column,
                    old.type());
            check(
                    old.role() == column.role(),
                    "Cannot re-add previously dropped column '{}' of kind {}, incompatible with previous kind {}",
                    column,
                    column.role(),
                    old.role());
            check(
                    old.type() != Scalar.COUNTER,
                    "Cannot re-add previously dropped counter column {}",
                    column);
        }
        boolean counters =
                table.hasCounters()
                        || table.dropped().stream().anyMatch(old -> old.type() == Scalar.COUNTER);
        if (counters != (column.type() == Scalar.COUNTER)) {
            throw CqlException.configuration(
                    "{}: Cannot have a {}counter column (\"{}\") in a {}counter table",
                    table,
                    counters ? "non " : "",
                    column,
                    counters ? "" : "non ");
        }
        return table.withColumns(with(table.columns(), column), table.dropped());
    }

    private static Table drop(Table table, String name, boolean lenient) {
        Column column = table.column(name);
        if (column == null) {
            check(lenient, "Column {} was not found in table '{}'", name, table);
            return table;
        }
        check(!column.isKey(), "Cannot drop PRIMARY KEY column {}", name);
        check(
                !(column.type() instanceof CqlType.UserType && column.type().isMultiCell()),
                "Cannot drop non-frozen column {} of user type {}",
                name,
                column.type());
        checkNoIndex(
                table,
                column,
                "Cannot drop column {} because it has dependent secondary indexes ({})");
        return table.withColumns(
                without(table.columns(), name),
                with(table.dropped(), column.typed(withoutUserTypes(column.type()))));
    }

    /// A dropped column must not keep its user types from being dropped.
    private static CqlType withoutUserTypes(CqlType type) {
        List<CqlType> parts = type.parts().stream().map(TableAlteration::withoutUserTypes).toList();
        return type instanceof CqlType.UserType
                ? new CqlType.TupleType(parts)
                : type.withParts(parts, !type.isMultiCell());
    }

    private static Table rename(Table table, String from, String to, boolean lenient) {
        Column column = table.column(from);
        if (column == null) {
            check(lenient, "Undefined column name {} in table {}", from, table);
            return table;
        }
        check(column.isKey(), "Cannot rename non PRIMARY KEY column {}", from);
        check(
                table.column(to) == null,
                "Cannot rename column {} to {} in table '{}'; another column with that name already exists",
                from,
                to,
                table);
        checkNoIndex(
                table,
                column,
                "Can't rename column {} because it has dependent secondary indexes ({})");
        return table.withColumns(
                with(without(table.columns(), from), column.named(to)), table.dropped());
    }

    private static void checkNoIndex(Table table, Column column, String message) {
        List<String> names =
                table.indexes().stream()
                        .filter(index -> index.column() == column.id())
                        .map(Index::name)
                        .toList();
        check(names.isEmpty(), message, column, String.join(", ", names));
    }

    private static List<Column> with(List<Column> columns, Column added) {
        return Stream.concat(without(columns, added.name()).stream(), Stream.of(added)).toList();
    }

    private static List<Column> without(List<Column> columns, String name) {
        return columns.stream().filter(column -> !column.name().equals(name)).toList();
    }
}
