package io.capstan.sql.plan;

import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.Operator;
import java.util.List;

/// One way to produce some rows, with the planner's estimates.
///
/// @param rows 1 only if there cannot be more
/// @param cost of reading all rows, in the unit of [Costs]
/// @param sorted whether the rows are in the order of the [WantedOrder]
public record CandidatePlan(Operator operator, double rows, double cost, boolean sorted) {
    CandidatePlan with(Operator replacement) {
        return new CandidatePlan(replacement, rows, cost, sorted);
    }

    CandidatePlan filter(List<Conjunct> conditions) {
        return conditions.isEmpty()
                ? this
                : new CandidatePlan(
                        Filter.of(operator, Conjunct.expressions(conditions)),
                        Costs.rowsAfter(rows, conditions),
                        cost,
                        sorted);
    }
}
