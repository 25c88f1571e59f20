package io.capstan.sql.plan;

import io.capstan.sql.execution.AdaptiveLookup;
import io.capstan.sql.execution.FullJoin;
import io.capstan.sql.execution.HashLookup;
import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.OneTimeFilter;
import io.capstan.sql.expression.Expressions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// Plans a FROM clause with its conditions. Each is checked as early as its slots allow, except
/// those that have effects or run a subquery for each row: they see only the rows of the whole
/// join.
record FromPlanner(Planner planner, Goal goal) {
    /// If a hash table pays after fewer passes than this, the first builds it.
    private static final double FEW_PASSES = 5;

    CandidatePlan plan(JoinList list) {
        List<Conjunct> conditions = new ArrayList<>(list.conditions());
        List<Conjunct> last = Conjunct.take(conditions, Conjunct::isVolatile);
        List<Conjunct> once =
                Conjunct.take(conditions, condition -> !condition.slots().intersects(list.slots()));
        last.addAll(0, Conjunct.take(conditions, condition -> isExpensive(condition, list)));
        // How many rows those drop is a guess, so the plan must not count on stopping early.
        Goal early = last.isEmpty() ? goal : goal.withRows(goal.rows() * Costs.UNKNOWN_COUNT);
        CandidatePlan joined = new FromPlanner(planner, early).decorrelated(list.with(conditions));
        CandidatePlan tested = planner.filter(joined, last, list.slots());
        return once.isEmpty()
                ? tested
                : tested.then(new OneTimeFilter(tested.operator(), Conjunct.expressions(once)));
    }

    /// `a.id = (subquery that reads b)` is no such condition, because an index of `a` may serve it.
    private static boolean isExpensive(Conjunct condition, JoinList list) {
        if (condition.subqueries().stream()
                .noneMatch(query -> Expressions.slots(query).intersects(list.slots())))
            return false;
        return list.members().stream()
                .map(member -> Comparison.of(condition.expression(), member.source().slots()))
                .noneMatch(found ->
                        found != null
                                && found.isEquality()
                                && Columns.plain(found.subject()) != null);
    }

    /// The rows of a correlated subquery can be found for each outer row, or be computed once
    /// without the correlated conditions and kept in a hash table.
    private CandidatePlan decorrelated(JoinList list) {
        CandidatePlan direct = joined(list, goal);
        List<Conjunct> local = new ArrayList<>(list.conditions());
        List<Conjunct> correlated = Conjunct.take(local, list::isCorrelated);
        if (correlated.isEmpty()
                || goal.passes() != Goal.Passes.UNKNOWN
                || list.hasCorrelatedMember()
                || !planner.comparesCandidates()) return direct;
        CandidatePlan all = joined(list.with(local), Goal.ALL_ROWS);
        var table =
                new HashedRows(
                        planner,
                        all.estimate(),
                        HashedRows.match(list.slots(), Conjunct.expressions(correlated)));
        Estimate probe =
                new Estimate(
                                direct.rows(),
                                all.estimate().width(),
                                table.buildCost(),
                                table.buildCost(),
                                table.buildCost(),
                                false)
                        .plus(table.probeCost() + direct.rows() * Costs.HANDLED_ROW);
        double saved = goal.passCost(direct) - goal.passCost(probe, false);
        if (saved <= 0) return direct;
        double passes = table.buildCost() / saved;
        boolean needsOrder = !goal.order().isEmpty() && direct.sorted();
        if (passes >= FEW_PASSES && needsOrder) return direct;
        CandidatePlan hashed = table.plan(all, list.slots(), new BitSet(), null);
        if (passes < FEW_PASSES) return CandidatePlan.of(hashed.operator(), probe, all);
        var adaptive =
                new AdaptiveLookup(
                        direct.operator(),
                        (HashLookup) hashed.operator(),
                        (long) passes,
                        planner.slots().allocate());
        return CandidatePlan.of(adaptive, direct.estimate(), direct, hashed);
    }

    private CandidatePlan joined(JoinList list, Goal wanted) {
        if (list.members().size() > 1) {
            List<Conjunct> implied = ImpliedConditions.of(list, planner);
            planner.slots().noteConditions(implied, List.of());
            List<Conjunct> all =
                    Stream.concat(list.conditions().stream(), implied.stream()).toList();
            return new JoinOrder(planner, list.with(all), wanted).plan();
        }
        Source source = list.members().getFirst().source();
        boolean decorrelatesHere =
                wanted.passes() == Goal.Passes.UNKNOWN && source.dependencies().isEmpty();
        return planner.planSource(
                source,
                list.conditions(),
                decorrelatesHere ? wanted.with(Goal.Passes.JOINED) : wanted);
    }

    CandidatePlan fullJoin(Source.Join join) {
        CandidatePlan left = planner.planSource(join.left(), List.of(), goal.allRows());
        CandidatePlan right = planner.planSource(join.right(), List.of(), goal.allRows());
        HashMatch match =
                HashedRows.match(join.right().slots(), Conjunct.expressions(join.conditions()));
        SlotAllocator slots = planner.slots();
        var operator =
                new FullJoin(
                        left.operator(),
                        slots.usedAmong(join.left().slots()),
                        right.operator(),
                        slots.usedAmong(join.right().slots()),
                        match,
                        slots.allocate());
        var table = new HashedRows(planner, right.estimate(), match);
        double matches =
                left.rows()
                        * right.rows()
                        * planner.selectivity(join.slots()).of(join.conditions());
        Estimate estimate =
                left.estimate()
                        .after(table.buildCost())
                        .plus(left.rows() * table.probeCost())
                        .withRows(Math.max(matches, Math.max(left.rows(), right.rows())))
                        .withWidth(planner.estimator().width(join.slots()));
        return CandidatePlan.of(operator, estimate, left, right);
    }
}
