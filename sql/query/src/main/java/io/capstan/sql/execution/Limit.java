package io.capstan.sql.execution;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Replay;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// LIMIT and OFFSET. The demand on the input is the most that it reads, apart from ties.
public record Limit(Operator input, Bounds bounds) implements Operator {
    /// The clauses; an absent one is NULL.
    ///
    /// @param ties the sort keys for WITH TIES, otherwise empty
    public record Bounds(Expression count, Expression offset, List<Expression> ties) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        long offset = bounds.offset().evaluate(execution) instanceof Long value ? value : 0;
        long count =
                bounds.count().evaluate(execution) instanceof Long value ? value : Long.MAX_VALUE;
        if (count == Long.MAX_VALUE
                && !bounds.ties().isEmpty()
                && bounds.count() instanceof Constant constant
                && constant.value() == null)
            throw new SqlException(
                    SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE,
                    "row count cannot be null in FETCH FIRST ... WITH TIES clause");
        if (offset < 0) {
            throw new SqlException(
                    SqlState.INVALID_ROW_COUNT_IN_RESULT_OFFSET_CLAUSE,
                    "OFFSET must not be negative");
        }
        if (count < 0) {
            throw new SqlException(
                    SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE, "LIMIT must not be negative");
        }
        if (count == 0) {
            return Cursor.EMPTY;
        }
        Cursor rows =
                input.open(
                        execution,
                        Math.clamp(
                                Math.min(offset, ALL_ROWS)
                                        + Math.min(count, locks(input) ? demand : ALL_ROWS),
                                1,
                                ALL_ROWS));
        for (long skipped = 0; skipped < offset; skipped++) {
            if (!rows.next()) {
                return Cursor.EMPTY;
            }
        }
        return first(count, rows, execution);
    }

    /// Such an input must not work ahead of a caller who wants fewer rows than the limit.
    private static boolean locks(Operator rows) {
        return rows instanceof LockRows
                || (rows instanceof Compute compute && locks(compute.input()));
    }

    private Cursor first(long count, Cursor rows, Execution execution) {
        return new Cursor() {
            private long returned;

            @Override
            public boolean next() {
                return returned++ < count ? rows.next() : !bounds.ties().isEmpty() && nextIsTie();
            }

            private boolean nextIsTie() {
                List<@Nullable Object> last = sortKey();
                return rows.next() && last.equals(sortKey());
            }

            private List<@Nullable Object> sortKey() {
                return Expressions.hashKey(
                        bounds.ties(), Expressions.evaluate(bounds.ties(), execution));
            }
        };
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable()
                && Replay.allows(bounds.count())
                && Replay.allows(bounds.offset())
                && Replay.allowsAll(bounds.ties());
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Limit", input)
                .using(List.of(bounds.count(), bounds.offset()));
    }
}
