package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads its input once, and on each pass returns the rows that match the current outer row. It
/// serves joins and correlated subqueries.
///
/// @param indexed finds the rows for one outer row through an index of the source. It takes over if
///   the input needs more than half of the free memory. If it is null, the rows spill instead.
public record HashLookup(
        Operator input,
        SlotList slots,
        HashMatch match,
        StateCache cache,
        @Nullable Operator indexed)
        implements Operator {
    private record Table(JoinTable rows, boolean isComplete, Object settings) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Table table = cache.get(execution, Table.class, memory -> read(memory, execution));

        // Its conditions may read a setting that the query changes for each outer row.
        if (!table.settings().equals(execution.subquerySettings())) {
            execution.set(cache.stateSlot(), null);
            return newCursor(execution, demand);
        }
        return table.isComplete() || indexed == null
                ? table.rows().probe()
                : indexed.open(execution, demand);
    }

    /// The rows of the table, each with its keys appended. Null unless a pass has read them all,
    /// and they are in memory.
    @Nullable List<@Nullable Object[]> builtRows(Execution execution) {
        return cache.peek(execution) instanceof Table table
                        && table.isComplete()
                        && table.settings().equals(execution.subquerySettings())
                ? table.rows().rowsInMemory()
                : null;
    }

    private Table read(MemoryBudget memory, Execution execution) {
        var rows = new JoinTable(slots, match, memory, execution);
        return new Table(rows, rows.fill(input, indexed == null), execution.subquerySettings());
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable()
                && match.isReplayable()
                && (indexed == null || indexed.isReplayable());
    }

    @Override
    public ExplainDescription describe() {
        String title = match.buildKeys().isEmpty() ? "Materialize" : "Hash";
        return match.describe(ExplainDescription.of(title, input))
                .orElse("If Too Large for Memory", indexed);
    }
}
