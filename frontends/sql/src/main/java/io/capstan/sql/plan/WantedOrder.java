package io.capstan.sql.plan;

import io.capstan.sql.execution.Ordering;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order that a query wants of its FROM clause, and how many rows of it.
record WantedOrder(List<Ordering> order, double rows) {
    static final WantedOrder ALL_ROWS = new WantedOrder(List.of(), Double.POSITIVE_INFINITY);

    /// The part of a candidate's rows that will be read.
    double fractionOf(CandidatePlan candidate) {
        return isSorted(candidate) ? Math.min(1, rows / candidate.rows()) : 1;
    }

    boolean isSorted(CandidatePlan candidate) {
        return order.isEmpty() || candidate.sorted();
    }

    CandidatePlan cheaper(@Nullable CandidatePlan best, CandidatePlan other) {
        return best == null || costOf(other) < costOf(best) ? other : best;
    }

    private double costOf(CandidatePlan candidate) {
        double sorting = isSorted(candidate) ? 0 : candidate.rows() * Costs.HELD_ROW;
        return Math.max(0, candidate.cost() - Costs.ROUND_TRIP) * fractionOf(candidate) + sorting;
    }
}
