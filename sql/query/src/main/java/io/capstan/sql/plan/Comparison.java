package io.capstan.sql.plan;

import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `subject operator value`, where only the subject depends on the rows in question.
record Comparison(Expression subject, String operator, Expression value) {
    private static final List<String> OPERATORS = List.of("<", "<=", "=", "<>", ">=", ">");
    private static final List<String> MIRRORED = List.of(">", ">=", "=", "<>", "<=", "<");

    /// Null if the condition has another form.
    static @Nullable Comparison of(Expression condition, BitSet own) {
        if (!(condition instanceof Call call) || call.operands().size() != 2) return null;
        int index = OPERATORS.indexOf(call.function().name());
        if (index < 0 || call.function().hasOwnOrder()) return null;
        Expression left = call.operands().getFirst();
        Expression right = call.operands().getLast();
        boolean leftIsOwn = Expressions.slots(left).intersects(own);
        if (leftIsOwn == Expressions.slots(right).intersects(own)) return null;
        return leftIsOwn
                ? new Comparison(left, OPERATORS.get(index), right)
                : new Comparison(right, MIRRORED.get(index), left);
    }

    boolean isEquality() {
        return operator.equals("=");
    }

    boolean isRange() {
        return !isEquality() && !operator.equals("<>");
    }

    boolean isLowerBound() {
        return operator.startsWith(">");
    }

    /// Whether it holds for a subject below, at or above the value, by the sign of `order`.
    boolean holds(int order) {
        return operator.contains(order < 0 ? "<" : order == 0 ? "=" : ">");
    }
}
