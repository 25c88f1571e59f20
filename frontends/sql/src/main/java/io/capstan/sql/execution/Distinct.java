package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import java.util.List;

/// Passes the first row for each value of the keys.
public record Distinct(Operator input, List<Expression> keys, int memorySlot) implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        var seen = new SeenRows(keys, execution.renewMemory(memorySlot));
        Cursor rows = input.open(execution, Filter.withSpareRows(demand));
        return () -> {
            while (rows.next()) {
                if (seen.add(Expressions.evaluate(keys, execution))) {
                    return true;
                }
            }
            return false;
        };
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Unique", input).with("Key", Expressions.sql(keys, ", "));
    }
}
