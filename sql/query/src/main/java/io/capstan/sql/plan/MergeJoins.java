package io.capstan.sql.plan;

import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.MergeJoin;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Expression;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// Offers merge joins: of sides that an index has put in order, and after sorting where a hash
/// table would not fit.
final class MergeJoins {
    private final Planner planner;
    private final double penalty;

    MergeJoins(Planner planner) {
        this.planner = planner;
        penalty = planner.penalty("enable_mergejoin");
    }

    void offer(JoinStep step, boolean maySort) {
        HashMatch all = step.match();
        if (all.buildKeys().isEmpty()) return;
        for (JoinPath left : step.left().paths) {
            for (JoinPath right : step.right().paths) {
                List<Integer> keys = commonOrder(all, left.order(), right.order());
                // With fewer keys, each group of rows would be compared pair by pair.
                if (keys.size()
                        >= Math.min(all.buildKeys().size(), Math.max(1, right.order().size())))
                    offer(step, left, right, keys);
            }
        }
        if (!maySort) return;
        List<Integer> keys = IntStream.range(0, all.buildKeys().size()).boxed().toList();
        for (JoinPath left : sorted(step.left(), all.probeKeys())) {
            for (JoinPath right : sorted(step.right(), all.buildKeys()))
                offer(step, left, right, keys);
        }
    }

    /// The positions of the keys by which both sides ascend.
    private static List<Integer> commonOrder(
            HashMatch all, List<Integer> left, List<Integer> right) {
        List<Integer> keys = new ArrayList<>();
        for (int i = 0; i < Math.min(left.size(), right.size()) && keys.size() == i; i++) {
            for (int key = 0; key < all.buildKeys().size() && keys.size() == i; key++) {
                if (Columns.slot(all.probeKeys().get(key)) == left.get(i)
                        && Columns.slot(all.buildKeys().get(key)) == right.get(i)) keys.add(key);
            }
        }
        return keys;
    }

    /// The plans of the side that have the order already, and its cheapest with a sort.
    private List<JoinPath> sorted(JoinedSet side, List<Expression> keys) {
        List<Integer> wanted = keys.stream().map(Columns::slot).toList();
        List<JoinPath> paths = new ArrayList<>(side.paths);
        paths.removeIf(path -> Collections.indexOfSubList(path.order(), wanted) != 0);
        JoinPath input = side.cheapest();
        Estimate estimate =
                input.estimate()
                        .blocked(Costs.sorting(input.estimate(), side.rows, planner.memoryBytes()));
        List<Integer> order = wanted.stream().takeWhile(slot -> slot >= 0).toList();
        paths.add(
                new JoinPath(
                        estimate,
                        false,
                        order,
                        () ->
                                planner.sort(
                                        input.build(),
                                        keys.stream().map(Ordering::ascending).toList(),
                                        side.slots)));
        return paths;
    }

    private void offer(JoinStep step, JoinPath left, JoinPath right, List<Integer> keys) {
        Estimate inner = right.estimate();
        double merging = (step.left().rows + 2 * inner.rows()) * Costs.HANDLED_ROW;
        Estimate estimate =
                step.estimate(
                        left.estimate(),
                        penalty + inner.startup(),
                        inner.setup(),
                        inner.total() - inner.startup() + merging,
                        false);
        step.offer(
                left,
                estimate,
                outer -> {
                    CandidatePlan rows = right.build();
                    SlotAllocator slots = planner.slots();
                    var join =
                            new MergeJoin(
                                    outer.operator(),
                                    rows.operator(),
                                    slots.usedAmong(step.right().slots),
                                    matchOn(step, keys),
                                    step.type(),
                                    slots.allocate());
                    return CandidatePlan.of(join, estimate, outer, rows);
                });
    }

    /// The other equalities are tested like any condition.
    private static HashMatch matchOn(JoinStep step, List<Integer> keys) {
        HashMatch all = step.match();
        List<Expression> equalities = Conjunct.expressions(step.conditions());
        equalities.removeAll(all.residual());
        List<Expression> residual = new ArrayList<>();
        for (int key = 0; key < equalities.size(); key++) {
            if (!keys.contains(key)) residual.add(equalities.get(key));
        }
        residual.addAll(all.residual());
        return new HashMatch(
                keys.stream().map(all.buildKeys()::get).toList(),
                keys.stream().map(all.probeKeys()::get).toList(),
                residual);
    }
}
