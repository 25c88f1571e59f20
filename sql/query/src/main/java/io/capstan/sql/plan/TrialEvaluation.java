package io.capstan.sql.plan;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Evaluates expressions while a statement is planned, for estimates alone: `now() - interval '1
/// day'`, or a LIKE for the values of a histogram.
final class TrialEvaluation {
    private final Optional<PlanningContext> context;
    private final SlotAllocator slots;

    TrialEvaluation(Optional<PlanningContext> context, SlotAllocator slots) {
        this.context = context;
        this.slots = slots;
    }

    /// Empty if the value is null, or is not known before the statement runs.
    Optional<Object> constant(Expression expression) {
        if (expression instanceof Constant constant) return Optional.ofNullable(constant.value());
        return Expressions.slots(expression).isEmpty() && isHarmless(expression)
                ? attempt(execution -> Optional.ofNullable(expression.evaluate(execution)))
                : Optional.empty();
    }

    /// For which of these values of its only column the condition holds. Empty if it fails for one,
    /// or if the user may not read the table: the time that a condition takes could betray a value.
    Optional<BitSet> matches(
            Expression condition, Estimator.KnownColumn column, List<@Nullable Object> values) {
        return attempt(execution -> {
            execution.context().require(Need.of(SqlPrivilege.SELECT, column.table()));
            var matches = new BitSet();
            for (int i = 0; i < values.size(); i++) {
                execution.set(column.value().slot(), values.get(i));
                matches.set(i, condition.holds(execution));
            }
            return Optional.of(matches);
        });
    }

    /// Whether it needs no parameter or table, and has no effect. The clock may be read.
    static boolean isHarmless(Expression expression) {
        return !Expressions.anyMatch(
                expression, node -> node instanceof Parameter || needsRun(node));
    }

    /// Whether it reads no row, and is harmless once the parameters have values.
    static boolean isKnownWithParameters(Expression expression) {
        return !Expressions.anyMatch(
                expression,
                node ->
                        node instanceof SlotValue
                                || (!(node instanceof Parameter) && needsRun(node)));
    }

    private static boolean needsRun(Expression node) {
        return (node instanceof Call call
                        && call.function().definition().body() instanceof UserRoutine.Body)
                || (node instanceof ArrayComparison any
                        && any.operator().definition().body() instanceof UserRoutine.Body)
                || (node instanceof Conversion cast && cast.cast().checksDomain())
                || node instanceof Subquery
                || node.volatility() == Volatility.VOLATILE
                || (node.volatility() == Volatility.STABLE
                        && "DE".indexOf(node.type().category()) < 0);
    }

    <T> Optional<T> attempt(Function<Execution, Optional<T>> work) {
        try {
            return context.flatMap(
                    session -> work.apply(new Execution(session, new Object[0], slots.count())));
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED) throw error;
            return Optional.empty();
        }
    }
}
