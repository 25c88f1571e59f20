package io.capstan.sql.relation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the planner knows of a table's rows.
///
/// @param analyzedMicros when the columns were analyzed; 0 if never
public record TableStatistics(long rows, long analyzedMicros, List<ColumnStatistics> columns) {
    /// What is assumed of a table that was never analyzed.
    public static final TableStatistics UNKNOWN = new TableStatistics(1000, 0, List.of());

    /// Tables that are smaller than this differ too little for another plan.
    private static final int FEW_ROWS = 50;

    public @Nullable ColumnStatistics of(Column column) {
        for (ColumnStatistics found : columns) {
            if (found.number() == column.number() && found.type().is(column.type())) return found;
        }
        return null;
    }

    /// With rows that were inserted since.
    public TableStatistics plus(long addedRows) {
        long all = analyzedMicros == 0 ? Math.max(rows, addedRows) : rows + Math.max(0, addedRows);
        return all == rows ? this : new TableStatistics(all, analyzedMicros, columns);
    }

    /// Whether a plan that was chosen with `earlier` should be chosen again.
    public boolean differsMuchFrom(TableStatistics earlier) {
        return analyzedMicros != earlier.analyzedMicros
                || Math.max(rows, earlier.rows) > 2 * Math.min(rows, earlier.rows) + FEW_ROWS;
    }
}
