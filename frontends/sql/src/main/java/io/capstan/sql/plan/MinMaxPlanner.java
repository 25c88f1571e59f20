package io.capstan.sql.plan;

import io.capstan.sql.execution.AggregateCall;
import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.FirstRows;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Plans the input of a query whose only aggregates are `min` and `max` of indexed columns. Each
/// needs just one row from an end of its index, and the rows of the others do not change its
/// result.
record MinMaxPlanner(Planner planner, LogicalQuery query, List<Conjunct> where) {
    Optional<CandidatePlan> plan() {
        LogicalQuery.Grouping grouping = query.grouping();
        if (grouping == null
                || !grouping.keys().isEmpty()
                || query.isVolatile()
                || !(query.from() instanceof Source.Stored)) {
            return Optional.empty();
        }
        List<Operator> ends = new ArrayList<>();
        for (AggregateCall call : grouping.aggregates()) {
            Optional<Operator> end = extremeFirst(call);
            if (end.isEmpty()) {
                return Optional.empty();
            }
            ends.add(end.get());
        }
        return Optional.of(
                new CandidatePlan(
                        new FirstRows(ends),
                        Costs.FEW_ROWS,
                        ends.size() * Costs.ROUND_TRIP,
                        false));
    }

    private Optional<Operator> extremeFirst(AggregateCall call) {
        boolean isMax = call.function().name().equals("max");
        if (!(isMax || call.function().name().equals("min"))
                || !Constant.TRUE.equals(call.filter())
                || !(call.arguments().getFirst() instanceof SlotValue column)) {
            return Optional.empty();
        }
        CandidatePlan rows =
                planner.planFrom(
                        query.from(),
                        where,
                        new WantedOrder(List.of(new Ordering(column, isMax, isMax)), 1));
        return rows.sorted()
                ? Optional.of(
                        Filter.of(
                                rows.operator(),
                                List.of(new LogicalExpression.Is(column, null, true))))
                : Optional.empty();
    }
}
