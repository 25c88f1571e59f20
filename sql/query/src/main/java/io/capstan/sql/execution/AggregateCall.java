package io.capstan.sql.execution;

import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Labels;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import java.util.List;
import java.util.stream.Stream;

/// A call of an aggregate or window function, and the slot of its result.
///
/// @param filter TRUE if the call has no FILTER clause
public record AggregateCall(
        ResolvedCall function,
        List<Expression> arguments,
        boolean distinct,
        List<Ordering> order,
        Expression filter,
        int slot) {
    /// Everything that the call evaluates for a row.
    public List<Expression> inputs() {
        return Stream.of(arguments, Ordering.values(order), List.of(filter))
                .flatMap(List::stream)
                .toList();
    }

    public String sql() {
        return Labels.ofName(function.name())
                + "("
                + (distinct ? "DISTINCT " : "")
                + (arguments.isEmpty() && function.kind() == FunctionKind.AGGREGATE
                        ? "*"
                        : Expressions.sql(arguments, ", "))
                + (order.isEmpty() ? "" : " ORDER BY " + Ordering.sql(order))
                + ")";
    }

    /// Whether it is a plain `count(*)`.
    boolean countsAllRows() {
        return arguments.isEmpty()
                && function.isMergeable()
                && function.name().equals("count")
                && filter instanceof Constant(Boolean holds, _)
                && holds;
    }

    boolean isReplayable() {
        return function.definition().isReplayable() && Replay.allowsAll(inputs());
    }
}
