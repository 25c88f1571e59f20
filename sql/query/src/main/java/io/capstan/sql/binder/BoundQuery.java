package io.capstan.sql.binder;

import io.capstan.sql.execution.Subplan;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.plan.Planner;
import java.util.List;

/// A bound query and its output columns. Each column is a slot that the query writes, or a literal
/// or parameter whose type an enclosing UNION or INSERT will decide.
record BoundQuery(LogicalQuery query, List<NamedValue> columns) {
    Subplan plan(Planner planner) {
        return new Subplan(planner.plan(query).operator(), NamedValue.values(columns));
    }
}
