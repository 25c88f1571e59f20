package io.capstan.sql.plpgsql;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.Frame;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A variable that holds the name of a cursor. The cursor is one of the session's, as after
/// DECLARE.
record CursorVariable(Variable variable) {
    private static final VariableScope NO_VARIABLES =
            VariableScope.of(null, Variables.Conflict.ERROR);

    /// A variable without a name gets an unused one.
    void open(Activation call, String scroll, String query, VariableScope scope, Frame frame) {
        String name =
                call.get(variable) instanceof String given
                        ? given
                        : call.session().unusedCursorName();
        if (call.session().hasCursor(name))
            throw SqlErrors.of(SqlState.DUPLICATE_CURSOR, "cursor \"%s\" already in use", name);
        String prefix = "DECLARE " + Identifiers.quote(name) + scroll + " CURSOR FOR ";
        List<Statement> statements = DynamicStatement.parse(prefix + query, prefix.length(), call);
        if (statements.size() != 1)
            throw new SqlException(
                    SqlState.INVALID_CURSOR_DEFINITION, "cannot open multi-query plan as cursor");
        var _ =
                new EmbeddedStatement(
                                query,
                                statements.getFirst(),
                                scope,
                                "SQL statement",
                                prefix.length())
                        .run(frame);
        call.set(variable, name);
    }

    /// `command` is FETCH or MOVE with a direction. Returns the number of rows.
    long fetch(Activation call, String command, @Nullable Destination destination) {
        List<@Nullable Object[]> rows = new ArrayList<>(1);
        RoutineSession.Outcome outcome = statement(command + " FROM", call).run(call, 1, rows);
        if (destination != null)
            destination.assign(
                    call,
                    rows.isEmpty() ? null : rows.getFirst(),
                    Objects.requireNonNull(outcome.rowType()));
        return outcome.count();
    }

    /// Adds the unread rows to `rows`, and returns their type.
    SqlType fetchAll(Activation call, List<@Nullable Object[]> rows) {
        return RowSource.of(statement("FETCH ALL FROM", call)).query(call, rows);
    }

    void close(Activation call) {
        var _ = statement("CLOSE", call).run(call);
    }

    private EmbeddedStatement statement(String command, Activation call) {
        if (!(call.get(variable) instanceof String name))
            throw SqlErrors.of(
                    SqlState.NULL_VALUE_NOT_ALLOWED,
                    "cursor variable \"%s\" is null",
                    variable.name());
        String sql = command + " " + Identifiers.quote(name);
        return new EmbeddedStatement(sql, Parser.parse(sql).getFirst(), NO_VARIABLES, null);
    }
}
