package io.capstan.sql.plan;

import io.capstan.sql.execution.AggregateCall;
import io.capstan.sql.execution.FirstRows;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Plans the input of a query whose only aggregates are `min` and `max` of indexed columns. Each
/// needs just one row from an end of its index, and the rows of the others do not change its
/// result.
record MinMaxPlanner(
        Planner planner, LogicalQuery query, List<Conjunct> where, Goal.Passes passes) {
    Optional<CandidatePlan> plan() {
        LogicalQuery.Grouping grouping = query.grouping();
        if (grouping == null
                || !grouping.keys().isEmpty()
                || !grouping.sets().isEmpty()
                || query.isVolatile()
                || !(query.from() instanceof Source.Stored
                        || (query.from() instanceof Source.Derived view
                                && view.query().gainsFromConditions()
                                && !grouping.aggregates().isEmpty()
                                && planner.comparesCandidates()))) {
            return Optional.empty();
        }
        List<CandidatePlan> ends = new ArrayList<>();
        for (AggregateCall call : grouping.aggregates()) {
            Optional<CandidatePlan> end = extremeFirst(call);
            if (end.isEmpty()) {
                return Optional.empty();
            }
            ends.add(end.get());
        }
        double cost =
                ends.stream().mapToDouble(end -> end.estimate().repeated(1 / end.rows())).sum();
        return Optional.of(
                CandidatePlan.of(
                        new FirstRows(ends.stream().map(CandidatePlan::operator).toList()),
                        Estimate.of(
                                ends.size(),
                                planner.estimator().width(query.from().slots()),
                                cost,
                                cost),
                        ends.toArray(new CandidatePlan[0])));
    }

    private Optional<CandidatePlan> extremeFirst(AggregateCall call) {
        boolean isMax = call.function().name().equals("max");
        if (!(isMax || call.function().name().equals("min"))
                || !Constant.TRUE.equals(call.filter())
                || call.arguments().getFirst().type().is(SqlType.RECORD)) {
            return Optional.empty();
        }
        Expression written = call.arguments().getFirst();
        Expression value = Objects.requireNonNullElse(Columns.plain(written), written);
        if (!(value instanceof SlotValue) && !planner.isIndexed(value)) return Optional.empty();
        List<Conjunct> conditions = new ArrayList<>(where);
        conditions.add(new Conjunct(new LogicalExpression.Is(value, null, true)));
        return Optional.of(
                        planner.planFrom(
                                JoinList.of(query.from(), conditions),
                                new Goal(List.of(new Ordering(value, isMax, isMax)), 1, passes)))
                .filter(CandidatePlan::sorted);
    }
}
