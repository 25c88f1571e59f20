package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import org.jspecify.annotations.Nullable;

/// Reads its input once, and on each pass returns the rows that match the current outer row. It
/// serves joins and correlated subqueries.
///
/// @param overflow the planner does not know the sizes of tables, so this takes over if the input
///   needs more than half of the free memory. It is null if the input can be read only once.
public record HashLookup(
        Operator input,
        SlotList slots,
        HashMatch match,
        StateCache cache,
        @Nullable Overflow overflow)
        implements Operator {
    /// What to do if the input does not fit into memory.
    ///
    /// @param direct finds the rows for one outer row by reading the source
    /// @param usesIndex whether `direct` reads only those rows, and not the whole source
    public record Overflow(Operator direct, boolean usesIndex) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        return state(execution).matches(demand);
    }

    HashedInput state(Execution execution) {
        return cache.get(
                execution, HashedInput.class, memory -> new HashedInput(this, memory, execution));
    }

    @Override
    public ExplainDescription describe() {
        String title = match.buildKeys().isEmpty() ? "Materialize" : "Hash";
        return match.describe(ExplainDescription.of(title, input));
    }
}
