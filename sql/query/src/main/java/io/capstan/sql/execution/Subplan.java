package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.relation.RowCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A planned query: its operators, and the expressions that make a result row of the slots.
public record Subplan(Operator root, List<Expression> outputs) {
    /// The rows. No work happens before the first is requested, and none after the last.
    public RowCursor open(Execution execution, int demand) {
        return new RowCursor() {
            private @Nullable Cursor cursor;

            @Override
            public @Nullable Object @Nullable [] next() {
                if (cursor == null) {
                    cursor = root.open(execution, demand);
                }
                if (cursor.next()) {
                    return Expressions.evaluate(outputs, execution);
                }
                cursor = Cursor.EMPTY;
                return null;
            }
        };
    }

    public boolean isReplayable() {
        return root.isReplayable() && Replay.allowsAll(outputs);
    }
}
