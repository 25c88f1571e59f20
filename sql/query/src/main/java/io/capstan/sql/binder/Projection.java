package io.capstan.sql.binder;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.plan.OutputColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// RETURNING over the rows of a [RowScope].
public record Projection(List<OutputColumn> columns, List<Expression> values, SlotList slots) {
    public @Nullable Object[] evaluate(Execution execution, @Nullable Object[] row) {
        slots.load(execution, row);
        return Expressions.evaluate(values, execution);
    }
}
