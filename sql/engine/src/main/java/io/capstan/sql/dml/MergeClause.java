package io.capstan.sql.dml;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.MergeJoinPlan;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowChanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One WHEN clause of MERGE, over the rows of its join.
final class MergeClause {
    private final Dml.When syntax;
    private final Destination destination;
    private final @Nullable RowExpression condition;
    private final @Nullable SetClause set;
    private final @Nullable InsertColumns given;

    private final List<RowExpression> values = new ArrayList<>();

    MergeClause(Dml.When syntax, Destination table, MergeJoinPlan join) {
        this.syntax = syntax;
        RowScope scope = syntax.matched() ? join.rows().scope() : join.sourceScope();
        destination = table.forOperation(operation().orElse(WriteOperation.INSERT));
        condition =
                syntax.condition() == null
                        ? null
                        : scope.condition(syntax.condition(), Clause.MERGE_WHEN);
        set =
                syntax.action() instanceof Dml.MergeAction.Update update
                        ? new SetClause(
                                destination, scope, update.assignments(), SetIntents.Use.MERGE)
                        : null;
        given =
                syntax.action() instanceof Dml.MergeAction.Insert insert
                        ? bindValues(insert, scope)
                        : null;
    }

    private InsertColumns bindValues(Dml.MergeAction.Insert insert, RowScope scope) {
        Relation table = destination.relation().base();
        List<Integer> positions = TargetColumns.positions(table, insert.columns());
        if (insert.columns().stream().anyMatch(name -> !name.path().isEmpty()))
            throw SqlException.unsupported("a part of a column in the INSERT of MERGE");
        values.addAll(
                scope.insertedValues(
                        insert.values(),
                        positions.stream().map(table.columns()::get).toList(),
                        insert.columns()));
        return new InsertColumns(
                destination,
                positions.subList(0, values.size()),
                insert.overriding(),
                i -> Constant.DEFAULT.equals(values.get(i).expression()));
    }

    /// Empty for DO NOTHING.
    Optional<WriteOperation> operation() {
        return operationOf(syntax);
    }

    static Optional<WriteOperation> operationOf(Dml.When syntax) {
        return switch (syntax.action()) {
            case Dml.MergeAction.Insert _ -> Optional.of(WriteOperation.INSERT);
            case Dml.MergeAction.Update _ -> Optional.of(WriteOperation.UPDATE);
            case Dml.MergeAction.Delete _ -> Optional.of(WriteOperation.DELETE);
            case Dml.MergeAction.Nothing _ -> Optional.empty();
        };
    }

    List<Intent> intentsOfInsert() {
        return set == null ? List.of() : set.intentsOfInsert();
    }

    Stream<TableWrite> write() {
        if (set != null) return set.write();
        if (given != null)
            return given.write(
                    values.stream().anyMatch(value -> Constant.DEFAULT.equals(value.expression())));
        return operation().stream().flatMap(_ -> destination.write(new TreeMap<>()));
    }

    List<Integer> assignedColumns() {
        return set == null ? List.of() : set.columns();
    }

    boolean appliesTo(@Nullable Object[] input, boolean matched, Execution execution) {
        return syntax.matched() == matched
                && (condition == null
                        || Objects.equals(condition.evaluate(execution, input), true));
    }

    RowChange change(@Nullable Object[] input, RowChanges changes, Execution execution) {
        if (given == null)
            destination.policies().requireChangeable(operation().orElseThrow(), input, execution);
        if (given == null)
            return new RowChange(
                    Arrays.copyOf(input, destination.width()),
                    set == null ? null : set.apply(execution, input, changes));
        @Nullable Object[] row = new Object[values.size()];
        for (int i = 0; i < row.length; i++) row[i] = values.get(i).evaluate(execution, input);
        return new RowChange(null, given.row(row, changes, execution));
    }
}
