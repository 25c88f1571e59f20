package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the partitions or children of a table, or the parts of a union. All write the same slots.
///
/// @param inputs by the number of their partition
/// @param choice leaves out further partitions once parameters and outer rows are known
/// @param order that of each input, which the result keeps; empty for none
public record AppendTables(
        SortedMap<Integer, Operator> inputs,
        PartitionChoice choice,
        List<Ordering> order,
        SlotList slots)
        implements Operator {
    /// The next row of an input, followed by its sort keys.
    @SuppressWarnings("ArrayRecordComponent") // heads are only ordered
    private record Head(Cursor cursor, int input, @Nullable Object[] row) {}

    /// One that always reads all inputs.
    public static AppendTables of(List<Operator> inputs, List<Ordering> order, SlotList slots) {
        SortedMap<Integer, Operator> numbered = new TreeMap<>();
        inputs.forEach(input -> numbered.put(numbered.size(), input));
        return new AppendTables(
                numbered,
                new PartitionChoice(List.of(), null, null, inputs.size(), (_, _) -> {}),
                order,
                slots);
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Collection<Operator> chosen = inputs.values();
        if (choice.restricts())
            chosen =
                    choice.evaluate(value -> value.evaluate(execution)).stream()
                            .mapToObj(inputs::get)
                            .filter(Objects::nonNull)
                            .toList();
        return order.isEmpty() || chosen.size() < 2
                ? concatenate(chosen.iterator(), execution, demand)
                : merge(chosen, execution, demand);
    }

    private static Cursor concatenate(
            Iterator<Operator> remaining, Execution execution, int demand) {
        return new Cursor() {
            private Cursor current = Cursor.EMPTY;

            @Override
            public boolean next() {
                while (!current.next()) {
                    if (!remaining.hasNext()) return false;
                    current = remaining.next().open(execution, demand);
                }
                return true;
            }
        };
    }

    private Cursor merge(Collection<Operator> chosen, Execution execution, int demand) {
        List<Expression> keys = Ordering.values(order);
        Comparator<@Nullable Object[]> byKeys = Ordering.comparator(order, slots.size(), execution);
        var heads =
                new PriorityQueue<Head>(
                        Comparator.<Head, @Nullable Object[]>comparing(Head::row, byKeys)
                                .thenComparingInt(Head::input));
        for (Operator input : chosen) {
            Cursor cursor = input.open(execution, demand);
            if (cursor.next())
                heads.add(new Head(cursor, heads.size(), slots.save(execution, keys)));
        }
        return new Cursor() {
            private @Nullable Head last;

            @Override
            public boolean next() {
                // An input expects to find its last row in the slots.
                if (last != null) slots.load(execution, last.row());
                if (last != null && last.cursor().next())
                    heads.add(new Head(last.cursor(), last.input(), slots.save(execution, keys)));
                last = heads.poll();
                if (last != null) slots.load(execution, last.row());
                return last != null;
            }
        };
    }

    @Override
    public boolean isReplayable() {
        return inputs.values().stream().allMatch(Operator::isReplayable)
                && Replay.allowsAll(Ordering.values(order));
    }

    @Override
    public ExplainDescription describe() {
        if (inputs.isEmpty())
            return ExplainDescription.of("Result").with("One-Time Filter", "false");
        return ExplainDescription.of(
                        order.isEmpty() ? "Append" : "Merge Append",
                        inputs.values().toArray(new Operator[0]))
                .with("Sort Key", Ordering.sql(order));
    }
}
