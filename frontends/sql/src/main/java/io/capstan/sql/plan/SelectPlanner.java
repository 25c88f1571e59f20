package io.capstan.sql.plan;

import io.capstan.sql.execution.Aggregate;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.Sort;
import io.capstan.sql.execution.WindowAggregate;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Stacks the operators of one SELECT on its FROM clause: grouping, windows, set-returning
/// functions, sorting, locks, the select list and the limit.
final class SelectPlanner {
    private final Planner planner;
    private final SlotAllocator slots;
    private final LogicalQuery query;

    /// The slots that the operators so far write.
    private final BitSet written;

    SelectPlanner(Planner planner, LogicalQuery query) {
        this.planner = planner;
        this.slots = planner.slots();
        this.query = query;
        this.written = (BitSet) query.from().slots().clone();
    }

    /// Plans the query with further conditions and a goal, both from the query around it.
    CandidatePlan plan(List<Conjunct> pushedDown, WantedOrder outerGoal) {
        List<Conjunct> where = new ArrayList<>(query.where());
        where.addAll(pushedDown);
        boolean keepsOrder =
                query.grouping() == null && query.windows().isEmpty() && query.setCalls().isEmpty();
        boolean servesOuterGoal =
                keepsOrder && query.order().isEmpty() && query.acceptsConditions();
        WantedOrder ownGoal =
                keepsOrder ? new WantedOrder(query.order(), limitRows()) : WantedOrder.ALL_ROWS;
        CandidatePlan from =
                new MinMaxPlanner(planner, query, where)
                        .plan()
                        .orElseGet(() ->
                                planner.planFrom(
                                        query.from(),
                                        where,
                                        servesOuterGoal ? outerGoal : ownGoal));

        Operator rows = addWindows(group(from.operator()));
        boolean needsSort = !query.order().isEmpty() && !(keepsOrder && from.sorted());
        LogicalQuery.Deduplication distinct = query.distinct();
        rows =
                distinct == null
                        ? sortAndLock(expandSets(rows, query.setCalls()), needsSort, where)
                        : sortDistinct(rows, needsSort, distinct);
        if (query.limit() != null) {
            rows = new Limit(rows, query.limit());
        }
        double cost = from.cost() * ownGoal.fractionOf(from);
        return new CandidatePlan(rows, resultRows(from), cost, servesOuterGoal && from.sorted());
    }

    private double limitRows() {
        if (query.limit() == null || query.limit().count() instanceof Constant) {
            return Double.POSITIVE_INFINITY;
        }
        Expression count = query.limit().count();
        return count instanceof Conversion(Constant(Long rows, _), _, _, _)
                ? (double) Math.max(1, rows)
                : Costs.UNKNOWN_COUNT;
    }

    private double resultRows(CandidatePlan from) {
        double rows =
                query.grouping() != null && query.grouping().keys().isEmpty() ? 1 : from.rows();
        return Math.min(
                limitRows(), query.setCalls().isEmpty() ? rows : rows * Costs.UNKNOWN_COUNT);
    }

    private Operator group(Operator input) {
        LogicalQuery.Grouping grouping = query.grouping();
        if (grouping == null) {
            return input;
        }
        Operator keyed = compute(expandSets(input, grouping.setCalls()), grouping.computedKeys());
        var groups =
                new Aggregate(
                        keyed,
                        currentRow(),
                        grouping.keys(),
                        grouping.aggregates(),
                        slots.allocate());
        grouping.aggregates().forEach(call -> written.set(call.slot()));
        return Filter.of(groups, Conjunct.expressions(grouping.having()));
    }

    private Operator addWindows(Operator input) {
        Operator rows = input;
        for (LogicalQuery.Windowing window : query.windows()) {
            List<Ordering> order =
                    Stream.concat(
                                    window.partition().stream().map(Ordering::ascending),
                                    window.order().stream())
                            .toList();
            var sort = new Sort(rows, currentRow(), order, false, slots.allocate());
            rows =
                    new WindowAggregate(
                            sort, window.partition().size(), window.calls(), slots.allocate());
            window.calls().forEach(framed -> written.set(framed.call().slot()));
        }
        return rows;
    }

    private Operator expandSets(Operator input, List<List<ProjectSet.SetCall>> levels) {
        Operator rows = input;
        for (List<ProjectSet.SetCall> calls : levels) {
            rows = new ProjectSet(rows, calls, slots.allocate());
            calls.forEach(call -> written.set(call.slot()));
        }
        return rows;
    }

    /// Outputs that are no sort keys are computed last: only for the rows within the limit, and
    /// from the newest version of a locked row.
    private Operator sortAndLock(Operator input, boolean needsSort, List<Conjunct> where) {
        Operator rows = input;
        if (needsSort) {
            var keySlots = new BitSet();
            query.order().forEach(key -> key.value().addSlotsTo(keySlots));
            rows =
                    compute(
                            rows,
                            query.outputs().stream()
                                    .filter(output -> keySlots.get(output.slot()))
                                    .toList());
            rows = sort(rows, query.locks().isEmpty());
        }
        if (query.locks().isEmpty()) {
            return compute(
                    rows,
                    query.outputs().stream()
                            .filter(output -> !written.get(output.slot()))
                            .toList());
        }
        rows =
                new LockPlanner(planner, query.from(), where, query.locks())
                        .forSelect(rows, currentRow());
        return compute(
                rows,
                query.outputs().stream()
                        .filter(output ->
                                !written.get(output.slot())
                                        || !Expressions.isVolatile(output.value()))
                        .toList());
    }

    private Operator sortDistinct(
            Operator input, boolean needsSort, LogicalQuery.Deduplication distinct) {
        if (distinct.on() && !query.order().isEmpty()) {
            var keys = new BitSet();
            distinct.keys().forEach(key -> key.addSlotsTo(keys));
            query.order().forEach(key -> key.value().addSlotsTo(keys));
            if (!keys.intersects(setResults())) {
                return distinctBeforeSets(input, needsSort, distinct, keys);
            }
        }
        Operator rows = compute(expandSets(input, query.setCalls()), query.outputs());
        if (distinct.on()) {
            return distinct(needsSort ? sort(rows, false) : rows, distinct);
        }
        rows = distinct(rows, distinct);
        return needsSort ? sort(rows, true) : rows;
    }

    /// With ORDER BY, set-returning and volatile functions that are no keys run only for the rows
    /// that DISTINCT ON keeps. So `DISTINCT ON (shop) unnest(items) ... ORDER BY shop, day DESC`
    /// gives all items of each shop's last day, and not just the first of them.
    private Operator distinctBeforeSets(
            Operator input, boolean needsSort, LogicalQuery.Deduplication distinct, BitSet keys) {
        BitSet setResults = setResults();
        Predicate<Compute.Output> isEarly =
                output ->
                        keys.get(output.slot())
                                || !(setResults.get(output.slot())
                                        || Expressions.isVolatile(output.value()));
        Operator rows = compute(input, query.outputs().stream().filter(isEarly).toList());
        rows = distinct(needsSort ? sort(rows, false) : rows, distinct);
        return compute(
                expandSets(rows, query.setCalls()),
                query.outputs().stream().filter(isEarly.negate()).toList());
    }

    /// The slots of the set-returning calls, and of the outputs that read them.
    private BitSet setResults() {
        var results = new BitSet();
        query.setCalls().forEach(level -> level.forEach(call -> results.set(call.slot())));
        for (Compute.Output output : query.outputs()) {
            if (Expressions.slots(output.value()).intersects(results)) {
                results.set(output.slot());
            }
        }
        return results;
    }

    private Operator distinct(Operator input, LogicalQuery.Deduplication distinct) {
        return new Distinct(input, currentRow(), distinct.keys(), slots.allocate());
    }

    private Operator sort(Operator input, boolean everyRowReachesLimit) {
        boolean topOnly =
                everyRowReachesLimit && query.limit() != null && query.limit().ties().isEmpty();
        return new Sort(input, currentRow(), query.order(), topOnly, slots.allocate());
    }

    private Operator compute(Operator input, List<Compute.Output> outputs) {
        outputs.forEach(output -> written.set(output.slot()));
        return Compute.of(
                input, outputs.stream().filter(output -> slots.isUsed(output.slot())).toList());
    }

    private SlotList currentRow() {
        return slots.usedAmong(written);
    }
}
