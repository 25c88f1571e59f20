package io.capstan.sql.binder;

import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// SET over the rows of a [RowScope].
///
/// @param columns the positions of the assigned columns in the table
/// @param subqueries those of `(a, b) = (query)`, each of which supplies several values
public record Assignments(
        List<Integer> columns,
        List<Expression> values,
        List<Compute.Output> subqueries,
        SlotList slots) {
    /// The new values of [#columns], with [RowMarkers#DEFAULT] for DEFAULT.
    public @Nullable Object[] evaluate(Execution execution, @Nullable Object[] row) {
        execution.step();
        slots.load(execution, row);
        for (Compute.Output subquery : subqueries) {
            execution.set(subquery.slot(), subquery.value().evaluate(execution));
        }
        return Expressions.evaluate(values, execution);
    }
}
