package io.capstan.sql.plan;

import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.RowCursor;
import java.util.List;

/// A query that is ready to run, any number of times.
public record QueryPlan(List<OutputColumn> columns, Subplan subplan) {
    public RowCursor open(Execution execution) {
        return subplan.open(execution, Operator.ALL_ROWS);
    }
}
