package io.capstan.sql.plan;

/// What the planner expects of one pass over an operator's rows. Costs are in the unit of [Costs],
/// and include those of its inputs.
///
/// @param width the average bytes of the values of a row
/// @param startup the part of `total` before the first row
/// @param setup the part of `startup` that only the first pass pays, such as a hash table
/// @param atMostOne whether it is certain that there are no two rows
public record Estimate(
        double rows, int width, double startup, double total, double setup, boolean atMostOne) {
    /// Products of many tables stay far from infinity.
    private static final double MAX_ROWS = 1e30;

    public Estimate {
        rows = atMostOne ? 1 : Math.clamp(rows, 1, MAX_ROWS);
    }

    static Estimate of(double rows, int width, double startup, double total) {
        return new Estimate(rows, width, startup, total, 0, false);
    }

    Estimate withRows(double newRows) {
        return new Estimate(newRows, width, startup, total, setup, false);
    }

    Estimate withWidth(int newWidth) {
        return new Estimate(rows, newWidth, startup, total, setup, atMostOne);
    }

    Estimate asOneRow() {
        return new Estimate(1, width, startup, total, setup, true);
    }

    Estimate filtered(double selectivity) {
        return new Estimate(rows * selectivity, width, startup, total, setup, atMostOne);
    }

    /// For a pass that ends after so many rows.
    Estimate first(double count) {
        double share = Math.min(1, count / rows);
        return plus((startup - total) * (1 - share)).filtered(share);
    }

    /// With work that is spread over the rows.
    Estimate plus(double cost) {
        return new Estimate(rows, width, startup, total + cost, setup, atMostOne);
    }

    /// With work before the first row.
    Estimate after(double cost) {
        return new Estimate(rows, width, startup + cost, total + cost, setup, atMostOne);
    }

    /// With work that needs all rows before it returns one.
    Estimate blocked(double cost) {
        return new Estimate(rows, width, total + cost, total + cost, setup, atMostOne);
    }

    /// What a further pass costs that reads this part of the rows.
    double repeated(double fraction) {
        return startup - setup + fraction * (total - startup);
    }
}
