package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ListIterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Sorts in memory. Equal rows keep their order.
///
/// @param topOnly whether the caller never reads beyond its demand, so later rows can be dropped
public record Sort(
        Operator input, SlotList slots, List<Ordering> order, boolean topOnly, int memorySlot)
        implements Operator {
    /// A sort for few rows collects this many more before it drops the surplus.
    private static final int MIN_SURPLUS_ROWS = 64;

    private static final @Nullable Object[] TAKEN = {};

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        ListIterator<@Nullable Object[]> rows =
                sortedRows(execution, topOnly ? demand : ALL_ROWS).listIterator();
        var memory = (MemoryBudget) Objects.requireNonNull(execution.get(memorySlot));
        return Cursor.over(() -> rows.hasNext() ? takeNext(rows, memory) : null, slots, execution);
    }

    /// Whoever keeps the row counts it from now on.
    private static @Nullable Object[] takeNext(
            ListIterator<@Nullable Object[]> rows, MemoryBudget memory) {
        @Nullable Object[] row = rows.next();
        rows.set(TAKEN);
        memory.release(row);
        return row;
    }

    /// At least the first `wanted` rows, each with the values of `slots` and then those of the
    /// keys.
    List<@Nullable Object[]> sortedRows(Execution execution, int wanted) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        Comparator<@Nullable Object[]> comparator =
                Ordering.comparator(order, slots.size(), execution);
        List<Expression> keys = Ordering.values(order);
        List<@Nullable Object[]> rows = new ArrayList<>();
        Cursor unsorted = input.open(execution, ALL_ROWS);
        while (unsorted.next()) {
            rows.add(slots.save(execution, keys));
            memory.reserve(rows.getLast());
            if (rows.size() >= 2L * wanted + MIN_SURPLUS_ROWS) {
                rows.sort(comparator);
                while (rows.size() > wanted) {
                    memory.release(rows.removeLast());
                }
            }
        }
        rows.sort(comparator);
        return rows;
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of(topOnly ? "Top-N Sort" : "Sort", input)
                .with("Sort Key", Ordering.sql(order));
    }
}
