package io.capstan.sql.routine;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The body of a function in SQL. Its statements run in order, and the last one gives the result.
public final class SqlBody implements RoutineBody {
    private final Specialization routine;
    private final List<Variable> parameters = new ArrayList<>();
    private final List<EmbeddedStatement> statements = new ArrayList<>();
    private final Converter converter = new Converter();
    private @Nullable EmbeddedExpression soleExpression;
    private @Nullable SqlType checkedRowType;
    private boolean returnsFirstColumn;

    private final class Call extends Frame {
        private int number = 1;

        Call(RoutineSession session) {
            super(session, parameters.size(), routine.isReadOnly());
        }

        String place() {
            return "SQL function \"" + routine.definition().name() + "\" statement " + number;
        }

        @Override
        public void describe(List<String> lines) {
            lines.add(place());
        }
    }

    public SqlBody(Specialization routine) {
        this.routine = routine;
        RoutineDefinition definition = routine.definition();
        VariableScope scope = declareParameters(definition);
        String text = definition.body().text();
        for (Statement syntax : parse(definition))
            statements.add(new EmbeddedStatement(text, syntax, scope, null));
        if (statements.size() == 1
                && !definition.returnsSet()
                && !routine.returnsVoid()
                && !routine.returnsRow()
                && statements.getFirst().syntax() instanceof Query query
                && query.soleExpression() != null)
            soleExpression = new EmbeddedExpression(text, query, scope, "SQL expression");
    }

    private static List<Statement> parse(RoutineDefinition definition) {
        try {
            return definition.body().language() == RoutineDefinition.Language.STANDARD
                    ? Parser.parseStandardBody(definition.body().text())
                    : Parser.parse(definition.body().text());
        } catch (SqlException error) {
            throw error.inInternalQuery(definition.body().text(), 0);
        }
    }

    private VariableScope declareParameters(RoutineDefinition definition) {
        VariableScope scope = VariableScope.of(definition.name(), Variables.Conflict.USE_COLUMN);
        int inputs = 0;
        for (int i = 0; i < definition.parameters().size(); i++) {
            RoutineDefinition.Parameter parameter = definition.parameters().get(i);
            if (!definition.isPassed(parameter)) continue;
            var variable =
                    new Variable(
                            parameter.name(), parameters.size(), routine.parameterTypes().get(i));
            parameters.add(variable);
            if (parameter.mode().isInput())
                scope = scope.with("$" + ++inputs, variable).with(parameter.name(), variable);
        }
        return scope;
    }

    /// Binds all statements without running them, and checks the type of the result. `columns`
    /// gives the row type of one statement, or null if it has none.
    public void validate(
            RoutineSession session, BiFunction<Statement, Variables, @Nullable SqlType> columns) {
        var frame = new Call(session);
        SqlType last = null;
        for (EmbeddedStatement statement : statements) {
            try {
                last =
                        statement.<@Nullable SqlType>bind(
                                frame, variables -> columns.apply(statement.syntax(), variables));
            } catch (SqlException error) {
                throw statement.located(error, 0);
            }
        }
        if (routine.returnsVoid()) return;
        try {
            check(last);
        } catch (SqlException error) {
            throw error.addContext("SQL function \"" + routine.definition().name() + '"');
        }
    }

    @Override
    public @Nullable Object call(
            RoutineSession session, @Nullable Object[] arguments, @Nullable ResultSet results) {
        var frame = new Call(session);
        for (int i = 0; i < arguments.length; i++) frame.pass(parameters.get(i), arguments[i]);
        session.enter(frame);
        try {
            return soleExpression != null ? evaluate(soleExpression, frame) : run(frame, results);
        } catch (SqlException error) {
            throw error.addContext(frame.place());
        } finally {
            session.leave();
        }
    }

    private @Nullable Object evaluate(EmbeddedExpression expression, Call frame) {
        Object value = expression.evaluate(frame);
        if (!Converter.same(expression.type(), checkedRowType)) {
            requireCast(
                    expression.type(),
                    routine.resultType(),
                    "Actual return type is " + expression.type().displayName() + ".");
            checkedRowType = expression.type();
        }
        return converter.convert(value, expression.type(), routine.resultType(), frame.functions());
    }

    private @Nullable Object run(Call frame, @Nullable ResultSet results) {
        if (routine.returnsVoid() && isInlinedByPostgres()) return voidValue(frame);
        int withoutResult = routine.returnsVoid() ? statements.size() : statements.size() - 1;
        for (; frame.number <= withoutResult; frame.number++) {
            var _ = runChecked(statements.get(frame.number - 1), frame, Long.MAX_VALUE, null);
        }
        if (routine.returnsVoid()) return null;
        if (statements.isEmpty()) check(null);
        MemoryBudget memory = results == null ? null : frame.session().memory().newShare();
        List<@Nullable Object[]> rows = memory == null ? new ArrayList<>(1) : new RowList(memory);
        try {
            SqlType rowType =
                    check(
                            runChecked(
                                            statements.getLast(),
                                            frame,
                                            results == null ? 1 : Long.MAX_VALUE,
                                            rows)
                                    .rowType());
            if (results == null)
                return rows.isEmpty() ? null : result(rows.getFirst(), rowType, frame);
            for (@Nullable Object[] row : rows) results.add(result(row, rowType, frame));
            return null;
        } finally {
            if (memory != null) memory.releaseAll();
        }
    }

    private boolean isInlinedByPostgres() {
        RoutineDefinition definition = routine.definition();
        return statements.size() == 1
                && !definition.isProcedure()
                && !definition.returnsSet()
                && !definition.options().isSecurityDefiner()
                && definition.options().settings().isEmpty()
                && statements.getFirst().syntax() instanceof Query query
                && query.soleExpression() != null;
    }

    /// A void function returns NULL, unless it stands for an expression of that type.
    private @Nullable Object voidValue(Call frame) {
        MemoryBudget memory = frame.session().memory().newShare();
        try {
            var rows = new RowList(memory);
            SqlType row = statements.getFirst().run(frame, Long.MAX_VALUE, rows).rowType();
            return rows.size() == 1
                            && row != null
                            && row.fields().getFirst().type().is(SqlType.VOID)
                    ? rows.getFirst()[0]
                    : null;
        } finally {
            memory.releaseAll();
        }
    }

    private static RoutineSession.Outcome runChecked(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows) {
        if (statement.syntax() instanceof TransactionControl control
                && StatementNames.endsOrBeginsTransaction(control))
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "%s is not allowed in an SQL function",
                    StatementNames.of(control));
        return statement.run(frame, maxRows, rows);
    }

    private @Nullable Object result(@Nullable Object[] row, SqlType rowType, Frame frame) {
        SqlType type = routine.resultType();
        if (returnsFirstColumn)
            return converter.convert(
                    row[0], rowType.fields().getFirst().type(), type, frame.functions());
        return converter.convert(
                new RecordValue(rowType.fields(), Arrays.asList(row)),
                rowType,
                type,
                frame.functions());
    }

    /// Decides whether the only column or the whole row is the result.
    private SqlType check(@Nullable SqlType rowType) {
        if (rowType == null)
            throw mismatch(
                    "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
        if (Converter.same(rowType, checkedRowType)) return rowType;
        List<SqlType.Field> columns = rowType.fields();
        SqlType result = routine.resultType();
        if (!routine.returnsRow()) {
            if (columns.size() != 1)
                throw mismatch("Final statement must return exactly one column.");
            SqlType actual = columns.getFirst().type();
            requireCast(actual, result, "Actual return type is " + actual.displayName() + ".");
            returnsFirstColumn = true;
        } else {
            returnsFirstColumn =
                    columns.size() == 1
                            && !routine.definition().isProcedure()
                            && columns.getFirst().type().is(SqlType.RECORD)
                            && (columns.getFirst().type().userType() == null
                                    || columns.getFirst().type().is(result));
            if (!returnsFirstColumn && !result.fields().isEmpty())
                checkColumns(columns, result.fields());
        }
        checkedRowType = rowType;
        return rowType;
    }

    private void checkColumns(List<SqlType.Field> columns, List<SqlType.Field> wanted) {
        for (int i = 0; i < columns.size(); i++) {
            if (i == wanted.size()) throw mismatch("Final statement returns too many columns.");
            SqlType actual = columns.get(i).type();
            SqlType type = wanted.get(i).type();
            requireCast(
                    actual,
                    type,
                    SqlErrors.format(
                            "Final statement returns %s instead of %s at column %s.",
                            actual.displayName(), type.displayName(), i + 1));
        }
        if (columns.size() < wanted.size())
            throw mismatch("Final statement returns too few columns.");
    }

    private void requireCast(SqlType from, SqlType to, String detail) {
        if (Casts.find(from, to, CastContext.ASSIGNMENT).isEmpty()) throw mismatch(detail);
    }

    private SqlException mismatch(String detail) {
        return SqlErrors.of(
                        SqlState.INVALID_FUNCTION_DEFINITION,
                        "return type mismatch in function declared to return %s",
                        routine.resultType().displayName())
                .withDetail(detail);
    }
}
