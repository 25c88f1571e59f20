package io.capstan.sql.relation;

import io.capstan.sql.type.SqlType;
import java.util.List;

/// How the values of one column are distributed, in the terms of PostgreSQL's `pg_stats`.
///
/// @param number the column's `attnum`
/// @param distinct the number of distinct values; if negative, minus their share of the rows, for a
///   column whose number of values grows with the table
/// @param commonValues the most frequent first
/// @param histogram ascending bounds that divide the other values into groups of equal size
public record ColumnStatistics(
        int number,
        SqlType type,
        double nullFraction,
        int averageBytes,
        double distinct,
        List<CommonValue> commonValues,
        List<Object> histogram) {
    /// A value, and the share of all rows that have it.
    public record CommonValue(Object value, double frequency) {}

    public ColumnStatistics withoutValues() {
        return new ColumnStatistics(
                number, type, nullFraction, averageBytes, distinct, List.of(), List.of());
    }

    public double distinctAmong(double rows) {
        return Math.max(1, distinct < 0 ? -distinct * rows : distinct);
    }

    /// The share of the rows whose value is neither null nor common.
    public double otherFraction() {
        double other = 1 - nullFraction;
        for (CommonValue common : commonValues) other -= common.frequency();
        return Math.max(0, other);
    }
}
