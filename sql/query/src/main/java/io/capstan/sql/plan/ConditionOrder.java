package io.capstan.sql.plan;

import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.type.CastContext;
import java.util.List;

/// PostgreSQL tests cheaper conditions first, and programs rely on it: `v::int > 1 AND kind =
/// 'number'`. Here a cheaper condition only passes one that may fail, and only if it cannot fail
/// itself. So a guard that is written first always protects.
final class ConditionOrder {
    /// PostgreSQL's defaults, in calls of built-in functions.
    private static final int ROUTINE_COST = 100;

    private static final int TEXT_CAST_COST = 2;

    /// Longer lists keep their order, so that planning them stays cheap.
    private static final int MAX_CONDITIONS = 32;

    /// What guards are made of. None fails for some values of its first argument only.
    private static final List<String> SAFE_FUNCTIONS =
            List.of(
                    "= <> < <= > >= ~ ~* !~ !~* ~~ ~~* !~~ !~~* -> ->> ? @> lower upper length jsonb_typeof"
                            .split(" ", -1));

    private ConditionOrder() {}

    static void insert(Expression condition, List<Expression> ordered) {
        int place = ordered.size();
        if (place > 0 && place < MAX_CONDITIONS && !mayFail(condition)) {
            for (int i = place - 1; i >= 0; i--)
                if (mayFail(ordered.get(i)) && cost(ordered.get(i)) > cost(condition)) place = i;
        }
        ordered.add(place, condition);
    }

    static boolean mayFail(Expression condition) {
        return Expressions.anyMatch(condition, ConditionOrder::mayItselfFail);
    }

    static boolean mayItselfFail(Expression node) {
        return switch (node) {
            case Call call ->
                    (!SAFE_FUNCTIONS.contains(call.function().name()) && readsRow(call))
                            || (call.function().name().contains("~")
                                    && readsRow(call.operands().getLast()));
            case ArrayComparison any -> !SAFE_FUNCTIONS.contains(any.operator().name());
            case Conversion cast ->
                    !cast.cast().keepsValue()
                            && cast.context() != CastContext.IMPLICIT
                            && readsRow(cast);
            default -> false;
        };
    }

    private static int cost(Expression node) {
        if (!readsRow(node)) return 0;
        int own =
                switch (node) {
                    case Call call ->
                            call.function().definition().body() instanceof UserRoutine.Body
                                    ? ROUTINE_COST
                                    : 1;
                    case ArrayComparison _ -> 1;
                    case Conversion cast
                            when !cast.cast().keepsValue()
                                    && cast.context() != CastContext.IMPLICIT ->
                            cast.operand().type().category() == 'S' ? TEXT_CAST_COST : 1;
                    default -> 0;
                };
        return own + node.operands().stream().mapToInt(ConditionOrder::cost).sum();
    }

    private static boolean readsRow(Expression node) {
        return !Expressions.slots(node).isEmpty();
    }
}
