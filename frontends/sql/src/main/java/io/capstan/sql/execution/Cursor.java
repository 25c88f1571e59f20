package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import org.jspecify.annotations.Nullable;

/// One pass over the rows of an operator. It holds no resources, so it can be abandoned.
@FunctionalInterface
public interface Cursor {
    Cursor EMPTY = () -> false;

    /// Writes the next row to the operator's slots. Must not be called again after returning false.
    boolean next();

    static Cursor over(RowCursor rows, SlotList slots, Execution execution) {
        return () -> {
            execution.step();
            @Nullable Object[] row = rows.next();
            if (row != null) {
                slots.load(execution, row);
            }
            return row != null;
        };
    }
}
