package io.capstan.sql.plan;

import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.NearestRows;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;

/// What one SELECT wants of its FROM clause, given what the query around it wants.
record QueryGoal(Planner planner, LogicalQuery query, Goal outer) {
    /// An index is asked for at most this many of the first keys of an order that it cannot give.
    private static final int MAX_PRESORTED_KEYS = 3;

    /// A plan for `LIMIT $1` serves all short pages, so it must not count on stopping after fewer
    /// rows.
    private static final double LEAST_LIMIT_ROWS = 25;

    /// Whether the rows keep the order of FROM until they are sorted.
    boolean keepsOrder() {
        return query.grouping() == null && query.windows().isEmpty() && query.setCalls().isEmpty();
    }

    /// Whether FROM is asked for the order of the outer query.
    boolean passesOn() {
        return keepsOrder() && query.order().isEmpty() && query.acceptsConditions();
    }

    /// Whether ORDER BY begins with the order of the outer query. A lock may change a sorted row.
    boolean sortsForOuter() {
        return query.locks().isEmpty()
                && commonKeys(query.order(), outer.order()) == outer.order().size();
    }

    /// Whether it wants the first rows by a distance, and may be run a second time to get them.
    boolean searchesNearest() {
        Limit.Bounds limit = query.limit();
        return limit != null
                && !query.order().isEmpty()
                && limit.ties().isEmpty()
                && keepsOrder()
                && query.distinct() == null
                && !query.isVolatile()
                && isByDistance(order(), query.from())
                && limitRows() <= NearestRows.MAX_ROWS;
    }

    /// A subquery in FROM may compute the distance.
    private boolean isByDistance(List<Ordering> keys, Source from) {
        if (keys.isEmpty()) return false;
        return NearestMatch.mayServe(keys.getFirst())
                || (from instanceof Source.Derived derived
                        && keys.getFirst().value().type().is(SqlType.FLOAT8)
                        && isByDistance(
                                new ConditionMover(planner, derived.query()).overFrom(keys),
                                derived.query().from()));
    }

    /// With how many equal keys both orders begin.
    static int commonKeys(List<Ordering> a, List<Ordering> b) {
        return (int)
                IntStream.range(0, Math.min(a.size(), b.size()))
                        .takeWhile(i ->
                                Expressions.same(a.get(i).value(), b.get(i).value())
                                        && a.get(i).direction().equals(b.get(i).direction()))
                        .count();
    }

    Goal ofFrom() {
        if (!keepsOrder()) return outer.allRows().with(passes());
        return new Goal(
                order(), wantedRows(), passes(), passesOn() ? outer.radiusSlot() : Goal.EXACT);
    }

    private boolean takesOuterOrder() {
        return query.order().isEmpty()
                && (keepsOrder()
                        ? query.acceptsConditions()
                        : query.limit() == null && query.distinct() == null);
    }

    /// The order that the query or the one around it wants, as expressions over FROM.
    List<Ordering> order() {
        return new ConditionMover(planner, query)
                .overFrom(takesOuterOrder() ? outer.order() : query.order());
    }

    /// How many rows are read of those that reach LIMIT.
    double wantedRows() {
        return takesOuterOrder() || sortsForOuter()
                ? Math.min(limitRows(), outer.rows() + offsetRows())
                : limitRows();
    }

    /// The longest order by which FROM can be cut into runs that are grouped and sorted one by one.
    List<Ordering> presortedKeys() {
        LogicalQuery.Grouping grouping = query.grouping();
        if (passesOn()
                || !query.setCalls().isEmpty()
                || (grouping != null && !query.hasPlainGroups())) return List.of();
        List<Ordering> order = order();
        if (order.isEmpty() && grouping != null)
            order = List.of(Ordering.ascending(grouping.keys().getFirst()));
        return order.stream()
                .limit(Math.clamp(order.size() - (keepsOrder() ? 1L : 0L), 0, MAX_PRESORTED_KEYS))
                .takeWhile(key -> dividesNoGroup(key.value()))
                .toList();
    }

    /// Whether runs in this order give the order of the outer query.
    boolean isOuterOrder(List<Ordering> presorted) {
        return takesOuterOrder() && presorted.size() == order().size();
    }

    /// The binder has checked that a column in a grouped query has one value in each group.
    private boolean dividesNoGroup(Expression key) {
        return SlotSets.isSubset(Expressions.slots(key), query.from().slots())
                && (query.grouping() == null || key instanceof SlotValue)
                && query.windows().stream()
                        .allMatch(window -> Expressions.contains(window.partition(), key));
    }

    /// A hash table of a correlated FROM clause would keep what its volatile parts gave first.
    Goal.Passes passes() {
        return query.isVolatile()
                        && outer.passes() == Goal.Passes.UNKNOWN
                        && !(query.from() instanceof Source.Stored)
                ? Goal.Passes.JOINED
                : outer.passes();
    }

    /// The rows that LIMIT reads, with those that OFFSET skips.
    double limitRows() {
        Limit.Bounds limit = query.limit();
        return limit == null
                ? Double.POSITIVE_INFINITY
                : Math.max(1, count(limit.count(), Double.POSITIVE_INFINITY) + offsetRows());
    }

    double offsetRows() {
        return query.limit() == null ? 0 : count(query.limit().offset(), 0);
    }

    double count(Expression clause, double ifAbsent) {
        return switch (clause) {
            case Constant(Long rows, _) -> Math.max(0, rows.doubleValue());
            case Constant _ -> ifAbsent;
            case Conversion conversion -> count(conversion.operand(), ifAbsent);

            default ->
                    Math.max(
                            ifAbsent == 0 ? Costs.UNKNOWN_COUNT : LEAST_LIMIT_ROWS,
                            planner.assumptions()
                                    .estimate(
                                            "count",
                                            List.of(clause),
                                            1,
                                            Costs.UNKNOWN_COUNT,
                                            values ->
                                                    values.getFirst() instanceof Long rows
                                                            ? rows.doubleValue()
                                                            : 0));
        };
    }
}
