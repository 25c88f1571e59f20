package io.capstan.sql.execution;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.syntax.Window;

/// The rows around the current row that a window function sees.
public record WindowFrame(Window.Unit unit, Bound start, Bound end, Window.Exclusion exclusion) {
    /// From the start of the partition to the last peer of the current row.
    public static final WindowFrame DEFAULT =
            new WindowFrame(
                    Window.Unit.RANGE,
                    new Bound.Unbounded(),
                    new Bound.CurrentRow(),
                    Window.Exclusion.NO_OTHERS);

    /// One end of a frame.
    public sealed interface Bound {
        /// That end of the partition.
        record Unbounded() implements Bound {}

        /// The current row, or that end of its peers.
        record CurrentRow() implements Bound {}

        /// A number of rows or peer groups away.
        record Count(Expression offset, boolean preceding) implements Bound {}

        /// Where the sort key passes `limit`, which is the current row's key plus or minus
        /// `offset`.
        ///
        /// @param negative whether the offset is below zero
        record Distance(
                Ordering key,
                Expression offset,
                boolean preceding,
                Expression limit,
                Expression negative)
                implements Bound {}
    }

    void checkOffsets(Execution execution) {
        checkOffset(start, "frame starting offset", execution);
        checkOffset(end, "frame ending offset", execution);
    }

    private static void checkOffset(Bound bound, String name, Execution execution) {
        Object negative =
                switch (bound) {
                    case Bound.Unbounded _, Bound.CurrentRow _ -> false;
                    case Bound.Count count ->
                            count.offset().evaluate(execution) instanceof Long offset
                                    ? offset < 0
                                    : null;
                    case Bound.Distance distance -> distance.negative().evaluate(execution);
                };
        if (negative == null) {
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, name + " must not be null");
        }
        boolean isNaN =
                bound instanceof Bound.Distance distance
                        && distance.offset().evaluate(execution) instanceof Double offset
                        && offset.isNaN();
        if ((Boolean) negative || isNaN) {
            throw new SqlException(
                    SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                    bound instanceof Bound.Count
                            ? name + " must not be negative"
                            : "invalid preceding or following size in window function");
        }
    }
}
