package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.List;

/// GROUP BY with several sets of keys. One pass over the input fills a hash table for each set.
public record GroupingSets(
        Operator input, SlotList slots, List<Set> sets, List<AggregateCall> calls, int memorySlot)
        implements Operator {
    /// One grouping.
    ///
    /// @param constants what its groups show for the other keys, and for the calls of GROUPING
    public record Set(List<Expression> keys, List<Compute.Output> constants) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        List<GroupTable> tables = new ArrayList<>();
        Cursor rows = input.open(execution, ALL_ROWS);
        for (Set set : sets)
            tables.add(
                    new GroupTable(
                            new Aggregate(input, slots, set.keys(), calls, memorySlot),
                            memory,
                            execution,
                            () -> null));
        while (rows.next()) {
            for (GroupTable table : tables) {
                execution.step();
                table.addRow();
            }
        }
        return new Cursor() {
            private Cursor groups = Cursor.EMPTY;
            private int next;

            @Override
            public boolean next() {
                while (!groups.next()) {
                    if (next == sets.size()) return false;
                    groups =
                            Compute.over(
                                    tables.get(next).groups(),
                                    sets.get(next).constants(),
                                    execution);
                    next++;
                }
                return true;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        boolean mixed = sets.stream().anyMatch(set -> set.keys().isEmpty());
        ExplainDescription description =
                ExplainDescription.of(mixed ? "MixedAggregate" : "HashAggregate", input);
        for (Set set : sets)
            description =
                    set.keys().isEmpty()
                            ? description.with("Group Key", "()")
                            : description.with("Hash Key", Expressions.sql(set.keys(), ", "));
        return description.using(calls.stream().flatMap(call -> call.inputs().stream()).toList());
    }
}
