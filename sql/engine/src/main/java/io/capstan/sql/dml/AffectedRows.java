package io.capstan.sql.dml;

import io.capstan.sql.binder.Projection;
import io.capstan.sql.expression.Execution;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts the rows that a statement changes, and collects its RETURNING list for each.
public final class AffectedRows {
    private final @Nullable Projection returning;
    private final Execution execution;
    private final List<@Nullable Object[]> returned = new ArrayList<>();
    private final boolean returnsXmax;
    private long count;

    AffectedRows(@Nullable Projection returning, Execution execution) {
        this(returning, false, execution);
    }

    AffectedRows(@Nullable Projection returning, boolean returnsXmax, Execution execution) {
        this.returnsXmax = returnsXmax;
        this.returning = returning;
        this.execution = execution;
    }

    void add(@Nullable Object[] row) {
        add(row, 0);
    }

    /// A row that ON CONFLICT has updated.
    void addUpdated(@Nullable Object[] row) {
        add(row, 1);
    }

    private void add(@Nullable Object[] row, long xmax) {
        count++;
        if (returning == null) return;
        if (returnsXmax) {
            row = Arrays.copyOf(row, row.length + 1);
            row[row.length - 1] = xmax;
        }
        @Nullable Object[] output = returning.evaluate(execution, row);
        execution.memory().reserve(output);
        returned.add(output);
    }

    public long count() {
        return count;
    }

    public List<@Nullable Object[]> returned() {
        return returned;
    }
}
