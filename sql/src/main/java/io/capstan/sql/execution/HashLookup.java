package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import org.jspecify.annotations.Nullable;

/// Reads its input once, and on each pass returns the rows that match the current outer row. It
/// serves joins and correlated subqueries.
///
/// @param fallback finds the same rows by reading the source on each pass. The planner does not
///   know the sizes of tables, so this takes over if the input needs more than half of the free
///   memory.
public record HashLookup(
        Operator input,
        SlotList slots,
        HashMatch match,
        StateCache cache,
        @Nullable Operator fallback)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        JoinTable table = cache.get(execution, JoinTable.class, memory -> build(memory, execution));
        return fallback != null && table.overflowed()
                ? fallback.open(execution, demand)
                : table.probe();
    }

    private JoinTable build(MemoryBudget memory, Execution execution) {
        var table = new JoinTable(slots, match, execution);
        table.fill(input, memory, fallback == null ? Long.MAX_VALUE : memory.freeBytes() / 2);
        return table;
    }

    @Override
    public ExplainDescription describe() {
        return match.describe(
                ExplainDescription.of(match.buildKeys().isEmpty() ? "Materialize" : "Hash", input));
    }
}
