package io.capstan.sql.execution;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows that are kept in one slot: a virtual table, the working table of a recursive query, or what
/// a data-modifying statement in WITH returned.
public record HeldRows(List<@Nullable Object[]> rows) {
    static Cursor scan(Execution execution, int stateSlot, SlotList slots) {
        var held = (HeldRows) requireNonNull(execution.get(stateSlot));
        return Cursor.over(RowCursor.of(held.rows()), slots, execution);
    }
}
