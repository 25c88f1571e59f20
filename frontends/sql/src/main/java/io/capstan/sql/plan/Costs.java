package io.capstan.sql.plan;

import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import java.util.List;

/// The planner's estimates. The unit of cost is one row of a scan. There are no statistics of
/// values, so the numbers are set to prefer plans that stay tolerable when a table is large.
final class Costs {
    static final double ROUND_TRIP = 20;

    /// One key in a batch of lookups, or one row found through a secondary index.
    static final double FETCHED_ROW = 1.5;

    /// Sorting or hashing one row.
    static final double HELD_ROW = 1;

    /// Looking at one row in memory.
    static final double COMPARED_ROW = 0.1;

    static final double EQUALITY_SELECTIVITY = 0.005;
    static final double RANGE_SELECTIVITY = 0.2;
    static final double OTHER_SELECTIVITY = 0.4;

    /// Assumed for the size of a list, a LIMIT that is a parameter, and the runs of a subquery.
    static final double UNKNOWN_COUNT = 10;

    /// A guess never goes below this. Only a certain single row justifies a rescan for each row.
    static final double FEW_ROWS = 3;

    private Costs() {}

    static double rowsAfter(double rows, List<Conjunct> conditions) {
        double remaining = rows;
        for (Conjunct condition : conditions) {
            remaining *= selectivity(condition.expression());
        }
        return Math.min(rows, Math.max(FEW_ROWS, remaining));
    }

    private static double selectivity(Expression condition) {
        if (condition instanceof Call call && call.isInfix("=")) {
            return EQUALITY_SELECTIVITY;
        }
        return condition instanceof ArrayComparison any && !any.all()
                ? UNKNOWN_COUNT * EQUALITY_SELECTIVITY
                : OTHER_SELECTIVITY;
    }
}
