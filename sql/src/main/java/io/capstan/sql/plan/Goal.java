package io.capstan.sql.plan;

import io.capstan.sql.execution.Ordering;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order that a query wants of its FROM clause, and how many rows of it.
record Goal(List<Ordering> order, double rows) {
    static final Goal ALL_ROWS = new Goal(List.of(), Double.POSITIVE_INFINITY);

    /// The part of a candidate's rows that will be read.
    double fractionOf(Candidate candidate) {
        return isSorted(candidate) ? Math.min(1, rows / candidate.rows()) : 1;
    }

    boolean isSorted(Candidate candidate) {
        return order.isEmpty() || candidate.sorted();
    }

    Candidate cheaper(@Nullable Candidate best, Candidate other) {
        return best == null || costOf(other) < costOf(best) ? other : best;
    }

    private double costOf(Candidate candidate) {
        double sorting = isSorted(candidate) ? 0 : candidate.rows() * Costs.HELD_ROW;
        return Math.max(0, candidate.cost() - Costs.ROUND_TRIP) * fractionOf(candidate) + sorting;
    }
}
