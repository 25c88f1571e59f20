package io.capstan.sql.plan;

import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.RowCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A query that is ready to run, any number of times.
public record QueryPlan(List<OutputColumn> columns, Subplan subplan) {
    public RowCursor open(Execution execution) {
        return subplan.open(execution, Operator.ALL_ROWS);
    }

    /// Ends after `count` rows.
    public RowCursor openFirst(int count, Execution execution) {
        RowCursor rows = subplan.open(execution, count);
        return new RowCursor() {
            private int left = count;

            @Override
            public @Nullable Object @Nullable [] next() {
                return left-- > 0 ? rows.next() : null;
            }
        };
    }
}
