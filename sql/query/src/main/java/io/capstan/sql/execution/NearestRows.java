package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.SearchRadius;
import java.util.Objects;

/// The first rows by a distance, for the [Limit] above it. It tries the plan with a [NearestScan]
/// first. If that finds fewer rows than the limit or gives up, it runs the exact plan instead.
///
/// Invariant: the rows are sorted by their true distances, and are as many as the exact plan gives.
///
/// @param approximate sorts all its rows before it returns one, and has a [Narrowing] below that
public record NearestRows(Operator approximate, Operator exact, int radiusSlot)
        implements Operator {
    /// A larger limit gets the exact plan.
    public static final int MAX_ROWS = 10_000;

    /// Tells the radius the distance of each row that passes.
    public record Narrowing(Operator input, Expression distance, int radiusSlot)
            implements Operator {
        @Override
        public Cursor newCursor(Execution execution, int demand) {
            var radius = (SearchRadius) Objects.requireNonNull(execution.get(radiusSlot));
            Cursor rows = input.open(execution, radius.wantedRows());
            return () -> {
                if (!rows.next()) return false;
                if (distance.evaluate(execution) instanceof Double found) radius.add(found);
                return true;
            };
        }

        @Override
        public ExplainDescription describe() {
            return input.describe();
        }
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        if (demand > MAX_ROWS) return exact.open(execution, demand);
        var radius = new SearchRadius(demand);
        execution.set(radiusSlot, radius);
        Cursor rows = approximate.open(execution, demand);
        if (!rows.next() || !radius.hasResult()) return exact.open(execution, demand);
        return new Cursor() {
            private boolean isAtFirst = true;

            @Override
            public boolean next() {
                if (!isAtFirst) return rows.next();
                isAtFirst = false;
                return true;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Nearest Rows", approximate)
                .orElse("If it finds too few", exact);
    }
}
