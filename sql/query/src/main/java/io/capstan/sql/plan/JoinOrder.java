package io.capstan.sql.plan;

import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.JoinType;
import io.capstan.sql.expression.Expressions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds the cheapest order of a join by dynamic programming (Selinger et al. 1979): the plans for
/// each set of members come from the plans of two smaller sets that share a condition.
///
/// Up to [#MAX_EXHAUSTIVE_MEMBERS] it tries every such pair. A larger join extends only the best
/// few sets of each size, by one member at a time.
final class JoinOrder {
    private static final int MAX_EXHAUSTIVE_MEMBERS = 9;

    /// In a larger join, the sets of each size that are extended, times the members.
    private static final int KEPT_SETS_TIMES_MEMBERS = 120;

    private final Planner planner;
    private final JoinGraph graph;
    private final Goal goal;
    private final double passes;
    private final List<JoinedSet> singles = new ArrayList<>();

    /// The slots that no join needs to hold.
    private final BitSet filterOnly = new BitSet();

    private final JoinSizes sizes;
    private final JoinMethods methods;

    JoinOrder(Planner planner, JoinList list, Goal goal) {
        this.planner = planner;
        this.graph = new JoinGraph(list);
        this.goal = goal;
        boolean correlated =
                list.hasCorrelatedMember()
                        || list.conditions().stream().anyMatch(list::isCorrelated);
        passes = correlated && goal.passes() != Goal.Passes.ONE ? Costs.UNKNOWN_COUNT : 1;
        for (int i = 0; i < graph.nodes.size(); i++) singles.add(planMember(i));
        sizes = new JoinSizes(planner, graph, singles.stream().map(single -> single.rows).toList());
        methods = new JoinMethods(planner, graph);
    }

    private JoinedSet planMember(int member) {
        JoinGraph.Node node = graph.nodes.get(member);
        Source source = node.source();
        boolean servesGoal =
                node.type() == JoinType.INNER
                        && goal.order().stream()
                                .allMatch(key ->
                                        SlotSets.isSubset(
                                                Expressions.slots(key.value()), source.slots()));
        Goal own = (servesGoal ? goal : goal.allRows()).with(passesOf(source));
        List<CandidatePlan> plans = new ArrayList<>();
        if (source instanceof Source.Stored table) {
            filterOnly.or(planner.slots().readOnlyBy(node.local(), table));
            plans.addAll(
                    new TablePlanner(planner, table, node.local(), own)
                            .candidates(graph.joinSlotsOf(JoinGraph.only(member))));
        } else {
            plans.add(
                    planner.planSource(source, node.local(), own.allRows())
                            .withOrder(false, List.of()));
            if (!own.wantsAllInAnyOrder() && planner.comparesCandidates())
                plans.add(planner.planSource(source, node.local(), own));
        }
        JoinedSet set = newSet(JoinGraph.only(member), plans.getFirst().rows());
        plans.forEach(plan ->
                set.add(JoinPath.of(plan.withOrder(servesGoal && plan.sorted(), plan.order()))));
        return set;
    }

    private Goal.Passes passesOf(Source source) {
        if (!source.dependencies().isEmpty()) return Goal.Passes.UNKNOWN;
        return goal.passes() == Goal.Passes.ONE ? Goal.Passes.ONE : Goal.Passes.JOINED;
    }

    private JoinedSet newSet(BitSet members, double rows) {
        BitSet row = SlotSets.difference(graph.slotsOf(members), filterOnly);
        return new JoinedSet(
                members, row, rows, planner.estimator().width(row), graph, goal, passes);
    }

    CandidatePlan plan() {
        List<List<JoinedSet>> bySize = new ArrayList<>();
        bySize.add(List.of());
        bySize.add(prune(starts()));
        while (bySize.size() <= singles.size()) {
            List<JoinedSet> next = nextSize(bySize, false);
            bySize.add(prune(next.isEmpty() ? nextSize(bySize, true) : next));
        }
        return bySize.getLast().getFirst().bestForGoal().build();
    }

    /// The members that can come first.
    private List<JoinedSet> starts() {
        List<JoinedSet> starts = new ArrayList<>();
        for (int i = 0; i < singles.size(); i++) {
            JoinGraph.Node node = graph.nodes.get(i);
            if (node.canStandAlone())
                starts.add(
                        node.type() == JoinType.INNER
                                ? singles.get(i)
                                : unique(node, singles.get(i)));
        }
        return starts;
    }

    private JoinedSet unique(JoinGraph.Node node, JoinedSet all) {
        JoinedSet set = newSet(all.members, sizes.rows(all.members));
        CandidatePlan input = all.cheapest().build();
        SlotAllocator slots = planner.slots();
        var distinct =
                new Distinct(
                        input.operator(),
                        slots.usedAmong(all.slots),
                        node.uniqueKeys(),
                        slots.allocate());
        Estimate estimate =
                input.estimate().plus(all.rows * Costs.PROBED_ROW + set.rows * Costs.HASHED_ROW);
        set.add(JoinPath.of(CandidatePlan.of(distinct, estimate.withRows(set.rows), input)));
        return set;
    }

    private boolean isExhaustive() {
        return singles.size() <= MAX_EXHAUSTIVE_MEMBERS && planner.comparesCandidates();
    }

    private List<JoinedSet> prune(List<JoinedSet> sets) {
        if (isExhaustive()) return sets;
        return sets.stream()
                .sorted(Comparator.comparingDouble(JoinedSet::weight))
                .limit(
                        planner.comparesCandidates()
                                ? Math.max(1, KEPT_SETS_TIMES_MEMBERS / singles.size())
                                : 1)
                .toList();
    }

    /// Sets without a common condition are joined only if one has none left, or with `anyPair`.
    private List<JoinedSet> nextSize(List<List<JoinedSet>> bySize, boolean anyPair) {
        int size = bySize.size();
        Map<BitSet, JoinedSet> found = new LinkedHashMap<>();
        for (JoinedSet left : bySize.get(size - 1)) {
            for (int i = left.members.nextClearBit(0);
                    i < singles.size();
                    i = left.members.nextClearBit(i + 1)) {
                JoinedSet right = singles.get(i);
                if (!SlotSets.isSubset(graph.nodes.get(i).needs(), left.members)
                        || !(anyPair || areRelated(left, right))) continue;
                methods.joinMember(left, right, union(left, right, found));
                if (!planner.comparesCandidates()) break;
            }
        }
        for (int rightSize = 1; rightSize < size && isExhaustive(); rightSize++) {
            for (JoinedSet left : bySize.get(size - rightSize)) {
                for (JoinedSet right : bySize.get(rightSize)) {
                    if (!left.members.intersects(right.members)
                            && left.neighbours.intersects(right.members)
                            && (rightSize > 1
                                    || graph.nodesOf(right.members).getFirst().type()
                                            == JoinType.SEMI))
                        methods.joinSets(left, right, union(left, right, found));
                }
            }
        }
        return List.copyOf(found.values());
    }

    private static boolean areRelated(JoinedSet left, JoinedSet right) {
        return left.neighbours.intersects(right.members)
                || left.neighbours.isEmpty()
                || right.neighbours.isEmpty();
    }

    private JoinedSet union(JoinedSet left, JoinedSet right, Map<BitSet, JoinedSet> found) {
        planner.countJoin();
        return found.computeIfAbsent(
                SlotSets.union(left.members, right.members),
                both -> newSet(both, sizes.rows(both)));
    }
}
