package io.capstan.sql.plpgsql;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.Frame;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.StatementNames;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `EXECUTE text USING values`. The text sees no variables, and is planned each time.
record DynamicStatement(EmbeddedExpression text, List<EmbeddedExpression> arguments)
        implements RowSource {
    /// The computed text, with its parameters.
    record Instance(String sql, VariableScope scope, Frame frame) {}

    /// Reads what follows EXECUTE.
    static DynamicStatement compile(Compilation unit, String terminator) {
        EmbeddedExpression text = unit.expression(terminator, "using");
        return new DynamicStatement(
                text, unit.in.accept("using") ? arguments(unit, terminator, ",") : List.of());
    }

    static List<EmbeddedExpression> arguments(Compilation unit, String... terminators) {
        List<EmbeddedExpression> arguments = new ArrayList<>();
        do arguments.add(unit.expression(terminators));
        while (unit.in.accept(","));
        return arguments;
    }

    Instance instantiate(Activation call) {
        String sql = TypedExpression.printed(text, call);
        if (sql == null)
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "query string argument of EXECUTE is null");
        Frame frame = call.forDynamicStatement(arguments.size());
        VariableScope scope = VariableScope.of(null, Variables.Conflict.ERROR);
        for (int i = 0; i < arguments.size(); i++) {
            Object value = arguments.get(i).evaluate(call);
            var parameter = new Variable("$" + (i + 1), i, arguments.get(i).type());
            frame.pass(parameter, value);
            scope = scope.with(parameter.name(), parameter);
        }
        return new Instance(sql, scope, frame);
    }

    /// Of several statements, the last one gives the rows.
    @Override
    public RoutineSession.Outcome run(
            Activation call, long maxRows, @Nullable List<@Nullable Object[]> rows) {
        Instance instance = instantiate(call);
        List<Statement> statements = parse(instance.sql(), 0, call);
        var outcome = new RoutineSession.Outcome(null, 0, List.of());
        for (int i = 0; i < statements.size(); i++) {
            Statement syntax = statements.get(i);
            if (syntax instanceof TransactionControl control
                    && StatementNames.endsOrBeginsTransaction(control))
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "EXECUTE of transaction commands is not implemented");
            SqlStatements.refuseControl(syntax);
            var statement =
                    new EmbeddedStatement(
                            instance.sql(), syntax, instance.scope(), "SQL statement");
            outcome =
                    i == statements.size() - 1
                            ? statement.run(instance.frame(), maxRows, rows)
                            : statement.run(instance.frame());
        }
        return outcome;
    }

    static List<Statement> parse(String sql, int prefixLength, Activation call) {
        try {
            return call.session().parse(sql);
        } catch (SqlException error) {
            throw error.inInternalQuery(sql.substring(prefixLength), prefixLength);
        }
    }
}
