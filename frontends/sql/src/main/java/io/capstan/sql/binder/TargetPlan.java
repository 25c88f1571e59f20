package io.capstan.sql.binder;

import io.capstan.sql.execution.Cursor;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.plan.PlanPrinter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds and locks the rows that UPDATE or DELETE changes. A row consists of the table's columns,
/// followed by those of FROM or USING.
///
/// @param scope binds SET and RETURNING over such rows
public record TargetPlan(Operator root, SlotList slots, RowScope scope) {
    /// The newest version of each row that still satisfies WHERE once it is locked. A row of the
    /// table occurs at most once.
    public List<@Nullable Object[]> lockRows(Execution execution) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        Cursor cursor = root.open(execution, Operator.ALL_ROWS);
        while (cursor.next()) {
            rows.add(slots.save(execution));
            execution.memory().reserve(rows.getLast());
        }
        return rows;
    }

    public List<String> explain(@Nullable Execution analyzed) {
        return PlanPrinter.print(root, analyzed);
    }
}
