package io.capstan.sql.plan;

import io.capstan.sql.execution.Distinct;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.List;

/// Plans each branch of a UNION with the conditions and the goal of the query around it.
record UnionPlanner(Planner planner, Source.Union union) {
    CandidatePlan plan(List<Conjunct> conditions, Goal goal) {
        List<Conjunct> outside = new ArrayList<>(conditions);
        List<Conjunct> inside = Conjunct.take(outside, this::appliesToBranches);
        boolean canMerge =
                goal.order().stream()
                        .allMatch(key -> Expressions.contains(union.columns(), key.value()));
        CandidatePlan rows = append(inside, canMerge ? goal : goal.allRows());
        return planner.filter(union.all() ? rows : distinct(rows), outside, union.slots());
    }

    private boolean appliesToBranches(Conjunct condition) {
        return !condition.isVolatile()
                && (union.all()
                        || ConditionMover.testsOnly(
                                union.columns(),
                                condition.expression(),
                                SlotSets.difference(condition.slots(), union.slots())));
    }

    /// If an index gives some branch the wanted order, the others are sorted and all are merged.
    private CandidatePlan append(List<Conjunct> conditions, Goal goal) {
        List<CandidatePlan> branches = new ArrayList<>();
        for (Source branch : union.branches())
            branches.add(planner.planSource(branch, conditions, goal));
        boolean merges =
                !goal.order().isEmpty()
                        && branches.stream()
                                .anyMatch(branch -> branch.sorted() && branch.rows() > goal.rows());
        if (merges)
            branches.replaceAll(branch ->
                    branch.sorted() ? branch : planner.sort(branch, goal.order(), union.slots()));
        return CandidatePlan.append(
                branches, merges ? goal.order() : List.of(), SlotList.of(union.slots()));
    }

    private CandidatePlan distinct(CandidatePlan rows) {
        return rows.then(
                new Distinct(
                        rows.operator(),
                        SlotList.of(union.slots()),
                        union.columns(),
                        planner.slots().allocate()),
                rows.estimate().plus(rows.rows() * Costs.HASHED_ROW));
    }
}
