package io.capstan.sql.dml;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.TableWriter;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// ON CONFLICT. Its arbiters are the unique indexes whose duplicates it handles; a duplicate in any
/// other index is still an error.
final class ConflictClause {
    private final TableDefinition table;
    private final List<IndexDefinition> arbiters;
    private final @Nullable SetClause set;
    private final @Nullable RowExpression condition;

    ConflictClause(Dml.OnConflict clause, WritableTable target, RowScope scope) {
        table = target.definition();
        boolean updates = !clause.assignments().isEmpty();
        if (updates && clause.target().isEmpty() && clause.constraint() == null) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "ON CONFLICT DO UPDATE requires inference specification or constraint"
                                    + " name")
                    .withHint("For example, ON CONFLICT (column_name).")
                    .at(clause.position());
        }
        arbiters = Arbiters.of(clause, table, scope);
        RowScope both = scope.and("excluded", target.stored().columns());
        set = updates ? new SetClause(target, both, clause.assignments()) : null;
        condition = clause.where() == null ? null : both.condition(clause.where(), Clause.WHERE);
    }

    List<String> explain() {
        return List.of(
                "Conflict Resolution: " + (set == null ? "NOTHING" : "UPDATE"),
                "Conflict Arbiter Indexes: "
                        + arbiters.stream()
                                .map(IndexDefinition::name)
                                .collect(Collectors.joining(", ")));
    }

    void insert(
            List<@Nullable Object[]> batch,
            Execution execution,
            TableWriter writer,
            AffectedRows affected) {
        RowStore snapshot = ((WriteContext) execution.context()).transaction().rows(table);
        List<@Nullable Object[]> rows =
                set != null ? batch : writer.withoutVisibleDuplicates(batch, arbiters, snapshot);
        writer.lockKeysOf(
                rows, set == null ? List.of() : writer.visibleDuplicates(rows, arbiters, snapshot));
        for (@Nullable Object[] row : rows) {
            if (set == null && writer.hasDuplicate(row, arbiters)) continue;
            @Nullable Object[] existing = set == null ? null : writer.findDuplicate(row, arbiters);
            @Nullable Object[] result =
                    existing == null ? row : resolve(existing, row, execution, writer);
            if (result == null) continue;
            if (existing != null) writer.requireInPlace(existing, result);
            writer.apply(List.of(new RowChange(existing, result)));
            affected.add(result);
        }
        writer.endBatch();
    }

    /// The row that replaces `existing`, or null to leave it.
    private @Nullable Object @Nullable [] resolve(
            @Nullable Object[] existing,
            @Nullable Object[] excluded,
            Execution execution,
            TableWriter writer) {
        if (set == null) return null;
        if (writer.hasWritten(existing)) {
            throw new SqlException(
                            SqlState.CARDINALITY_VIOLATION,
                            "ON CONFLICT DO UPDATE command cannot affect row a second time")
                    .withHint("Remove the rows with equal keys from the statement.");
        }
        @Nullable Object[] both = Arrays.copyOf(existing, existing.length + excluded.length);
        System.arraycopy(excluded, 0, both, existing.length, excluded.length);
        if (condition != null && !Objects.equals(condition.evaluate(execution, both), true))
            return null;
        return set.apply(execution, both, writer.rules());
    }
}
