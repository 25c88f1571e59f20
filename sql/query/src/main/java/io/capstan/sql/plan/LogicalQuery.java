package io.capstan.sql.plan;

import io.capstan.sql.execution.AggregateCall;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.GroupingSets;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.WindowAggregate;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.relation.RowLock;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one SELECT computes, without saying how. The components apply in their order.
///
/// @param setCalls the set-returning functions of the select list, by depth of nesting
/// @param outputs the select list and the sort keys, unless they are in slots already
/// @param isVolatile whether any part calls a volatile function or locks rows
public record LogicalQuery(
        Source from,
        List<Conjunct> where,
        @Nullable Grouping grouping,
        List<Windowing> windows,
        List<List<ProjectSet.SetCall>> setCalls,
        List<Compute.Output> outputs,
        List<Ordering> order,
        @Nullable Deduplication distinct,
        List<TableLock> locks,
        Limit.@Nullable Bounds limit,
        boolean isVolatile) {
    /// GROUP BY, aggregates and HAVING. `setCalls` and `computedKeys` produce the keys. `sets` is
    /// empty unless the query has grouping sets or calls GROUPING.
    public record Grouping(
            List<List<ProjectSet.SetCall>> setCalls,
            List<Compute.Output> computedKeys,
            List<Expression> keys,
            List<AggregateCall> aggregates,
            List<Conjunct> having,
            List<GroupingSets.Set> sets) {}

    /// The window functions with one partitioning and order.
    public record Windowing(
            List<Expression> partition,
            List<Ordering> order,
            List<WindowAggregate.FramedCall> calls) {
        List<Ordering> sortKeys() {
            return Stream.concat(partition.stream().map(Ordering::ascending), order.stream())
                    .toList();
        }
    }

    /// DISTINCT, or with `on` DISTINCT ON.
    public record Deduplication(List<Expression> keys, boolean on) {}

    /// FOR UPDATE or FOR SHARE of one table.
    public record TableLock(Source.Stored table, RowLock lock) {}

    public LogicalQuery withOutput(Compute.Output output) {
        List<Compute.Output> all = Stream.concat(outputs.stream(), Stream.of(output)).toList();
        return new LogicalQuery(
                from,
                where,
                grouping,
                windows,
                setCalls,
                all,
                order,
                distinct,
                locks,
                limit,
                isVolatile);
    }

    LogicalQuery withWhere(List<Conjunct> conditions) {
        return new LogicalQuery(
                from,
                conditions,
                grouping,
                windows,
                setCalls,
                outputs,
                order,
                distinct,
                locks,
                limit,
                isVolatile);
    }

    /// A query that has a row exactly if this one has, and perhaps computes less.
    LogicalQuery forExistence(Assumptions assumptions) {
        if (grouping != null || !windows.isEmpty() || !setCalls.isEmpty() || isVolatile)
            return this;
        boolean needsOneRow =
                limit == null
                        || (Constant.NULL.equals(limit.offset())
                                && isPositive(limit.count(), assumptions));
        return needsOneRow
                ? new LogicalQuery(
                        from, where, null, windows, setCalls, List.of(), List.of(), null, locks,
                        null, false)
                : this;
    }

    private static boolean isPositive(Expression count, Assumptions assumptions) {
        if (count instanceof Conversion(Constant(Long rows, _), _, _, _)) return rows > 0;
        return Assumptions.isFixed(count)
                && assumptions.proves(
                        "positive",
                        count,
                        execution -> count.evaluate(execution) instanceof Long rows && rows > 0);
    }

    /// Whether only WHERE may read an outer row, and its conditions can as well be applied last.
    boolean canBeJoined() {
        return acceptsConditions()
                && grouping == null
                && distinct == null
                && setCalls.isEmpty()
                && order.isEmpty()
                && from.dependencies().isEmpty()
                && outputs.stream()
                        .allMatch(output ->
                                SlotSets.isSubset(Expressions.slots(output.value()), from.slots()));
    }

    public boolean onlyFiltersAndJoins() {
        return acceptsConditions()
                && !isVolatile
                && grouping == null
                && distinct == null
                && order.isEmpty()
                && !(from instanceof Source.Fixed || from instanceof Source.SetOperation);
    }

    /// Whether a condition on its result may spare it reading some rows.
    public boolean gainsFromConditions() {
        return (acceptsConditionsOnKeys() || (limit == null && canStreamWindows()))
                && !isVolatile
                && !(from instanceof Source.Fixed);
    }

    /// Whether filtering the rows of FROM by an output column equals filtering the result.
    boolean acceptsConditions() {
        return acceptsConditionsOnKeys()
                && windows.isEmpty()
                && (distinct == null || !distinct.on());
    }

    /// The same for a column that is a key of all its windows, and of DISTINCT ON.
    boolean acceptsConditionsOnKeys() {
        return limit == null
                && (grouping == null || hasPlainGroups())
                && windows.stream().noneMatch(window -> window.partition().isEmpty());
    }

    /// Whether its windows have one order, and need only the first rows of it for their first
    /// results.
    boolean canStreamWindows() {
        if (windows.size() != 1
                || grouping != null
                || distinct != null
                || !setCalls.isEmpty()
                || isVolatile) return false;
        Windowing window = windows.getFirst();
        return window.partition().isEmpty()
                && window.calls().stream()
                        .noneMatch(call -> call.readsWholePartition(!window.order().isEmpty()));
    }

    /// The rows of FROM and WHERE in this order.
    LogicalQuery inputSortedBy(List<Ordering> keys) {
        return new LogicalQuery(
                from,
                where,
                null,
                List.of(),
                List.of(),
                List.of(),
                keys,
                null,
                List.of(),
                null,
                isVolatile);
    }

    boolean hasPlainGroups() {
        return grouping != null && !grouping.keys().isEmpty() && grouping.sets().isEmpty();
    }
}
