package io.capstan.sql.partition;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The key of a partitioned table, bound to the rows of a table with the same column names: the
/// table itself, one above it, or one below it.
public record PartitionKeys(TableDefinition table, List<RowExpression> parts) {
    public static PartitionKeys bind(TableDefinition table, RowScope scope) {
        return new PartitionKeys(
                table,
                expressions(table).map(part -> scope.value(part, Clause.PARTITION_KEY)).toList());
    }

    /// Bound to the table's own columns.
    public static PartitionKeys bind(TableDefinition table, Namespace names) {
        List<Column> columns =
                table.columns().stream()
                        .map(column -> new Column(column.name(), column.type(), column.number()))
                        .toList();
        return bind(table, StatementBinder.forDefinitions(names).scope(table.name(), columns));
    }

    /// Each part as SQL.
    public static List<String> texts(TableDefinition table) {
        return expressions(table).map(StoredExpression::sql).toList();
    }

    private static Stream<StoredExpression> expressions(TableDefinition table) {
        return Objects.requireNonNull(table.traits().key()).parts().stream()
                .map(part ->
                        part.expression() == null
                                ? new StoredExpression(
                                        Identifiers.quote(table.column(part.column()).name()),
                                        List.of(part.column()))
                                : part.expression());
    }

    public List<SqlType> types() {
        return parts.stream().map(RowExpression::type).toList();
    }

    public List<@Nullable Object> of(@Nullable Object[] row, Execution execution) {
        List<@Nullable Object> key = new ArrayList<>(parts.size());
        for (RowExpression part : parts) key.add(part.evaluate(execution, row));
        return key;
    }
}
