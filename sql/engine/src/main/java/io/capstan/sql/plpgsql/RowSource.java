package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A statement that may return rows: one that stands in the body, or one that it computes.
interface RowSource {
    /// Adds the first `maxRows` rows to `rows`.
    RoutineSession.Outcome run(
            Activation call, long maxRows, @Nullable List<@Nullable Object[]> rows);

    static RowSource of(EmbeddedStatement statement) {
        return (Activation call, long maxRows, @Nullable List<@Nullable Object[]> rows) -> {
            SqlStatements.refuseControl(statement.syntax());
            return statement.run(call, maxRows, rows);
        };
    }

    /// Adds all rows to `rows`, and returns their type.
    default SqlType query(Activation call, List<@Nullable Object[]> rows) {
        SqlType rowType = run(call, Long.MAX_VALUE, rows).rowType();
        if (rowType == null)
            throw new SqlException(
                    SqlState.INVALID_CURSOR_DEFINITION,
                    "cannot open a statement that returns no rows as cursor");
        return rowType;
    }

    /// Gives `use` all rows and their type. They count as memory until it returns.
    default <T extends @Nullable Object> T withRows(
            Activation call, BiFunction<List<@Nullable Object[]>, SqlType, T> use) {
        MemoryBudget memory = call.session().memory().newShare();
        try {
            var rows = new RowList(memory);
            return use.apply(rows, query(call, rows));
        } finally {
            memory.releaseAll();
        }
    }
}
