package io.capstan.sql.dml;

import io.capstan.sql.binder.Projection;
import io.capstan.sql.expression.Execution;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts the rows that a statement changes, and collects its RETURNING list for each.
public final class AffectedRows {
    private final @Nullable Projection returning;
    private final Execution execution;
    private final List<@Nullable Object[]> returned = new ArrayList<>();
    private long count;

    AffectedRows(@Nullable Projection returning, Execution execution) {
        this.returning = returning;
        this.execution = execution;
    }

    void add(@Nullable Object[] row) {
        count++;
        if (returning == null) return;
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
