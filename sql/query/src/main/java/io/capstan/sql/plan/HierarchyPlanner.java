package io.capstan.sql.plan;

import io.capstan.sql.execution.AppendTables;
import io.capstan.sql.execution.IndexScan;
import io.capstan.sql.execution.KeyValues;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.PartitionChoice;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.Volatility;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans each partition or child of a table on its own, with its own indexes, and leaves out those
/// that the conditions rule out: now if they compare with constants, and otherwise when they run.
record HierarchyPlanner(
        Planner planner, Source.Stored source, List<Conjunct> conditions, Goal goal) {
    /// The keys of a join are fetched in batches from at most this many tables, each of which holds
    /// them all.
    private static final int MAX_BATCHED_TABLES = 32;

    List<CandidatePlan> candidates(Hierarchy root) {
        CandidatePlan best = plan(root, MAX_BATCHED_TABLES);
        if (goal.order().isEmpty() || !best.sorted()) return List.of(best);
        CandidatePlan inAnyOrder =
                new HierarchyPlanner(planner, source, conditions, goal.allRows())
                        .plan(root, MAX_BATCHED_TABLES);
        return List.of(best, inAnyOrder.withOrder(false, inAnyOrder.order()));
    }

    private CandidatePlan plan(Hierarchy node, int batchedTables) {
        return switch (node) {
            case Hierarchy.Member member ->
                    planMember(member, batchedTables > 0 ? goal : goal.with(Goal.Passes.ONE));
            case Hierarchy.Branch branch -> planBranch(branch, batchedTables);
        };
    }

    private CandidatePlan planMember(Hierarchy.Member member, Goal wanted) {
        boolean located =
                source.primaryKey().stream()
                        .anyMatch(column -> planner.slots().isUsed(((SlotValue) column).slot()));
        var own =
                new Source.Stored(
                        located ? member.located() : member.plain(),
                        source.alias(),
                        source.columns(),
                        source.slots());
        return planner.estimator().within(own, () -> planner.planSource(own, conditions, wanted));
    }

    private CandidatePlan planBranch(Hierarchy.Branch branch, int batchedTables) {
        BitSet children = possible(branch);
        // A batch goes to every partition, which is wasteful if each outer row chooses its own.
        int batchedPerChild =
                choice(branch, value -> !Expressions.isInvariant(value)).restricts()
                        ? 0
                        : batchedTables / Math.max(1, children.cardinality());
        SortedMap<Integer, CandidatePlan> plans = new TreeMap<>();
        children.stream()
                .forEach(child ->
                        plans.put(child, plan(branch.child().apply(child), batchedPerChild)));
        plans.values()
                .removeIf(plan ->
                        plan.operator() instanceof AppendTables append
                                && append.inputs().isEmpty());
        if (plans.size() == 1) return plans.firstEntry().getValue();
        PartitionChoice choice = choice(branch, _ -> true);
        boolean sorted =
                !goal.order().isEmpty()
                        && plans.values().stream().allMatch(CandidatePlan::sorted)
                        && SlotSets.isSubset(
                                Expressions.slots(
                                        new LogicalExpression.And(Ordering.values(goal.order()))),
                                source.slots());
        SortedMap<Integer, Operator> inputs = new TreeMap<>();
        plans.forEach((child, plan) -> inputs.put(child, plan.operator()));
        var append =
                new AppendTables(
                        inputs,
                        choice,
                        sorted ? goal.order() : List.of(),
                        SlotList.of(source.columns()));
        return CandidatePlan.of(
                        append,
                        estimate(plans.values(), choice, sorted),
                        plans.values().toArray(new CandidatePlan[0]))
                .withOrder(sorted, List.of());
    }

    private Estimate estimate(
            Collection<CandidatePlan> plans, PartitionChoice choice, boolean sorted) {
        double share =
                !choice.prefix().isEmpty() && choice.prefix().getFirst() instanceof KeyValues.One
                        ? 1.0 / Math.max(1, plans.size())
                        : 1;
        double rows = plans.stream().mapToDouble(CandidatePlan::rows).sum();
        double total = plans.stream().mapToDouble(plan -> plan.estimate().total()).sum();
        double startup =
                plans.stream()
                        .limit(sorted ? plans.size() : 1)
                        .mapToDouble(plan -> plan.estimate().startup())
                        .sum();
        return Estimate.of(
                rows * share,
                planner.estimator().width(source.slots()),
                startup * share,
                total * share);
    }

    private BitSet possible(Hierarchy.Branch branch) {
        var all = new BitSet();
        all.set(0, branch.size());
        PartitionChoice fixed = choice(branch, HierarchyPlanner::isFixed);
        return fixed.restricts()
                ? planner.trial()
                        .attempt(execution ->
                                Optional.of(fixed.evaluate(value -> value.evaluate(execution))))
                        .orElse(all)
                : all;
    }

    private PartitionChoice choice(Hierarchy.Branch branch, Predicate<Expression> usable) {
        List<KeyValues> prefix = new ArrayList<>();
        for (Expression key : branch.keys()) {
            var restrictions =
                    new Restrictions(
                            keyPart(key), source.slots(), conditions, planner.assumptions());
            KeyValues values =
                    restrictions.equality() == null ? null : restrictions.equality().values();
            boolean isUsable =
                    switch (values) {
                        case null -> false;
                        case KeyValues.One(Expression value) -> usable.test(value);
                        case KeyValues.AnyOf(Expression array) -> usable.test(array);
                        case KeyValues.Null _ -> true;
                    };
            if (values == null || !isUsable)
                return new PartitionChoice(
                        prefix,
                        bound(restrictions.lower(), usable),
                        bound(restrictions.upper(), usable),
                        branch.size(),
                        branch.select());
            prefix.add(values);
        }
        return new PartitionChoice(prefix, null, null, branch.size(), branch.select());
    }

    private static IndexScan.@Nullable Bound bound(
            IndexScan.@Nullable Bound bound, Predicate<Expression> usable) {
        return bound != null && usable.test(bound.value()) ? bound : null;
    }

    private KeyPart keyPart(Expression key) {
        if (key instanceof SlotValue column)
            for (SlotValue own : source.columns())
                if (own.name().equals(column.name())) return new KeyPart.OfColumn(own);
        return new KeyPart.OfExpression(
                Expressions.comparableText(key), key.type(), source, planner.assumptions());
    }

    /// Whether the value is the same in every run of the plan.
    private static boolean isFixed(Expression value) {
        if (value instanceof DateTimeLiteral literal) return ComputedIndex.isAbsolute(literal);
        return value.volatility() == Volatility.IMMUTABLE
                && (value instanceof Constant
                        || value instanceof Call
                        || value instanceof Conversion
                        || value instanceof Conditional.Extreme
                        || value instanceof ImpliedBounds.PrefixBound
                        || value instanceof Composite.NewArray)
                && value.operands().stream().allMatch(HierarchyPlanner::isFixed);
    }
}
