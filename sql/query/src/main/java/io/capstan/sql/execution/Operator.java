package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.ExecutionStatistics;

/// One step of a plan.
public interface Operator {
    /// The demand of a caller that will probably read every row.
    int ALL_ROWS = Integer.MAX_VALUE;

    /// Implements [#open], which callers use.
    Cursor newCursor(Execution execution, int demand);

    ExplainDescription describe();

    /// Whether the event loop may run it, with its inputs and expressions, and run it again after
    /// each wait. It must read only whole keys, and have no effect but row locks.
    default boolean isReplayable() {
        return false;
    }

    /// Starts a pass over the rows. `demand` is how many the caller expects to read; it sizes reads
    /// and batches, and is no limit.
    default Cursor open(Execution execution, int demand) {
        return counted(newCursor(execution, demand), execution);
    }

    /// Lets EXPLAIN ANALYZE take the rows of this cursor for the operator's.
    default Cursor counted(Cursor cursor, Execution execution) {
        ExecutionStatistics statistics = execution.statistics();
        if (statistics == null) {
            return cursor;
        }
        ExecutionStatistics.Counter counter = statistics.of(this);
        counter.countLoop();
        return () -> {
            boolean found = cursor.next();
            if (found) {
                counter.countRow();
            }
            return found;
        };
    }
}
