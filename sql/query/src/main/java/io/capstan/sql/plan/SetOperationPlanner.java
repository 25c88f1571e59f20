package io.capstan.sql.plan;

import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.HashSetOperation;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.syntax.Query;
import java.util.ArrayList;
import java.util.List;

/// Plans each branch of a UNION, INTERSECT or EXCEPT with the conditions and the goal of the query
/// around it.
record SetOperationPlanner(Planner planner, Source.SetOperation operation) {
    CandidatePlan plan(List<Conjunct> conditions, Goal goal) {
        List<Conjunct> outside = new ArrayList<>(conditions);
        List<Conjunct> inside = Conjunct.take(outside, this::appliesToBranches);
        boolean canMerge =
                goal.order().stream()
                        .allMatch(key -> Expressions.contains(operation.columns(), key.value()));
        CandidatePlan rows =
                isUnion()
                        ? append(inside, canMerge ? goal : goal.allRows())
                        : match(inside, goal.allRows());
        return planner.filter(operation.all() ? rows : distinct(rows), outside, operation.slots());
    }

    private boolean isUnion() {
        return operation.operator() == Query.SetOperator.UNION;
    }

    private boolean appliesToBranches(Conjunct condition) {
        if (condition.isVolatile()) return false;
        if (isUnion() && operation.all()) return true;
        // The other operators drop rows, for which a condition must not fail.
        return (isUnion() || !ConditionOrder.mayFail(condition.expression()))
                && ConditionMover.testsOnly(
                        operation.columns(),
                        condition.expression(),
                        SlotSets.difference(condition.slots(), operation.slots()));
    }

    private CandidatePlan match(List<Conjunct> conditions, Goal goal) {
        CandidatePlan left = planner.planSource(operation.branches().getFirst(), conditions, goal);
        CandidatePlan right = planner.planSource(operation.branches().getLast(), conditions, goal);
        boolean intersects = operation.operator() == Query.SetOperator.INTERSECT;
        var operator =
                new HashSetOperation(
                        intersects,
                        operation.all(),
                        new Subplan(left.operator(), operation.columns()),
                        new Subplan(right.operator(), operation.columns()),
                        SlotList.of(Expressions.references(operation.columns())),
                        planner.slots().allocate());
        Estimate estimate =
                left.estimate()
                        .after(right.estimate().total() + right.rows() * Costs.HASHED_ROW)
                        .plus(left.rows() * Costs.PROBED_ROW)
                        .withRows(intersects ? Math.min(left.rows(), right.rows()) : left.rows());
        return CandidatePlan.of(operator, estimate, left, right);
    }

    /// If an index gives some branch the wanted order, the others are sorted and all are merged.
    private CandidatePlan append(List<Conjunct> conditions, Goal goal) {
        List<CandidatePlan> branches = new ArrayList<>();
        for (Source branch : operation.branches())
            branches.add(planner.planSource(branch, conditions, goal));
        boolean merges =
                !goal.order().isEmpty()
                        && branches.stream()
                                .anyMatch(branch -> branch.sorted() && branch.rows() > goal.rows());
        if (merges)
            branches.replaceAll(branch ->
                    branch.sorted()
                            ? branch
                            : planner.sort(branch, goal.order(), operation.slots()));
        return CandidatePlan.append(
                branches, merges ? goal.order() : List.of(), SlotList.of(operation.slots()));
    }

    private CandidatePlan distinct(CandidatePlan rows) {
        return rows.then(
                new Distinct(
                        rows.operator(),
                        SlotList.of(operation.slots()),
                        operation.columns(),
                        planner.slots().allocate()),
                rows.estimate().plus(rows.rows() * Costs.HASHED_ROW));
    }
}
