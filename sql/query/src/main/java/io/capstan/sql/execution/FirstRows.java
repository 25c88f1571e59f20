package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import java.util.Iterator;
import java.util.List;

/// The first row of each input that has one. All inputs write the same slots.
public record FirstRows(List<Operator> inputs) implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Iterator<Operator> remaining = inputs.iterator();
        return () -> {
            while (remaining.hasNext()) {
                if (remaining.next().open(execution, 1).next()) {
                    return true;
                }
            }
            return false;
        };
    }

    @Override
    public boolean isReplayable() {
        return inputs.stream().allMatch(Operator::isReplayable);
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("First Rows", inputs.toArray(new Operator[0]));
    }
}
