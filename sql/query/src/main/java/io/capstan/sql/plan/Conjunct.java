package io.capstan.sql.plan;

import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// One operand of the AND in WHERE or ON. The planner places each on its own, and compares them by
/// identity.
public final class Conjunct {
    private final Expression expression;
    private final BitSet slots;
    private final boolean isVolatile;
    private final List<Subquery> subqueries = new ArrayList<>();

    Conjunct(Expression expression) {
        this.expression = expression;
        this.slots = Expressions.slots(expression);
        this.isVolatile = Expressions.isVolatile(expression);
        Expressions.forEach(
                expression,
                node -> {
                    if (node instanceof Subquery subquery) subqueries.add(subquery);
                });
    }

    public static List<Conjunct> split(Expression expression) {
        if (expression instanceof LogicalExpression.And and) {
            return and.operands().stream().flatMap(operand -> split(operand).stream()).toList();
        }
        if (expression instanceof LogicalExpression.Or or) {
            Optional<Expression> factored = Disjunctions.factor(or);
            if (factored.isPresent()) return split(factored.get());
        }
        return Constant.TRUE.equals(expression) ? List.of() : List.of(new Conjunct(expression));
    }

    /// The expressions in the order of evaluation: last those that run a subquery or have effects.
    static List<Expression> expressions(List<Conjunct> conditions) {
        List<Expression> cheap = new ArrayList<>();
        List<Expression> expensive = new ArrayList<>();
        for (Conjunct condition : conditions) {
            boolean late = condition.isVolatile || !condition.subqueries.isEmpty();
            if (late) expensive.add(condition.expression);
            else ConditionOrder.insert(condition.expression, cheap);
        }
        cheap.addAll(expensive);
        return cheap;
    }

    /// Removes the conditions that pass the test from `conditions`, and returns them.
    static List<Conjunct> take(List<Conjunct> conditions, Predicate<Conjunct> test) {
        List<Conjunct> taken = new ArrayList<>();
        conditions.removeIf(condition -> test.test(condition) && taken.add(condition));
        return taken;
    }

    Expression expression() {
        return expression;
    }

    BitSet slots() {
        return slots;
    }

    boolean isVolatile() {
        return isVolatile;
    }

    List<Subquery> subqueries() {
        return subqueries;
    }

    /// Whether it has the same result whenever it sees the same row of `source`.
    boolean isLocalTo(Source source) {
        return !isVolatile && SlotSets.isSubset(slots, source.slots());
    }

    /// Whether the condition certainly fails when all of `nullSlots` are null.
    boolean rejectsNulls(BitSet nullSlots) {
        return rejectsNulls(expression, nullSlots);
    }

    private static boolean rejectsNulls(Expression expression, BitSet nullSlots) {
        return switch (expression) {
            case LogicalExpression.And and ->
                    and.operands().stream().anyMatch(part -> rejectsNulls(part, nullSlots));
            case LogicalExpression.Or or ->
                    or.operands().stream().allMatch(part -> rejectsNulls(part, nullSlots));
            case LogicalExpression.Is test ->
                    (test.expected() == null) == test.negated()
                            && !test.operand().type().is(SqlType.RECORD)
                            && isNull(test.operand(), nullSlots);
            case ArrayComparison any ->
                    !any.all() && any.operator().isStrict() && isNull(any.left(), nullSlots);
            default -> isNull(expression, nullSlots);
        };
    }

    private static boolean isNull(Expression expression, BitSet nullSlots) {
        return Expressions.isNullWith(
                expression, node -> node instanceof SlotValue value && nullSlots.get(value.slot()));
    }
}
