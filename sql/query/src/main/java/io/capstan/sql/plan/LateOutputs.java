package io.capstan.sql.plan;

import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Divides the query of a cursor or loop, so that the volatile functions of its select list run
/// only when their row is fetched. They then see what the reader has written, as in PostgreSQL.
///
/// For `SELECT id, take(id + 1) FROM jobs`, the `early` plan gives `id`, in the snapshot of its
/// statement. [#finish] makes the whole row of that, in a later statement.
public record LateOutputs(
        QueryPlan early,
        List<SlotValue> inputs,
        List<Compute.Output> late,
        List<Expression> outputs) {
    /// Empty if a later step of the plan needs those values. PostgreSQL may compute them ahead too.
    public static Optional<LateOutputs> of(QueryPlan plan) {
        Operator root = plan.subplan().root();
        Limit.Bounds limit =
                root instanceof Limit(_, var bounds)
                                && bounds.offset() instanceof Constant offset
                                && offset.value() == null
                        ? bounds
                        : null;
        if (!((limit == null ? root : ((Limit) root).input())
                instanceof Compute(Operator input, List<Compute.Output> all)))
            return Optional.empty();
        List<Compute.Output> late =
                all.stream().filter(output -> Expressions.isVolatile(output.value())).toList();
        List<Expression> needed = new ArrayList<>(plan.subplan().outputs());
        late.forEach(output -> needed.add(output.value()));
        if (late.isEmpty()
                || needed.stream()
                        .anyMatch(value -> Expressions.anyMatch(value, LateOutputs::readsSnapshot)))
            return Optional.empty();
        Operator rest =
                Compute.of(
                        input,
                        all.stream()
                                .filter(output -> !Expressions.isVolatile(output.value()))
                                .toList());
        List<SlotValue> inputs = Expressions.references(needed);
        var early = new Subplan(limit == null ? rest : new Limit(rest, limit), List.copyOf(inputs));
        return Optional.of(
                new LateOutputs(
                        new QueryPlan(plan.columns(), early),
                        inputs,
                        late,
                        plan.subplan().outputs()));
    }

    private static boolean readsSnapshot(Expression node) {
        return node instanceof Subquery
                || (node instanceof Call call
                        && call.function().definition().body() instanceof UserRoutine.Body
                        && call.volatility() == Volatility.STABLE);
    }

    public boolean advanceSequence() {
        return late.stream()
                .anyMatch(output ->
                        Expressions.anyMatch(
                                output.value(),
                                node ->
                                        node instanceof Call call
                                                && call.function().name().equals("nextval")));
    }

    public @Nullable Object[] finish(@Nullable Object[] earlyRow, Execution execution) {
        for (int i = 0; i < earlyRow.length; i++) execution.set(inputs.get(i).slot(), earlyRow[i]);
        for (Compute.Output output : late)
            execution.set(output.slot(), output.value().evaluate(execution));
        return Expressions.evaluate(outputs, execution);
    }
}
