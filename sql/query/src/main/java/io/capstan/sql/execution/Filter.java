package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import java.util.List;

/// Passes the rows for which all conditions hold.
public record Filter(Operator input, List<Expression> conditions) implements Operator {
    /// Rows that an operator requests beyond its own demand if it may drop some.
    private static final int SPARE_ROWS = 32;

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Cursor pushed = Pushdown.cursorOf(this, execution, withSpareRows(demand));
        if (pushed != null) return pushed;
        Cursor rows = input.open(execution, withSpareRows(demand));
        return () -> nextMatch(rows, conditions, execution);
    }

    static int withSpareRows(int demand) {
        return Math.min(demand, ALL_ROWS - SPARE_ROWS) + SPARE_ROWS;
    }

    static boolean nextMatch(Cursor rows, List<Expression> conditions, Execution execution) {
        while (rows.next()) {
            if (allHold(conditions, execution)) {
                return true;
            }
        }
        return false;
    }

    static boolean allHold(List<Expression> conditions, Execution execution) {
        for (int i = 0; i < conditions.size(); i++) {
            if (!conditions.get(i).holds(execution)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable() && Replay.allowsAll(conditions);
    }

    @Override
    public ExplainDescription describe() {
        return input.describe().withConditions("Filter", conditions);
    }
}
