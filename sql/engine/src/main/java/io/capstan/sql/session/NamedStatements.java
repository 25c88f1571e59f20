package io.capstan.sql.session;

import io.capstan.core.version.Conflict;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.binder.VariableValues;
import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.system.SystemSession;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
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
                        .map(type ->
                                TypeResolver.resolve(type, session.context().names())
                                        .withoutTypmod())
                        .toList();
        PlannedStatement prepared =
                PlannedStatement.of(
                        session,
                        prepare.statement(),
                        types,
                        session.context().database().reads().hint());
        var _ = prepared.columns(); // fixes the result type
        prepared.markAsFromSql();
        statements.put(
                prepare.name(),
                session.context().accounting().prepared(prepare.statement(), prepared));
    }

    List<SystemSession.Prepared> all() {
        List<SystemSession.Prepared> all = new ArrayList<>();
        session.preparedStatements()
                .forEach((name, statement) -> {
                    if (!name.isEmpty() && statement instanceof PlannedStatement planned)
                        all.add(planned.describe(name));
                });
        return all;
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
                _ -> {
                    @Nullable Object[] values = arguments(execute, found.parameterTypes());
                    return use.apply((RowPlan) prepared.planFor(values)).run(values);
                });
    }

    /// The statement with the prepared query, whose parameters become the context's variables.
    Ddl.CreateTableAs withQuery(Command.CreateTableAsExecute create) {
        RoutineSession.PreparedQuery prepared = query(create.execute());
        var constants = new ParameterConstants(prepared.arguments());
        session.context().useVariables(new VariableValues(constants, () -> new Object[0]));
        Ddl.CreateTableAs table = create.table();
        return new Ddl.CreateTableAs(
                table.name(),
                table.ifNotExists(),
                table.persistence(),
                table.columns(),
                table.options(),
                prepared.query(),
                table.withData(),
                table.onCommit());
    }

    RoutineSession.PreparedQuery query(Command.Execute execute) {
        PreparedStatement found = session.preparedStatements().get(execute.name());
        if (found == null) throw undefined(execute.name());
        if (!(found instanceof PlannedStatement prepared
                && prepared.statement() instanceof Query query))
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "prepared statement is not a SELECT");
        List<SqlType> types = found.parameterTypes();
        @Nullable Object[] values = arguments(execute, types);
        return new RoutineSession.PreparedQuery(
                query,
                IntStream.range(0, values.length)
                        .mapToObj(i -> new Constant(values[i], types.get(i)))
                        .toList());
    }

    private record ParameterConstants(List<Constant> values) implements Variables {
        @Override
        public Conflict conflict() {
            return Conflict.USE_COLUMN;
        }

        @Override
        public boolean declares(List<String> parts) {
            return parts.getFirst().matches("\\$\\d+");
        }

        @Override
        public Expression value(List<String> parts) {
            return values.get(Integer.parseInt(parts.getFirst().substring(1)) - 1);
        }

        @Override
        public Optional<Relation> table(String name) {
            return Optional.empty();
        }
    }

    @Nullable Object[] arguments(Command.Execute execute, List<SqlType> types) {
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
                                    new Column(
                                            "$" + (i + 1),
                                            session.context()
                                                    .names()
                                                    .catalog()
                                                    .types()
                                                    .current(types.get(i)),
                                            0),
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
