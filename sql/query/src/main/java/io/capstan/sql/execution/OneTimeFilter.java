package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import java.util.List;

/// Checks conditions that do not depend on the input's rows, and reads nothing if one fails.
public record OneTimeFilter(Operator input, List<Expression> conditions) implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        return Filter.allHold(conditions, execution) ? input.open(execution, demand) : Cursor.EMPTY;
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable() && Replay.allowsAll(conditions);
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Result", input).withConditions("One-Time Filter", conditions);
    }
}
