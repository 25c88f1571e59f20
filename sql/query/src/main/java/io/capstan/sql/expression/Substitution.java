package io.capstan.sql.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Replaces parts of an expression. A node without such a part stays the same object. So does one
/// that cannot be rebuilt, such as a subquery: a caller that needs all parts gone checks the
/// result.
public final class Substitution {
    private Substitution() {}

    /// `replacement` gives null for a node that stays, and is then asked for its operands.
    @SuppressWarnings("ReferenceEquality")
    public static Expression apply(
            Expression node, Function<Expression, @Nullable Expression> replacement) {
        Expression replaced = replacement.apply(node);
        if (replaced != null) return replaced;
        List<Expression> operands = new ArrayList<>();
        boolean changed = false;
        for (Expression operand : node.operands()) {
            operands.add(apply(operand, replacement));
            changed |= operands.getLast() != operand;
        }
        return changed ? rebuilt(node, operands) : node;
    }

    private static Expression rebuilt(Expression node, List<Expression> operands) {
        Expression first = operands.getFirst();
        return switch (node) {
            case Call call -> new Call(call.function(), operands, call.notation());
            case Conversion cast -> new Conversion(first, cast.cast(), cast.type(), cast.context());
            case ArrayComparison any ->
                    new ArrayComparison(
                            any.operator(), first, any.all(), operands.getLast(), any.hashSlot());
            case LogicalExpression.And _ -> new LogicalExpression.And(operands);
            case LogicalExpression.Or _ -> new LogicalExpression.Or(operands);
            case LogicalExpression.Not _ -> new LogicalExpression.Not(first);
            case LogicalExpression.Is test ->
                    new LogicalExpression.Is(first, test.expected(), test.negated());
            case Conditional.Coalesce _ -> new Conditional.Coalesce(operands, node.type());
            case Composite.NewArray _ -> new Composite.NewArray(operands, node.type());
            case Composite.Field field ->
                    first instanceof Composite.NewRow row
                                    && row.operands().get(field.index()).type().equals(field.type())
                            ? row.operands().get(field.index())
                            : new Composite.Field(first, field.index());
            default -> node;
        };
    }
}
