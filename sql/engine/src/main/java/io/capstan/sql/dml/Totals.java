package io.capstan.sql.dml;

import io.capstan.sql.execution.Aggregate;
import io.capstan.sql.execution.AggregateCall;
import io.capstan.sql.execution.Barrier;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.ExplainDescription;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotValue;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A query that aggregates tables into one row, and so can give **totals**: counts, sums and
/// averages, with arithmetic on them.
///
/// A total follows from the rows, so a replay may compute it anew. Whatever chooses is none: `min`
/// and `max` pick one row's value, CASE and HAVING decide, and groups give out their keys.
///
/// @param computed what the query computes from its aggregates
record Totals(Aggregate aggregate, List<Compute.Output> computed) {
    private static final List<String> AGGREGATES = List.of("count", "sum", "avg");
    private static final List<String> ROUNDINGS =
            List.of("round", "trunc", "floor", "ceil", "ceiling");

    static Optional<Totals> of(Operator query) {
        return switch (query) {
            case Aggregate step when step.keys().isEmpty() && readsTable(step) ->
                    Optional.of(new Totals(step, List.of()));
            case Compute step -> of(step.input()).map(below -> below.with(step.outputs()));
            case Limit step -> of(step.input());
            case Barrier step -> of(step.input());
            default -> Optional.empty();
        };
    }

    private Totals with(List<Compute.Output> more) {
        return new Totals(aggregate, Stream.concat(computed.stream(), more.stream()).toList());
    }

    private static boolean readsTable(Operator operator) {
        ExplainDescription step = operator.describe();
        return !step.tables().isEmpty() || step.inputs().stream().anyMatch(Totals::readsTable);
    }

    /// For an output of the query.
    boolean isTotal(Expression output) {
        List<Expression> parts = partsOf(output).toList();
        return parts.stream().allMatch(this::choosesNothing)
                && parts.stream().anyMatch(part -> callOf(part).isPresent());
    }

    private Stream<Expression> partsOf(Expression value) {
        for (Compute.Output each : computed)
            if (value instanceof SlotValue read && read.slot() == each.slot())
                return partsOf(each.value());
        return Stream.concat(Stream.of(value), value.operands().stream().flatMap(this::partsOf));
    }

    private boolean choosesNothing(Expression part) {
        return switch (part) {
            case Conversion _, CachedExpression _, Conditional.Coalesce _ -> true;
            case Call call ->
                    ComputedNumbers.isArithmetic(call)
                            || ROUNDINGS.contains(call.function().name());
            case SlotValue _ ->
                    callOf(part)
                            .map(call -> AGGREGATES.contains(call.function().name()))
                            .orElse(true);
            case Subquery _ -> false;
            default -> part.operands().isEmpty();
        };
    }

    private Optional<AggregateCall> callOf(Expression part) {
        return aggregate.calls().stream()
                .filter(call -> part instanceof SlotValue read && read.slot() == call.slot())
                .findFirst();
    }

    String sql() {
        return aggregate.calls().stream().map(AggregateCall::sql).collect(Collectors.joining(", "));
    }
}
