package io.capstan.sql.plan;

import io.capstan.sql.execution.Aggregate;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.GroupingSets;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.Sort;
import io.capstan.sql.execution.WindowAggregate;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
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
    CandidatePlan plan(List<Conjunct> pushedDown, Goal outerGoal) {
        List<Conjunct> where = new ArrayList<>(query.where());
        where.addAll(pushedDown);
        boolean keepsOrder =
                query.grouping() == null && query.windows().isEmpty() && query.setCalls().isEmpty();
        boolean servesOuterGoal =
                keepsOrder && query.order().isEmpty() && query.acceptsConditions();
        Goal ownGoal =
                keepsOrder
                        ? new Goal(fromOrder(), limitRows(), outerGoal.passes())
                        : outerGoal.allRows();

        Goal goal = (servesOuterGoal ? outerGoal : ownGoal).with(passes(outerGoal));
        CandidatePlan from =
                new MinMaxPlanner(planner, query, where, goal.passes())
                        .plan()
                        .orElseGet(() -> planner.planFrom(joins(where), goal));

        CandidatePlan rows = addWindows(group(from));
        boolean needsSort = !query.order().isEmpty() && !(keepsOrder && from.sorted());
        LogicalQuery.Deduplication distinct = query.distinct();
        rows =
                distinct == null
                        ? sortAndLock(expandSets(rows, query.setCalls()), needsSort, where)
                        : sortDistinct(rows, needsSort, distinct);
        return limit(rows).withOrder(servesOuterGoal && from.sorted(), List.of());
    }

    /// A hash table of a correlated FROM clause would keep what its volatile parts gave first.
    private Goal.Passes passes(Goal outerGoal) {
        return query.isVolatile()
                        && outerGoal.passes() == Goal.Passes.UNKNOWN
                        && !(query.from() instanceof Source.Stored)
                ? Goal.Passes.JOINED
                : outerGoal.passes();
    }

    /// A lock checks WHERE again for a changed row, so there the subqueries stay what they are.
    private JoinList joins(List<Conjunct> where) {
        JoinList list = JoinList.of(query.from(), where);
        if (!query.locks().isEmpty() || !planner.comparesCandidates()) return list;
        for (Conjunct condition : query.where())
            planner.subqueries()
                    .semiJoin(condition, query)
                    .ifPresent(join -> list.replace(condition, join));

        return list;
    }

    /// The sort keys as expressions over FROM, which an index on expressions may have.
    private List<Ordering> fromOrder() {
        List<Ordering> order = new ArrayList<>(query.order());
        for (Compute.Output output : query.outputs())
            order.replaceAll(key ->
                    key.value() instanceof SlotValue value
                                    && value.slot() == output.slot()
                                    && !Expressions.isVolatile(output.value())
                            ? key.withValue(output.value())
                            : key);
        return order;
    }

    /// The rows that LIMIT reads, with those that OFFSET skips.
    private double limitRows() {
        Limit.Bounds limit = query.limit();
        return limit == null
                ? Double.POSITIVE_INFINITY
                : Math.max(
                        1,
                        count(limit.count(), Double.POSITIVE_INFINITY) + count(limit.offset(), 0));
    }

    private static double count(Expression clause, double ifAbsent) {
        return switch (clause) {
            case Constant(Long rows, _) -> rows.doubleValue();
            case Constant _ -> ifAbsent;
            case Conversion conversion -> count(conversion.operand(), ifAbsent);
            default -> Costs.UNKNOWN_COUNT;
        };
    }

    private CandidatePlan limit(CandidatePlan input) {
        Limit.Bounds limit = query.limit();
        if (limit == null) return input;
        Estimate all = input.estimate();
        double read = Math.min(all.rows(), limitRows());
        Estimate first =
                all.plus((all.startup() - all.total()) * (1 - read / all.rows()))
                        .filtered((read - count(limit.offset(), 0)) / all.rows());
        boolean one = limit.ties().isEmpty() && limitRows() == 1;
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
        return planner.filter(
                CandidatePlan.of(operator, groups, keyed), grouping.having(), written);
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
        return planner.filter(CandidatePlan.of(operator, all, input), grouping.having(), written);
    }

    private Estimate grouped(Estimate input, List<Expression> keys) {
        if (keys.isEmpty()) return input.asOneRow();
        double groups = planner.estimator().groups(keys, input.rows());
        return input.plus(input.rows() * Costs.PROBED_ROW + groups * Costs.HASHED_ROW)
                .filtered(groups / input.rows());
    }

    private CandidatePlan addWindows(CandidatePlan input) {
        CandidatePlan rows = input;
        for (LogicalQuery.Windowing window : query.windows()) {
            List<Ordering> order =
                    Stream.concat(
                                    window.partition().stream().map(Ordering::ascending),
                                    window.order().stream())
                            .toList();
            var sort = new Sort(rows.operator(), currentRow(), order, false, slots.allocate());
            rows =
                    rows.then(
                            new WindowAggregate(
                                    sort,
                                    window.partition().size(),
                                    window.calls(),
                                    slots.allocate()),
                            sorted(rows.estimate(), rows.rows())
                                    .plus(
                                            rows.rows()
                                                    * window.calls().size()
                                                    * Costs.RETURNED_ROW));
            window.calls().forEach(framed -> written.set(framed.call().slot()));
        }
        return rows;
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
    private CandidatePlan sortAndLock(
            CandidatePlan input, boolean needsSort, List<Conjunct> where) {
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
        return input.then(
                new Sort(input.operator(), currentRow(), query.order(), topOnly, slots.allocate()),
                sorted(input.estimate(), topOnly ? limitRows() : input.rows()));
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
