package io.capstan.sql.plan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// The plans for one set of members that may yet be part of the best plan: the cheapest, and those
/// that start sooner or have an order that something later can use.
final class JoinedSet {
    /// Beyond this many plans, the dearest is dropped.
    private static final int MAX_PATHS = 5;

    final BitSet members;

    /// The slots of its rows that later steps may read.
    final BitSet slots;

    final BitSet neighbours;

    /// The slots outside the join that its rows depend on.
    final BitSet dependencies;

    final double rows;
    final int width;

    /// The cheapest first.
    final List<JoinPath> paths = new ArrayList<>();

    private final BitSet joinSlots;
    private final Goal goal;
    private final double passes;

    /// `passes`: how often the whole join runs.
    JoinedSet(
            BitSet members,
            BitSet slots,
            double rows,
            int width,
            JoinGraph graph,
            Goal goal,
            double passes) {
        this.members = members;
        this.rows = rows;
        this.goal = goal;
        this.passes = passes;
        this.slots = slots;
        neighbours = graph.neighboursOf(members);
        dependencies = graph.dependenciesOf(members);
        joinSlots = graph.joinSlotsOf(members);
        this.width = width;
    }

    JoinPath cheapest() {
        return paths.getFirst();
    }

    /// What it costs with the joins that its rows will still go through.
    double weight() {
        return cost(cheapest(), 1) + rows * Costs.SEEK;
    }

    /// Of equal plans the earlier stays, so that tables are joined as written unless that is worse.
    void add(JoinPath offered) {
        boolean ordersJoin =
                !offered.order().isEmpty() && joinSlots.get(offered.order().getFirst());
        JoinPath path =
                offered.withOrder(
                        offered.sorted() && !goal.order().isEmpty(),
                        ordersJoin ? offered.order() : List.of());
        for (JoinPath other : paths) {
            if (isAsGood(other, path)) return;
        }
        paths.removeIf(other -> isAsGood(path, other));
        int position = 0;
        while (position < paths.size() && cost(paths.get(position), 1) <= cost(path, 1)) position++;
        paths.add(position, path);
        if (paths.size() > MAX_PATHS)
            paths.remove(paths.getLast().sorted() ? MAX_PATHS - 1 : MAX_PATHS);
    }

    private boolean isAsGood(JoinPath one, JoinPath other) {
        boolean stopsEarly =
                Double.isFinite(goal.rows()) && (goal.order().isEmpty() || other.sorted());
        return cost(one, 1) <= cost(other, 1)
                && (!stopsEarly || cost(one, 0) <= cost(other, 0))
                && (one.sorted() || !other.sorted())
                && Collections.indexOfSubList(one.order(), other.order()) == 0;
    }

    private double cost(JoinPath path, double fraction) {
        return path.estimate().repeated(fraction) + path.estimate().setup() / passes;
    }

    /// For the set of all members.
    JoinPath bestForGoal() {
        return Collections.min(
                paths,
                Comparator.comparingDouble(path ->
                        goal.passCost(path.estimate(), path.sorted())
                                + path.estimate().setup() / passes));
    }
}
