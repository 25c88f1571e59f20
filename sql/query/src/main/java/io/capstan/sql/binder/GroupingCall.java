package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.SqlType;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/// `GROUPING(keys)`: a bit for each key, which is set if the row's grouping set leaves it out. Like
/// an aggregate it belongs to the innermost query whose columns it names.
record GroupingCall(List<Operand> keys, int slot) {
    /// The result is an `integer`.
    private static final int MAX_KEYS = 31;

    static Expression bind(ExpressionBinder binder, Expr.Grouping call) {
        if (call.keys().size() > MAX_KEYS)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_ARGUMENTS,
                    "GROUPING must have fewer than %s arguments",
                    MAX_KEYS + 1);
        BindingState state = binder.state();
        BindingState.Mark mark = state.mark();
        List<Operand> keys = binder.operands(call.keys());
        SlotValue newest =
                Expressions.references(keys.stream().map(Operand::value).toList()).stream()
                        .max(Comparator.comparingInt(state::level))
                        .orElse(null);
        if (newest == null || binder.calls().isOwn(newest)) return add(binder, keys, call);
        ExpressionBinder owner = state.enclosingClause(newest).orElse(binder);
        SlotValue result = add(owner, keys, call);
        state.useOuterAggregate(result, newest, owner.calls(), mark);
        return result;
    }

    private static SlotValue add(ExpressionBinder owner, List<Operand> keys, Expr.Grouping call) {
        if (!owner.clause().allows(FunctionKind.AGGREGATE))
            throw new SqlException(
                    SqlState.GROUPING_ERROR,
                    "grouping operations are not allowed in " + owner.clause().label());
        List<Operand> own =
                keys.stream().map(key -> key.with(owner.calls().asGroupKey(key.value()))).toList();
        return owner.calls().addGrouping(own, call.position());
    }

    /// Stores the result for the set with these indexes of `groupKeys`.
    Compute.Output resultFor(BitSet set, List<Expression> groupKeys) {
        long mask = 0;
        for (Operand key : keys) {
            if (!Expressions.contains(groupKeys, key.value()))
                throw new SqlException(
                                SqlState.GROUPING_ERROR,
                                "arguments to GROUPING must be grouping expressions of the associated query level")
                        .at(key.position());
            boolean grouped =
                    set.stream().anyMatch(i -> Expressions.same(groupKeys.get(i), key.value()));
            mask = 2 * mask + (grouped ? 0 : 1);
        }
        return new Compute.Output(new Constant(mask, SqlType.INT4), slot);
    }
}
