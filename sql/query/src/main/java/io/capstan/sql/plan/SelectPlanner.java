package io.capstan.sql.plan;

import io.capstan.sql.execution.Aggregate;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.GroupingSets;
import io.capstan.sql.execution.Incremental;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.NearestRows;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.Sort;
import io.capstan.sql.execution.WindowAggregate;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Stacks the operators of one SELECT on its FROM clause: grouping, windows, set-returning
/// functions, sorting, locks, the select list and the limit.
final class SelectPlanner {
    /// A query that needs a larger share of its rows sorts and groups them all at once.
    private static final double MAX_INCREMENTAL_SHARE = 0.5;

    private final Planner planner;
    private final SlotAllocator slots;
    private final LogicalQuery query;

    /// The slots that the operators so far write.
    private final BitSet written = new BitSet();

    private final QueryGoal goal;
    private final List<Conjunct> pushedDown;
    private final List<Conjunct> where = new ArrayList<>();
    private final List<Conjunct> having = new ArrayList<>();

    /// The rows of FROM, while the operators so far get them one run at a time.
    private @Nullable CandidatePlan runs;

    /// With further conditions and a goal, both from the query around it.
    SelectPlanner(Planner planner, LogicalQuery query, List<Conjunct> pushedDown, Goal outerGoal) {
        this.planner = planner;
        this.slots = planner.slots();
        this.query = query;
        this.pushedDown = pushedDown;
        goal = new QueryGoal(planner, query, outerGoal);
        where.addAll(query.where());
        where.addAll(pushedDown);
        if (query.grouping() == null) return;
        for (Conjunct condition : query.grouping().having())
            new ConditionMover(planner, query)
                    .outOfHaving(condition)
                    .ifPresentOrElse(where::addAll, () -> having.add(condition));
    }

    CandidatePlan plan() {
        return plan(null);
    }

    CandidatePlan plan(WindowAggregate.@Nullable RankLimit ranks) {
        return Objects.requireNonNullElseGet(
                query.canStreamWindows() ? planStreamedWindow(ranks) : null, this::planAllOrRuns);
    }

    /// Gives the window its rows in order, at best from an index. Null if all of them are read
    /// anyway.
    private @Nullable CandidatePlan planStreamedWindow(WindowAggregate.@Nullable RankLimit ranks) {
        LogicalQuery.Windowing window = query.windows().getFirst();
        List<Ordering> order = goal.order();
        List<Ordering> presorted = order.subList(0, QueryGoal.commonKeys(order, window.order()));
        boolean isSorted = presorted.size() == order.size();
        boolean needsSort = !isSorted && !query.order().isEmpty();
        boolean inRuns = needsSort && !presorted.isEmpty();
        double ranked =
                ranks == null
                        ? Double.POSITIVE_INFINITY
                        : Math.max(1, goal.count(ranks.highest(), 1));
        double wanted = isSorted || inRuns ? Math.min(ranked, goal.wantedRows()) : ranked;
        if (Double.isInfinite(wanted)) return null;
        CandidatePlan input =
                new SelectPlanner(
                                planner,
                                query.inputSortedBy(window.order()),
                                pushedDown,
                                Goal.firstRows(wanted, goal.passes()))
                        .plan();
        written.or(query.from().slots());
        CandidatePlan rows = addWindow(input, window, true, ranks);
        rows = rows.then(rows.operator(), rows.estimate().first(ranked));
        return limit(sortAndLock(inRuns ? beginRuns(rows, presorted, written) : rows, needsSort))
                .withOrder(goal.sortsForOuter() || goal.isOuterOrder(presorted), List.of());
    }

    private CandidatePlan planAllOrRuns() {
        CandidatePlan from =
                new MinMaxPlanner(planner, query, where, goal.passes())
                        .plan()
                        .orElseGet(() -> planFrom(goal.ofFrom()));
        boolean isSorted = goal.keepsOrder() && from.sorted();
        CandidatePlan all = stackOn(from, isSorted);
        CandidatePlan best =
                limit(all).withOrder(goal.passesOn() ? isSorted : goal.sortsForOuter(), List.of());
        if (!isSorted && goal.searchesNearest()) {
            CandidatePlan nearest = planNearest(all);
            if (nearest != null && cost(nearest) < cost(best)) return nearest;
        }
        double share = goal.wantedRows() / all.rows();
        if (isSorted || share > MAX_INCREMENTAL_SHARE) return best;
        List<Ordering> keys = goal.presortedKeys();
        for (int length = keys.size(); length > 0 && planner.comparesCandidates(); length--) {
            CandidatePlan other = planInRuns(keys.subList(0, length), from.rows(), share);
            if (other != null && cost(other) < cost(best)) best = other;
        }
        return best;
    }

    /// Null unless a vector index serves the first key of the order.
    private @Nullable CandidatePlan planNearest(CandidatePlan exact) {
        Ordering distance = goal.order().getFirst();
        int radiusSlot = slots.allocate();
        CandidatePlan from =
                planFrom(new Goal(List.of(distance), goal.limitRows(), goal.passes(), radiusSlot));
        if (!from.sorted()) return null;
        var narrowing = new NearestRows.Narrowing(from.operator(), distance.value(), radiusSlot);
        CandidatePlan found =
                stackOn(from.then(narrowing, from.estimate().first(goal.limitRows())), false);
        var either = new NearestRows(found.operator(), exact.operator(), radiusSlot);
        return limit(CandidatePlan.of(either, found.estimate(), found, exact))
                .withOrder(goal.sortsForOuter(), List.of());
    }

    private double cost(CandidatePlan plan) {
        return plan.estimate().setup() + goal.outer().passCost(plan);
    }

    private CandidatePlan planFrom(Goal wanted) {
        return query.locks().isEmpty()
                ? planner.planFrom(planner.withSemiJoins(query.from(), where, pushedDown), wanted)
                : new LockPlanner(planner, query.from(), where, query.locks())
                        .find(pushedDown, wanted);
    }

    private CandidatePlan stackOn(CandidatePlan from, boolean isSorted) {
        written.clear();
        written.or(query.from().slots());
        CandidatePlan rows = addWindows(group(from));
        boolean needsSort = !query.order().isEmpty() && !isSorted;
        if (!needsSort) rows = endRuns(rows);
        LogicalQuery.Deduplication distinct = query.distinct();
        return distinct == null
                ? sortAndLock(expandSets(rows, query.setCalls()), needsSort)
                : sortDistinct(rows, needsSort, distinct);
    }

    /// Null unless an index gives the order cheaply. `share`: how much of the result is read.
    private @Nullable CandidatePlan planInRuns(
            List<Ordering> order, double fromRows, double share) {
        double runRows = fromRows / planner.estimator().groups(Ordering.values(order), fromRows);
        CandidatePlan from = planFrom(new Goal(order, share * fromRows + runRows, goal.passes()));
        if (!from.sorted()) return null;
        return limit(stackOn(beginRuns(from, order, query.from().slots()), false))
                .withOrder(goal.sortsForOuter() || goal.isOuterOrder(order), List.of());
    }

    private CandidatePlan beginRuns(CandidatePlan input, List<Ordering> order, BitSet row) {
        runs =
                input.then(
                        new Incremental.Runs(
                                input.operator(), slots.usedAmong(row), order, slots.allocate()));
        return runs;
    }

    private CandidatePlan endRuns(CandidatePlan body) {
        if (runs == null) return body;
        var input = (Incremental.Runs) runs.operator();
        double count = planner.estimator().groups(Ordering.values(input.order()), runs.rows());
        double before = runs.estimate().startup();
        runs = null;
        Estimate all = body.estimate().plus(count * Costs.HASHED_ROW);
        return body.then(
                new Incremental(body.operator(), input),
                new Estimate(
                        all.rows(),
                        all.width(),
                        before + (all.total() - before) / count,
                        all.total(),
                        all.setup(),
                        false));
    }

    private CandidatePlan limit(CandidatePlan input) {
        Limit.Bounds limit = query.limit();
        if (limit == null) return input;
        Estimate all = input.estimate();
        double read = Math.min(all.rows(), goal.limitRows());
        Estimate first =
                all.plus((all.startup() - all.total()) * (1 - read / all.rows()))
                        .filtered((read - goal.offsetRows()) / all.rows());
        boolean one = limit.ties().isEmpty() && goal.limitRows() == 1;
        return input.then(new Limit(input.operator(), limit), one ? first.asOneRow() : first);
    }

    private CandidatePlan group(CandidatePlan input) {
        LogicalQuery.Grouping grouping = query.grouping();
        if (grouping == null) return input;
        CandidatePlan keyed =
                compute(expandSets(input, grouping.setCalls()), grouping.computedKeys());
        if (!grouping.sets().isEmpty()) return groupBySets(keyed, grouping);
        var operator =
                new Aggregate(
                        keyed.operator(),
                        currentRow(),
                        grouping.keys(),
                        grouping.aggregates(),
                        slots.allocate());
        var results = new BitSet();
        grouping.keys().forEach(key -> key.addSlotsTo(results));
        grouping.aggregates().forEach(call -> results.set(call.slot()));
        written.or(results);
        Estimate groups =
                grouped(keyed.estimate(), grouping.keys())
                        .blocked(keyed.rows() * grouping.aggregates().size() * Costs.HANDLED_ROW)
                        .withWidth(planner.estimator().width(results));
        return planner.filter(CandidatePlan.of(operator, groups, keyed), having, written);
    }

    private CandidatePlan groupBySets(CandidatePlan input, LogicalQuery.Grouping grouping) {
        var operator =
                new GroupingSets(
                        input.operator(),
                        currentRow(),
                        grouping.sets(),
                        grouping.aggregates(),
                        slots.allocate());
        grouping.aggregates().forEach(call -> written.set(call.slot()));
        double groups = 0;
        for (GroupingSets.Set set : grouping.sets()) {
            set.constants().forEach(constant -> written.set(constant.slot()));
            groups += grouped(input.estimate(), set.keys()).rows();
        }
        double cost = input.rows() * grouping.sets().size() * Costs.PROBED_ROW;
        Estimate all =
                Estimate.of(groups, input.estimate().width(), 0, 0)
                        .after(input.estimate().total() + cost);
        return planner.filter(CandidatePlan.of(operator, all, input), having, written);
    }

    private Estimate grouped(Estimate input, List<Expression> keys) {
        if (keys.isEmpty()) return input.asOneRow();
        double groups = planner.estimator().groups(keys, input.rows());
        return input.plus(input.rows() * Costs.PROBED_ROW + groups * Costs.HASHED_ROW)
                .filtered(groups / input.rows());
    }

    private CandidatePlan addWindows(CandidatePlan input) {
        CandidatePlan rows = input;
        for (LogicalQuery.Windowing window : query.windows())
            rows = addWindow(rows, window, false, null);
        return rows;
    }

    private CandidatePlan addWindow(
            CandidatePlan input,
            LogicalQuery.Windowing window,
            boolean isPresorted,
            WindowAggregate.@Nullable RankLimit ranks) {
        var sort =
                new Sort(
                        input.operator(), currentRow(), window.sortKeys(), false, slots.allocate());
        window.calls().forEach(framed -> written.set(framed.call().slot()));
        Estimate ordered = isPresorted ? input.estimate() : sorted(input.estimate(), input.rows());
        return input.then(
                new WindowAggregate(
                        sort,
                        isPresorted,
                        window.partition().size(),
                        window.calls(),
                        ranks,
                        slots.allocate()),
                ordered.plus(input.rows() * window.calls().size() * Costs.RETURNED_ROW));
    }

    private CandidatePlan expandSets(CandidatePlan input, List<List<ProjectSet.SetCall>> levels) {
        CandidatePlan rows = input;
        for (List<ProjectSet.SetCall> calls : levels) {
            double expanded =
                    rows.rows() * planner.rowsOf(calls.getFirst()).orElse(Costs.UNKNOWN_COUNT);
            rows =
                    rows.then(
                            new ProjectSet(rows.operator(), calls, slots.allocate()),
                            rows.estimate()
                                    .withRows(expanded)
                                    .plus(Math.max(0, expanded) * Costs.HANDLED_ROW));
            calls.forEach(call -> written.set(call.slot()));
        }
        return rows;
    }

    /// Outputs that are no sort keys are computed last: only for the rows within the limit, and
    /// from the newest version of a locked row.
    private CandidatePlan sortAndLock(CandidatePlan input, boolean needsSort) {
        CandidatePlan rows = input;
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

    private CandidatePlan sortDistinct(
            CandidatePlan input, boolean needsSort, LogicalQuery.Deduplication distinct) {
        if (distinct.on() && !query.order().isEmpty()) {
            var keys = new BitSet();
            distinct.keys().forEach(key -> key.addSlotsTo(keys));
            query.order().forEach(key -> key.value().addSlotsTo(keys));
            if (!keys.intersects(setResults())) {
                return distinctBeforeSets(input, needsSort, distinct, keys);
            }
        }
        CandidatePlan rows = compute(expandSets(input, query.setCalls()), query.outputs());
        if (distinct.on()) {
            return distinct(needsSort ? sort(rows, false) : rows, distinct);
        }
        rows = distinct(rows, distinct);
        return needsSort ? sort(rows, true) : rows;
    }

    /// With ORDER BY, set-returning and volatile functions that are no keys run only for the rows
    /// that DISTINCT ON keeps. So `DISTINCT ON (shop) unnest(items) ... ORDER BY shop, day DESC`
    /// gives all items of each shop's last day, and not just the first of them.
    private CandidatePlan distinctBeforeSets(
            CandidatePlan input,
            boolean needsSort,
            LogicalQuery.Deduplication distinct,
            BitSet keys) {
        BitSet setResults = setResults();
        Predicate<Compute.Output> isEarly =
                output ->
                        keys.get(output.slot())
                                || !(setResults.get(output.slot())
                                        || Expressions.isVolatile(output.value()));
        CandidatePlan rows = compute(input, query.outputs().stream().filter(isEarly).toList());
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

    private CandidatePlan distinct(CandidatePlan input, LogicalQuery.Deduplication distinct) {
        return input.then(
                new Distinct(input.operator(), currentRow(), distinct.keys(), slots.allocate()),
                grouped(input.estimate(), distinct.keys()));
    }

    private CandidatePlan sort(CandidatePlan input, boolean everyRowReachesLimit) {
        boolean topOnly =
                everyRowReachesLimit && query.limit() != null && query.limit().ties().isEmpty();
        return endRuns(
                input.then(
                        new Sort(
                                input.operator(),
                                currentRow(),
                                query.order(),
                                topOnly,
                                slots.allocate()),
                        sorted(input.estimate(), topOnly ? goal.limitRows() : input.rows())));
    }

    private Estimate sorted(Estimate input, double keptRows) {
        return input.blocked(Costs.sorting(input, keptRows, planner.memoryBytes()));
    }

    private CandidatePlan compute(CandidatePlan input, List<Compute.Output> outputs) {
        List<Compute.Output> used =
                outputs.stream().filter(output -> slots.isUsed(output.slot())).toList();
        List<Expression> values = used.stream().map(Compute.Output::value).toList();
        // Reading ahead would lock, or call volatile functions for, rows that nobody asks for.
        CandidatePlan rows =
                query.isVolatile()
                        ? input
                        : planner.subqueries().prefetchFor(values, input, written);
        outputs.forEach(output -> written.set(output.slot()));
        if (used.isEmpty()) return rows;
        double cost =
                rows.rows() * Costs.HANDLED_ROW + planner.subqueries().cost(values, rows.rows());
        return rows.then(new Compute(rows.operator(), used), rows.estimate().plus(cost));
    }

    private SlotList currentRow() {
        return slots.usedAmong(written);
    }
}
