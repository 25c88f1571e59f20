package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import org.jspecify.annotations.Nullable;

/// UNION ALL.
public record Append(Subplan left, Subplan right, SlotList slots) implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        RowCursor first = left.open(execution, demand);
        RowCursor second = right.open(execution, demand);
        RowCursor both =
                () -> {
                    @Nullable Object[] row = first.next();
                    return row != null ? row : second.next();
                };
        return Cursor.over(both, slots, execution);
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Append", left.root(), right.root());
    }
}
