package io.capstan.sql.session;

import io.capstan.sql.relation.RowCursor;
import org.jspecify.annotations.Nullable;

/// Runs the query of a cursor, or of a portal that is fetched in parts. Its functions must not
/// write for rows that nobody fetches: they run late where they can, and otherwise the commit
/// fails.
record FetchedRows(SessionContext context, RowPlan plan) {
    /// The `firstRows` are sure to be fetched. They are computed now, while the statement can still
    /// be repeated.
    StatementResult open(@Nullable Object[] parameters, int firstRows) {
        RowPlan.Unfinished early = plan.runWithoutLateOutputs(parameters).orElse(null);
        if (early == null)
            return plan.mayWriteForEachRow()
                    ? computeAhead(parameters, firstRows)
                    : plan.runAsCursor(parameters, firstRows);
        StatementResult rows = early.rows();
        rows.finishFirst(firstRows, early.finisher());
        context.state().cursors().detachRunning(context.memoryLimitBytes());
        rows.finishRowsWith(
                row -> context.statement().asPartOfFetch(() -> early.finisher().apply(row)));
        return rows;
    }

    private StatementResult computeAhead(@Nullable Object[] parameters, int firstRows) {
        Cursors cursors = context.state().cursors();
        var watch = new WriteWatch(cursors, Math.max(1, firstRows));
        StatementResult rows = plan.runWatched(parameters, source -> () -> watch.next(source));
        if (watch.hasWrittenAhead) cursors.noteEarlyWrites(rows);
        return rows;
    }

    private static final class WriteWatch {
        private final Cursors cursors;
        private long wantedRows;
        private boolean hasWrittenAhead;

        WriteWatch(Cursors cursors, int wantedRows) {
            this.cursors = cursors;
            this.wantedRows = wantedRows;
        }

        @Nullable Object @Nullable [] next(RowCursor source) {
            long before = cursors.routineWrites();
            @Nullable Object[] row = source.next();
            hasWrittenAhead |= wantedRows-- <= 0 && cursors.routineWrites() != before;
            return row;
        }
    }
}
