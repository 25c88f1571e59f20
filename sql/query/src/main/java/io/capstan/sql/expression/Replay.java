package io.capstan.sql.expression;

import java.util.List;

/// Tells which expressions the event loop may evaluate, and evaluate again in each pass of a
/// statement. A kind of expression that is not listed here needs a thread.
public final class Replay {
    private Replay() {}

    public static boolean allowsAll(List<Expression> expressions) {
        for (Expression expression : expressions) if (!allows(expression)) return false;
        return true;
    }

    public static boolean allows(Expression expression) {
        return allowsNode(expression) && allowsAll(expression.operands());
    }

    private static boolean allowsNode(Expression node) {
        return switch (node) {
            case SlotValue _, Constant _, Parameter _ -> true;
            case Call call -> call.function().definition().isReplayable();
            case ArrayComparison any -> any.operator().definition().isReplayable();
            case LogicalExpression.IsDistinct(Call equality) -> allowsNode(equality);
            case Conditional.NullIf(Call equality) -> allowsNode(equality);
            case Conversion _, LogicalExpression _, Conditional _, Composite _ -> true;
            case CachedExpression _, Let _, DateTimeLiteral _, SystemColumn _, ShapePart _ -> true;
            case ElementAssignment _, SliceAssignment _, FieldAssignment _, JsonAssignment _ ->
                    true;
            default -> false;
        };
    }
}
