package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.RowSorter;
import java.util.List;

/// Sorts its input. Equal rows keep their order.
///
/// @param topOnly whether the caller never reads beyond its demand, so later rows can be dropped
public record Sort(
        Operator input, SlotList slots, List<Ordering> order, boolean topOnly, int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        return Cursor.over(sortedRows(execution, topOnly ? demand : ALL_ROWS), slots, execution);
    }

    /// At least the first `wanted` rows, each with the values of `slots` and then those of the
    /// keys.
    RowCursor sortedRows(Execution execution, int wanted) {
        var sorter =
                new RowSorter(
                        Ordering.comparator(order, slots.size(), execution),
                        wanted,
                        execution.renewMemory(memorySlot));
        List<Expression> keys = Ordering.values(order);
        Cursor unsorted = Pushdown.open(input, reduction(wanted), execution, ALL_ROWS).rows();
        while (unsorted.next()) sorter.add(slots.save(execution, keys));
        return sorter.sorted();
    }

    Reduction reduction(int wanted) {
        return new Reduction.Top(order, wanted);
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable() && Replay.allowsAll(Ordering.values(order));
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of(topOnly ? "Top-N Sort" : "Sort", input)
                .with("Sort Key", Ordering.sql(order));
    }
}
