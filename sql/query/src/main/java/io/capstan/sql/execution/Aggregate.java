package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import java.util.List;

/// GROUP BY with a hash table. Without keys there is one group, even for no rows.
///
/// A group is represented by the `slots` of its first row. The binder has checked that later
/// expressions use only what is equal in the whole group, so they need no rewriting.
public record Aggregate(
        Operator input,
        SlotList slots,
        List<Expression> keys,
        List<AggregateCall> calls,
        int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        Pushdown.Input rows = Pushdown.open(input, reduction(), execution, ALL_ROWS);
        return new GroupTable(this, memory, execution, rows.partialStates()).read(rows.rows());
    }

    Reduction reduction() {
        return new Reduction.Groups(keys, calls);
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable()
                && Replay.allowsAll(keys)
                && calls.stream().allMatch(AggregateCall::isReplayable);
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of(keys.isEmpty() ? "Aggregate" : "HashAggregate", input)
                .with("Group Key", Expressions.sql(keys, ", "))
                .using(calls.stream().flatMap(call -> call.inputs().stream()).toList());
    }
}
