package io.capstan.sql.routine;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the query that a built-in function such as `ts_stat` got as text. It keeps none of the
/// rows.
public record TextQuery(RoutineSession session) {
    /// Returns the types of the columns.
    public List<SqlType> run(String sql, Consumer<@Nullable Object[]> rows) {
        List<Statement> statements = session.parse(sql);
        if (statements.size() != 1 || !(statements.getFirst() instanceof Query query))
            throw new SqlException(
                    SqlState.INVALID_CURSOR_DEFINITION,
                    statements.size() == 1
                            ? "cannot open this statement as cursor"
                            : "cannot open multi-query plan as cursor");
        var frame = new Frame(session, 0, true);
        session.enter(frame);
        try {
            var statement =
                    new EmbeddedStatement(
                            sql, query, VariableScope.of(null, Variables.Conflict.ERROR), null);
            SqlType rowType =
                    Objects.requireNonNull(
                            statement.run(frame, Long.MAX_VALUE, passingOn(rows)).rowType());
            return rowType.fields().stream().map(SqlType.Field::type).toList();
        } finally {
            session.leave();
            frame.close();
        }
    }

    private static List<@Nullable Object[]> passingOn(Consumer<@Nullable Object[]> rows) {
        return new AbstractList<>() {
            @Override
            public boolean add(@Nullable Object[] row) {
                rows.accept(row);
                return true;
            }

            @Override
            public @Nullable Object[] get(int index) {
                throw new IndexOutOfBoundsException(index);
            }

            @Override
            public int size() {
                return 0;
            }
        };
    }
}
