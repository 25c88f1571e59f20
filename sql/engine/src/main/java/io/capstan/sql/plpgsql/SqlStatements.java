package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.StatementNames;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compiles the statements that run SQL: plain ones with or without INTO, PERFORM, EXECUTE and
/// CALL.
record SqlStatements(Compilation unit, Source in) {
    private record Into(Destination destination, boolean strict) {}

    SqlStatements(Compilation unit) {
        this(unit, unit.in);
    }

    static void refuseControl(Statement syntax) {
        if (syntax instanceof TransactionControl control
                && StatementNames.endsOrBeginsTransaction(control))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "unsupported transaction command in PL/pgSQL");
        if (syntax instanceof Command.CopyFrom
                || syntax instanceof Command.CopyTo
                || syntax instanceof Command.CopyTableTo)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "cannot COPY to/from client in PL/pgSQL");
    }

    Step perform() {
        Lexeme keyword = in.next();
        int start = in.current().start();
        var _ = in.until(";", ";");
        EmbeddedStatement query = unit.statementOf("SELECT " + in.textSince(start), keyword);
        return Step.of(call -> call.counted(query.run(call).count()));
    }

    /// INTO may stand anywhere. Blanks take its place, so that positions stay the same.
    Step plain() {
        Lexeme first = in.current();
        Into into = null;
        int intoStart = first.start();
        int intoEnd = first.start();
        boolean definesRoutine =
                first.syntax().equals("create")
                        && IntStream.of(1, 3)
                                .anyMatch(at ->
                                        List.of("function", "procedure")
                                                .contains(in.peek(at).syntax()));
        for (int depth = 0; depth > 0 || !in.at(";"); ) {
            if (in.atEnd()) throw in.errorHere("unexpected end of function definition");
            if (in.at("(") || (definesRoutine && in.at("begin", "case"))) depth++;
            if (depth > 0 && (in.at(")") || (definesRoutine && in.at("end")))) depth--;
            if (!in.at("into") || List.of("insert", "merge").contains(in.peek(-1).syntax())) {
                in.next();
                continue;
            }
            if (into != null) throw in.errorHere("INTO specified more than once");
            intoStart = in.next().start();
            into = into();
            intoEnd = in.peek(-1).end();
        }
        var text = new StringBuilder(in.textSince(first.start()));
        text.replace(
                intoStart - first.start(),
                intoEnd - first.start(),
                " ".repeat(intoEnd - intoStart));
        return plain(unit.statementOf(text.toString().stripTrailing(), first), into);
    }

    private static Step plain(EmbeddedStatement statement, @Nullable Into into) {
        Statement syntax = statement.syntax();
        boolean modifies = syntax instanceof Dml;
        RowSource source = RowSource.of(statement);
        return Step.of(call -> {
            RoutineSession.Outcome outcome =
                    into == null
                            ? source.run(call, Long.MAX_VALUE, null)
                            : runInto(source, into, modifies, call);
            call.rowCount = outcome.count();
            if (modifies || syntax instanceof Query) call.setFound(outcome.count() > 0);
            if (into != null || outcome.rowType() == null) return;
            var error =
                    new SqlException(
                            SqlState.SYNTAX_ERROR, "query has no destination for result data");
            throw syntax instanceof Query
                    ? error.withHint(
                            "If you want to discard the results of a SELECT, use PERFORM instead.")
                    : error;
        });
    }

    private Into into() {
        boolean strict = in.accept("strict");
        return new Into(unit.destination(), strict);
    }

    private static RoutineSession.Outcome runInto(
            RowSource source, Into into, boolean modifies, Activation call) {
        List<@Nullable Object[]> rows = new ArrayList<>(2);
        RoutineSession.Outcome outcome = source.run(call, into.strict() || modifies ? 2 : 1, rows);
        SqlType rowType = outcome.rowType();
        if (rowType == null)
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "INTO used with a command that cannot return data");
        if (rows.isEmpty() && into.strict())
            throw new SqlException(SqlState.NO_DATA_FOUND, "query returned no rows");
        if (rows.size() > 1) {
            var error =
                    new SqlException(SqlState.TOO_MANY_ROWS, "query returned more than one row");
            throw source instanceof DynamicStatement
                    ? error
                    : error.withHint("Make sure the query returns a single row, or use LIMIT 1.");
        }
        into.destination().assign(call, rows.isEmpty() ? null : rows.getFirst(), rowType);
        return outcome;
    }

    Step execute() {
        in.expect("execute");
        EmbeddedExpression text = unit.expression(";", "into", "using");
        Into clause = in.accept("into") ? into() : null;
        var statement =
                new DynamicStatement(
                        text,
                        in.accept("using")
                                ? DynamicStatement.arguments(unit, ";", ",", "into")
                                : List.of());
        Into into = clause == null && in.accept("into") ? into() : clause;
        return Step.of(call ->
                call.rowCount =
                        (into == null
                                        ? statement.run(call, Long.MAX_VALUE, null)
                                        : runInto(statement, into, false, call))
                                .count());
    }

    /// The variables that stand for a procedure's output parameters get its results.
    Step call() {
        EmbeddedStatement statement = unit.statement(";");
        VariableScope scope = unit.scope;
        return Step.of(call -> {
            List<@Nullable Object[]> rows = new ArrayList<>(1);
            RoutineSession.Outcome outcome = statement.run(call, 1, rows);
            SqlType rowType = outcome.rowType();
            if (rowType == null
                    || !(statement.syntax() instanceof Command.Call(Expr.FunctionCall procedure)))
                return;
            List<Target> targets = new ArrayList<>();
            for (int argument : outcome.outputArguments())
                targets.add(
                        output(
                                argument < 0 ? null : procedure.arguments().get(argument),
                                rowType.fields().get(targets.size()).name(),
                                scope));
            new Destination(targets, false).assign(call, rows.getFirst(), rowType);
        });
    }

    private static Target output(@Nullable Expr argument, String parameter, VariableScope scope) {
        VariableScope.Reference found =
                switch (argument instanceof Expr.NamedArgument named ? named.value() : argument) {
                    case Expr.ColumnRef name ->
                            scope.find(
                                    Stream.concat(name.qualifier().stream(), Stream.of(name.name()))
                                            .toList());
                    case Expr.Parameter numbered -> scope.find(List.of("$" + numbered.number()));
                    case null, default -> null;
                };
        if (found == null)
            throw SqlErrors.of(
                    SqlState.SYNTAX_ERROR,
                    "procedure parameter \"%s\" is an output parameter but corresponding argument is not writable",
                    parameter);
        return Compilation.assignable(found, SqlException.NO_POSITION);
    }
}
