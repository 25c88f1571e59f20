package io.capstan.sql.plpgsql;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.Frame;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A variable that holds the name of a cursor. The cursor is one of the session's, as after
/// DECLARE.
record CursorVariable(Variable variable) {
    private static final VariableScope NO_VARIABLES =
            VariableScope.of(null, Variables.Conflict.ERROR);

    private static final Pattern EXECUTE = Pattern.compile("(?i)\\s*+execute\\b");

    /// A variable without a name gets an unused one.
    void open(Activation call, String scroll, String query, VariableScope scope, Frame frame) {
        String name =
                call.get(variable) instanceof String given
                        ? given
                        : call.session().unusedCursorName();
        if (call.session().hasCursor(name))
            throw SqlErrors.of(SqlState.DUPLICATE_CURSOR, "cursor \"%s\" already in use", name);
        String prefix = "DECLARE " + Identifiers.quote(name) + scroll + " CURSOR FOR ";
        if (EXECUTE.matcher(query).lookingAt()) openPrepared(call, prefix, query);
        else {
            var _ =
                    new EmbeddedStatement(
                                    query,
                                    parseOne(prefix, query, call),
                                    scope,
                                    "SQL statement",
                                    prefix.length())
                            .run(frame);
        }
        call.set(variable, name);
    }

    private static Statement parseOne(String prefix, String query, Activation call) {
        List<Statement> statements = DynamicStatement.parse(prefix + query, prefix.length(), call);
        if (statements.size() == 1) return statements.getFirst();
        throw new SqlException(
                SqlState.INVALID_CURSOR_DEFINITION, "cannot open multi-query plan as cursor");
    }

    /// DECLARE cannot name a prepared statement, so it gets that statement's query.
    private static void openPrepared(Activation call, String prefix, String sql) {
        if (!(parseOne("", sql, call) instanceof Command.Execute execute))
            throw SqlException.unsupported("a cursor for this statement");
        RoutineSession.PreparedQuery prepared = call.session().preparedQuery(execute);
        Frame frame = call.forDynamicStatement(prepared.arguments().size());
        VariableScope scope = NO_VARIABLES;
        for (int i = 0; i < prepared.arguments().size(); i++) {
            Constant argument = prepared.arguments().get(i);
            var parameter = new Variable("$" + (i + 1), i, argument.type());
            frame.pass(parameter, argument.value());
            scope = scope.with(parameter.name(), parameter);
        }
        var head = (Command.DeclareCursor) parseOne(prefix, "SELECT", call);
        var declare = new Command.DeclareCursor(head.name(), prepared.query(), head.options(), sql);
        var _ = new EmbeddedStatement(sql, declare, scope, "SQL statement").run(frame);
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
