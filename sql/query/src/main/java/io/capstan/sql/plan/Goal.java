package io.capstan.sql.plan;

import io.capstan.sql.execution.Ordering;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// What a query wants of its FROM clause: an order, and how many rows of it.
///
/// @param radiusSlot that of a `NearestRows`, for which the rough order of a vector index is
///   enough; otherwise [#EXACT]
record Goal(List<Ordering> order, double rows, Passes passes, int radiusSlot) {
    static final int EXACT = -1;
    static final Goal ALL_ROWS = new Goal(List.of(), Double.POSITIVE_INFINITY, Passes.ONE);

    /// How often the rows are read, if their conditions depend on an outer row.
    enum Passes {
        ONE,
        /// For each row of a join, whose keys can be fetched in batches.
        JOINED,
        /// The same for an unknown number of rows, for which a hash table may be cheaper.
        UNKNOWN
    }

    Goal(List<Ordering> order, double rows, Passes passes) {
        this(order, rows, passes, EXACT);
    }

    static Goal firstRows(double rows, Passes passes) {
        return new Goal(List.of(), rows, passes);
    }

    /// All rows in any order, as often as before.
    Goal allRows() {
        return firstRows(Double.POSITIVE_INFINITY, passes);
    }

    Goal with(Passes other) {
        return new Goal(order, rows, other, radiusSlot);
    }

    Goal withRows(double newRows) {
        return new Goal(order, newRows, passes, radiusSlot);
    }

    boolean wantsAllInAnyOrder() {
        return order.isEmpty() && Double.isInfinite(rows);
    }

    /// What one pass costs, with the sort if it needs one.
    double passCost(Estimate estimate, boolean sorted) {
        return order.isEmpty() || sorted
                ? estimate.repeated(Math.min(1, rows / estimate.rows()))
                : estimate.repeated(1) + Costs.sorting(estimate, rows, Long.MAX_VALUE);
    }

    double passCost(CandidatePlan plan) {
        return passCost(plan.estimate(), plan.sorted());
    }

    CandidatePlan cheapest(List<CandidatePlan> candidates) {
        return Collections.min(candidates, Comparator.comparingDouble(this::passCost));
    }
}
