package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;

/// Passes all rows. The shards run no operator above it, and no filter above it merges with one
/// below. So those see only the rows that have passed all conditions below.
public record Barrier(Operator input) implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        return input.open(execution, demand);
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable();
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Security Barrier", input);
    }
}
