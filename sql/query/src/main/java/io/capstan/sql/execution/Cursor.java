package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One pass over the rows of an operator. It holds no resources, so it can be abandoned.
@FunctionalInterface
public interface Cursor {
    Cursor EMPTY = () -> false;

    /// Writes the next row to the operator's slots. Must not be called again after returning false.
    boolean next();

    /// These rows, and then those of a cursor that is opened only after the last of them.
    default Cursor followedBy(Supplier<Cursor> rest) {
        return new Cursor() {
            private @Nullable Cursor opened;

            @Override
            public boolean next() {
                if (opened == null) {
                    if (Cursor.this.next()) return true;
                    opened = rest.get();
                }
                return opened.next();
            }
        };
    }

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
