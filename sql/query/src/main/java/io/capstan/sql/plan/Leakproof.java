package io.capstan.sql.plan;

import io.capstan.sql.execution.Barrier;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.function.ResolvedCall;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// Tells which conditions may see a row that the user must not see: those that can neither fail nor
/// have an effect that depends on its values. These are plain comparisons, so indexes still serve.
public final class Leakproof {
    private static final List<String> COMPARISONS = List.of("=", "<>", "<", "<=", ">", ">=");

    private Leakproof() {}

    /// `row` has the slots of the hidden row.
    public static boolean isSafe(Expression expression, BitSet row) {
        if (!Expressions.slots(expression).intersects(row)
                || Columns.plain(Columns.uncollated(expression)) != null) return true;
        boolean isHarmless =
                switch (expression) {
                    case LogicalExpression _ -> true;
                    case Call call ->
                            call.notation() == Call.Notation.OPERATOR && compares(call.function());
                    case ArrayComparison any -> compares(any.operator());
                    default -> false;
                };
        return isHarmless
                && expression.operands().stream().allMatch(operand -> isSafe(operand, row));
    }

    /// The comparison of arrays and records fails for some of their values.
    private static boolean compares(ResolvedCall operator) {
        return COMPARISONS.contains(operator.name())
                && operator.argumentTypes().stream()
                        .allMatch(type -> "BDEINSTUV".indexOf(type.category()) >= 0);
    }

    /// Plans a table with guards. The scan checks the first of them and all safe conditions; the
    /// other guards follow in their order, and then the other conditions.
    static List<CandidatePlan> candidates(
            Planner planner,
            Source.Stored source,
            List<Conjunct> conditions,
            Goal goal,
            BitSet joinSlots) {
        List<Conjunct> first = new ArrayList<>(source.guards().getFirst());
        List<List<Conjunct>> later = new ArrayList<>();
        for (List<Conjunct> level :
                Stream.concat(source.guards().stream().skip(1), Stream.of(conditions)).toList()) {
            List<Conjunct> unsafe = new ArrayList<>(level);
            first.addAll(
                    Conjunct.take(
                            unsafe, condition -> isSafe(condition.expression(), source.slots())));
            later.add(unsafe);
        }
        var bare =
                new Source.Stored(source.table(), source.alias(), source.columns(), source.slots());
        List<CandidatePlan> plans =
                new ArrayList<>(new TablePlanner(planner, bare, first, goal).candidates(joinSlots));
        for (List<Conjunct> level : later)
            if (!level.isEmpty())
                plans.replaceAll(plan ->
                        sealed(plan)
                                .filter(
                                        level,
                                        plan.estimate()
                                                .filtered(
                                                        planner.selectivity(source.slots())
                                                                .of(level))));
        plans.replaceAll(Leakproof::sealed);
        return plans;
    }

    static CandidatePlan sealed(CandidatePlan plan) {
        return plan.then(new Barrier(plan.operator()));
    }
}
