package io.capstan.sql.session;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.Column;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// PREPARE, EXECUTE and DEALLOCATE. They share their names with the protocol's statements.
record NamedStatements(EngineSession session) {
    /// With more prepared statements, PREPARE fails with 54000.
    private static final int MAX_STATEMENTS = 10_000;

    void prepare(Command.Prepare prepare) {
        Map<String, PreparedStatement> statements = session.preparedStatements();
        if (statements.containsKey(prepare.name()))
            throw SqlErrors.of(
                    SqlState.DUPLICATE_PREPARED_STATEMENT,
                    "prepared statement \"%s\" already exists",
                    prepare.name());
        if (statements.size() >= MAX_STATEMENTS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can have at most %s prepared statements",
                    MAX_STATEMENTS);
        List<SqlType> types =
                prepare.parameterTypes().stream()
                        .map(type -> TypeResolver.resolve(type).withoutTypmod())
                        .toList();
        PlannedStatement prepared = PlannedStatement.of(session, prepare.statement(), types);
        var _ = prepared.columns(); // fixes the result type
        statements.put(
                prepare.name(),
                session.context().accounting().prepared(prepare.statement(), prepared));
    }

    /// Removes one statement, or all if `name` is null.
    void deallocate(@Nullable String name) {
        if (name == null) session.preparedStatements().clear();
        else if (session.preparedStatements().remove(name) == null) throw undefined(name);
    }

    /// Runs what `use` makes of the named statement's plan, with the arguments as its parameters.
    Plan plan(Command.Execute execute, Function<RowPlan, Plan> use) {
        PreparedStatement found = session.preparedStatements().get(execute.name());
        if (found == null) throw undefined(execute.name());
        if (!(found instanceof PlannedStatement prepared
                && prepared.currentPlan() instanceof RowPlan named))
            throw SqlException.unsupported("EXECUTE of a utility statement");
        Plan plan = use.apply(named);
        return new Plan.Described(
                plan.columns(),
                plan.rowPlan(),
                _ -> plan.run(arguments(execute, found.parameterTypes())));
    }

    private @Nullable Object[] arguments(Command.Execute execute, List<SqlType> types) {
        if (execute.arguments().size() != types.size()) {
            throw SqlErrors.of(
                            SqlState.SYNTAX_ERROR,
                            "wrong number of parameters for prepared statement \"%s\"",
                            execute.name())
                    .withDetail(
                            SqlErrors.format(
                                    "Expected %s parameters but got %s.",
                                    types.size(), execute.arguments().size()));
        }
        StatementBinder binder = StatementBinder.forDefinitions(session.context().names());
        List<RowExpression> arguments = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            arguments.add(
                    binder.emptyScope()
                            .assignment(
                                    execute.arguments().get(i),
                                    new Column("$" + (i + 1), types.get(i), 0),
                                    Clause.EXECUTE_PARAMETER));
        }
        Execution execution = binder.finish().start(session.context(), new Object[0]);
        @Nullable Object[] values = new Object[types.size()];
        for (int i = 0; i < values.length; i++)
            values[i] = arguments.get(i).evaluate(execution, new Object[0]);
        return values;
    }

    private static SqlException undefined(String name) {
        return SqlErrors.of(
                SqlState.INVALID_SQL_STATEMENT_NAME,
                "prepared statement \"%s\" does not exist",
                name);
    }
}
