package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes the first row for each value of the keys.
public record Distinct(Operator input, SlotList slots, List<Expression> keys, int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        var first = new FirstOccurrences(keys, execution.renewMemory(memorySlot), execution);
        Cursor rows =
                Pushdown.open(input, reduction(), execution, Filter.withSpareRows(demand)).rows();
        Supplier<@Nullable Object[]> current = () -> slots.save(execution);
        Cursor atOnce =
                () -> {
                    while (rows.next()) {
                        if (first.add(Expressions.evaluate(keys, execution), current)) return true;
                    }
                    return false;
                };
        return atOnce.followedBy(() -> Cursor.over(first.rest(), slots, execution));
    }

    Reduction reduction() {
        return new Reduction.FirstOfKeys(keys);
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable() && Replay.allowsAll(keys);
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Unique", input).with("Key", Expressions.sql(keys, ", "));
    }
}
