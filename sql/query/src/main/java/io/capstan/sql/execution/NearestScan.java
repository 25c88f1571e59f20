package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.SearchRadius;
import java.util.List;
import java.util.Objects;

/// Reads the rows that a vector index finds near the `query`, roughly the nearest first, until no
/// other is likely to lie within the radius of the [NearestRows] above it.
///
/// @param distance what the rows are sorted by in the end
public record NearestScan(
        TableColumns table, String index, Expression distance, Expression query, int radiusSlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        var radius = (SearchRadius) Objects.requireNonNull(execution.get(radiusSlot));
        Object vector = query.evaluate(execution);
        if (vector == null) radius.abandon();
        RowCursor rows =
                vector == null
                        ? () -> null
                        : table.reader(execution).nearest(index, vector, radius, table.used());
        return Cursor.over(rows, table.slots(), execution);
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Index Scan using " + index + " on " + table.label())
                .reading(List.of(table))
                .withConditions("Order By", List.of(distance));
    }
}
