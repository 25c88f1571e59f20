package io.capstan.sql.activity;

/// The completed runs of one statement.
///
/// @param squaredDeviations the sum of the squared differences from the mean time, in µs²
public record StatementTotals(
        StatementKey key,
        String query,
        long calls,
        long rows,
        long totalMicros,
        long minMicros,
        long maxMicros,
        double squaredDeviations) {
    public static StatementTotals ofOneRun(StatementKey key, String query, long micros, long rows) {
        return new StatementTotals(key, query, 1, rows, micros, micros, micros, 0);
    }

    /// Combines the variances as Chan, Golub and LeVeque do, which cancels no digits.
    public StatementTotals plus(StatementTotals other) {
        double difference = meanMicros() - other.meanMicros();
        double weight = (double) calls * (double) other.calls / (double) (calls + other.calls);
        return new StatementTotals(
                key,
                query,
                calls + other.calls,
                rows + other.rows,
                totalMicros + other.totalMicros,
                Math.min(minMicros, other.minMicros),
                Math.max(maxMicros, other.maxMicros),
                squaredDeviations + other.squaredDeviations + difference * difference * weight);
    }

    public double meanMicros() {
        return (double) totalMicros / (double) calls;
    }

    public double standardDeviationMicros() {
        return Math.sqrt(squaredDeviations / (double) calls);
    }
}
