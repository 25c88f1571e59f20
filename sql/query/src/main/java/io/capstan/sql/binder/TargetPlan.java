package io.capstan.sql.binder;

import io.capstan.sql.execution.Cursor;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import org.jspecify.annotations.Nullable;

/// Finds and locks the rows that UPDATE or DELETE changes. A row consists of the table's columns,
/// followed by those of FROM or USING.
///
/// @param scope binds SET and RETURNING over such rows
public record TargetPlan(Operator root, SlotList slots, RowScope scope) {
    /// The newest version of each row that still satisfies WHERE once it is locked. A row of the
    /// table occurs at most once.
    public RowCursor lockRows(Execution execution) {
        Cursor cursor = root.open(execution, Operator.ALL_ROWS);
        return new RowCursor() {
            private @Nullable Object @Nullable [] last;

            @Override
            public @Nullable Object @Nullable [] next() {
                // SET has used the slots, where the input expects to find its last row.
                if (last != null) slots.load(execution, last);
                last = cursor.next() ? slots.save(execution) : null;
                return last;
            }
        };
    }
}
