package io.capstan.sql.plan;

import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.expression.Substitution;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Removes from a condition what constants and parameters decide, and moves NOT inwards. So an
/// index can serve `$1 IS NULL OR a = $1`, `a = COALESCE($1, a)` and `NOT a <= 5`.
///
/// The result is true for the same rows. It may be false where the condition is null.
record Simplifier(Planner planner) {
    private static final Constant FALSE = new Constant(false, SqlType.BOOL);
    private static final List<String> OPERATORS = List.of("<", "<=", "<>", ">=", ">");
    private static final List<String> NEGATED = List.of(">=", ">", "=", "<", "<=");

    /// A part that reads no row is checked only once, so it needs no plan of its own.
    Expression where(Expression condition) {
        if (condition instanceof LogicalExpression.And)
            return new LogicalExpression.And(
                    condition.operands().stream().map(this::where).toList());
        boolean mayChange =
                Expressions.anyMatch(
                        condition,
                        node ->
                                node instanceof LogicalExpression
                                        || node instanceof Conditional
                                        || Constant.TRUE.equals(node));
        return !mayChange
                        || Expressions.slots(condition).isEmpty()
                        || Expressions.isVolatile(condition)
                ? condition
                : condition(condition);
    }

    @SuppressWarnings("ReferenceEquality")
    private Expression condition(Expression condition) {
        Optional<Boolean> truth = planner.assumptions().truthOf(condition);
        if (truth.isPresent()) return truth.get() ? Constant.TRUE : FALSE;
        return switch (condition) {
            case LogicalExpression.And and -> combined(and.operands(), false);
            case LogicalExpression.Or or -> combined(or.operands(), true);
            case LogicalExpression.Not not ->
                    opposite(not.operand()).map(this::condition).orElse(not);
            case Call call
                    when call.isInfix("=")
                            && Constant.TRUE.equals(call.operands().getLast())
                            && !(call.operands().getFirst() instanceof SlotValue) ->
                    condition(call.operands().getFirst());
            default -> {
                Expression chosen = value(condition);
                yield chosen == condition ? condition : condition(chosen);
            }
        };
    }

    private Expression combined(List<Expression> operands, boolean isOr) {
        List<Expression> open = new ArrayList<>();
        for (Expression operand : operands) {
            Expression part = condition(operand);
            if (part instanceof Constant(Boolean truth, _)) {
                if (truth == isOr) return part;
            } else if (isOr && part instanceof LogicalExpression.Or) open.addAll(part.operands());
            else open.add(part);
        }
        if (open.isEmpty()) return isOr ? FALSE : Constant.TRUE;
        return isOr ? LogicalExpression.or(open) : LogicalExpression.and(open);
    }

    private Optional<Expression> opposite(Expression condition) {
        List<Expression> operands = condition.operands();
        return switch (condition) {
            case LogicalExpression.Not not -> Optional.of(not.operand());
            case LogicalExpression.And _ ->
                    Optional.of(new LogicalExpression.Or(negated(operands)));
            case LogicalExpression.Or _ ->
                    Optional.of(new LogicalExpression.And(negated(operands)));
            case LogicalExpression.Is test when !test.operand().type().is(SqlType.RECORD) ->
                    Optional.of(
                            new LogicalExpression.Is(
                                    test.operand(), test.expected(), !test.negated()));
            case Call call
                    when OPERATORS.stream().anyMatch(call::isInfix)
                            && Expressions.isInvariant(operands.getLast()) ->
                    planner.comparison(
                            operands.getFirst(),
                            NEGATED.get(OPERATORS.indexOf(call.function().name())),
                            operands.getLast());
            default -> Optional.empty();
        };
    }

    private static List<Expression> negated(List<Expression> conditions) {
        return conditions.stream().<Expression>map(LogicalExpression.Not::new).toList();
    }

    /// The same value, with the branch that each CASE and COALESCE over a row is known to take.
    Expression value(Expression value) {
        return Substitution.apply(
                value,
                node -> {
                    if (!(node instanceof Conditional) || Expressions.slots(node).isEmpty())
                        return null;
                    return branch(node)
                            .filter(chosen -> Columns.sortAlike(chosen.type(), node.type()))
                            .map(this::value)
                            .orElse(node);
                });
    }

    private Optional<Expression> branch(Expression choice) {
        if (choice instanceof Conditional.Case when)
            return first(when.conditions(), when.results(), when.otherwise());
        if (!(choice instanceof Conditional.Coalesce(List<Expression> values, SqlType type))
                || type.is(SqlType.RECORD)) return Optional.empty();
        return first(
                values.stream()
                        .limit(values.size() - 1L)
                        .<Expression>map(value -> new LogicalExpression.Is(value, null, true))
                        .toList(),
                values,
                values.getLast());
    }

    private Optional<Expression> first(
            List<Expression> conditions, List<Expression> results, Expression otherwise) {
        for (int i = 0; i < conditions.size(); i++) {
            Optional<Boolean> truth = planner.assumptions().truthOf(conditions.get(i));
            if (truth.isEmpty()) return Optional.empty();
            if (truth.get()) return Optional.of(results.get(i));
        }
        return Optional.of(otherwise);
    }
}
