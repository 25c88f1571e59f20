package io.capstan.sql.table.statistics;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.Optional;

/// When the statistics of one table are due: by PostgreSQL's rule, and its storage options.
///
/// A table is analyzed again after 50 changes and a tenth of its rows. Unless it has doubled or
/// halved, that waits for a pause that grows with the table, so that a busy one is not read all the
/// time.
record AnalysisRule(TableDefinition table, SqlCatalog catalog) {
    private static final int DEFAULT_THRESHOLD = 50;
    private static final double DEFAULT_SCALE_FACTOR = 0.1;

    /// PostgreSQL's `autovacuum_naptime`.
    private static final long MIN_PAUSE_MICROS = 60_000_000;

    /// About a hundred times what reading a row takes.
    private static final long PAUSE_MICROS_PER_ROW = 100;

    /// A node adds its count to the stored one when it has this share of the threshold.
    private static final double REPORTED_SHARE = 0.25;

    static final long NEVER = Long.MAX_VALUE;

    /// `summary` must include the changes that the node has not reported. `isNew` says that the
    /// node has not looked at this definition before.
    long dueAtMicros(StatisticsSummary summary, long unreportedRows, boolean isNew) {
        if (!isEnabled()) return NEVER;
        if (!summary.countsRowsOf(table) || !summary.hasColumnsOf(table))
            return isNew || unreportedRows > 0 ? 0 : NEVER;
        if (summary.changedRows() <= threshold(summary)) return NEVER;
        long rows = summary.rows();
        return summary.addedRows() >= rows || -summary.addedRows() >= rows / 2
                ? 0
                : summary.analyzedMicros()
                        + Math.max(MIN_PAUSE_MICROS, rows * PAUSE_MICROS_PER_ROW);
    }

    boolean isEnabled() {
        return option("autovacuum_enabled", SqlType.BOOL).orElse(true).equals(true);
    }

    boolean isWorthReporting(StatisticsSummary summary, long unreportedRows) {
        return summary.countsRowsOf(table) && unreportedRows > REPORTED_SHARE * threshold(summary);
    }

    private double threshold(StatisticsSummary summary) {
        return number("autovacuum_analyze_threshold", DEFAULT_THRESHOLD)
                + number("autovacuum_analyze_scale_factor", DEFAULT_SCALE_FACTOR) * summary.rows();
    }

    private double number(String name, double otherwise) {
        return (Double) option(name, SqlType.FLOAT8).orElse(otherwise);
    }

    private Optional<Object> option(String name, SqlType type) {
        try {
            return ObjectProperty.STORAGE_OPTIONS.of(catalog, table.oid()).stream()
                    .filter(option -> option.startsWith(name + "="))
                    .findFirst()
                    .map(option ->
                            TextFormat.parse(
                                    type, option.substring(name.length() + 1), TypeContext.UTC));
        } catch (SqlException _) {
            // Options have more spellings than values, such as hexadecimal numbers.
            return Optional.empty();
        }
    }
}
