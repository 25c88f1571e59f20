package io.capstan.sql.plan;

import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.WindowAggregate;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.expression.Substitution;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Turns conditions on the result of a query into conditions on the rows of its FROM clause.
///
/// Invariants
/// 1. A moved condition keeps or drops whole groups, window partitions and sets of duplicates.
/// 2. A computed column is evaluated early only if that cannot fail, or an index has it anyway.
/// 3. Only a [Leakproof] condition passes a security barrier.
record ConditionMover(Planner planner, LogicalQuery query) {
    private static final List<String> COMPARISONS = List.of("=", "<>", "<", "<=", ">", ">=");

    /// Each level of nested views can multiply the size of an expression. A larger one stays
    /// outside.
    private static final int MAX_NODES = 2_000;

    /// Empty if the condition must stay outside `source`, whose query this is.
    Optional<List<Conjunct>> into(Source.Derived source, Conjunct condition) {
        Expression test = condition.expression();
        if (condition.isVolatile()
                || !query.acceptsConditionsOnKeys()
                || (source.isBarrier() && !Leakproof.isSafe(test, source.slots())))
            return Optional.empty();
        if (query.acceptsConditions()
                && !condition
                        .slots()
                        .intersects(SlotSets.difference(source.slots(), query.from().slots())))
            return Optional.of(List.of(condition));
        BitSet outer =
                SlotSets.union(
                        source.dependencies(),
                        SlotSets.difference(condition.slots(), source.slots()));
        if (query.distinct() != null && !testsOnly(query.distinct().keys(), test, outer))
            return Optional.empty();
        Expression expanded = expand(test, query.outputs());
        return query.windows().stream()
                        .allMatch(window -> testsOnly(window.partition(), expanded, outer))
                ? belowGrouping(expanded, outer)
                : Optional.empty();
    }

    /// Where the conditions, such as `row_number <= 20`, let the query's window end.
    WindowAggregate.@Nullable RankLimit rankLimit(List<Conjunct> conditions) {
        if (query.limit() != null || !query.canStreamWindows()) return null;
        var ranks = new BitSet();
        for (WindowAggregate.FramedCall each : query.windows().getFirst().calls())
            if (each.isRank()) ranks.set(each.call().slot());
        for (Conjunct condition : conditions) {
            Comparison bound =
                    Comparison.of(expand(condition.expression(), query.outputs()), ranks);
            if (bound == null
                    || bound.holds(1)
                    || !bound.value().type().isInteger()
                    || !Assumptions.isFixed(bound.value())) continue;
            SlotValue rank = Columns.plain(bound.subject());
            if (rank != null) return new WindowAggregate.RankLimit(rank, bound.value());
        }
        return null;
    }

    /// Empty if the condition must stay in HAVING.
    Optional<List<Conjunct>> outOfHaving(Conjunct condition) {
        return query.hasPlainGroups() && !condition.isVolatile()
                ? belowGrouping(condition.expression(), new BitSet())
                : Optional.empty();
    }

    private Optional<List<Conjunct>> belowGrouping(Expression test, BitSet outer) {
        LogicalQuery.Grouping grouping = query.grouping();
        if (grouping != null && !testsOnly(grouping.keys(), test, outer)) return Optional.empty();
        Expression moved = grouping == null ? test : expand(test, grouping.computedKeys());
        return SlotSets.isSubset(
                                Expressions.slots(moved),
                                SlotSets.union(query.from().slots(), outer))
                        && cannotFail(moved)
                ? Optional.of(Conjunct.split(moved))
                : Optional.empty();
    }

    private boolean cannotFail(Expression node) {
        if (node instanceof SlotValue || !Expressions.slots(node).intersects(query.from().slots()))
            return true;
        boolean isKnown =
                node instanceof Call
                        || (node instanceof Conversion cast && !mayOverflow(cast))
                        || node instanceof ArrayComparison
                        || node instanceof LogicalExpression
                        || node instanceof Conditional.Coalesce;
        return (isKnown
                        && !ConditionOrder.mayItselfFail(node)
                        && node.operands().stream().allMatch(this::cannotFail))
                || wasEvaluatedByIndex(node);
    }

    private static boolean mayOverflow(Conversion cast) {
        return !cast.cast().keepsValue() && cast.operand().type().is(SqlType.NUMERIC);
    }

    /// Only the table's own conditions without a subquery are sure to be tested earlier.
    private boolean wasEvaluatedByIndex(Expression node) {
        Source.Stored table = planner.estimator().tableOf(Expressions.slots(node).nextSetBit(0));
        if (table == null) return false;
        List<Conjunct> earlier =
                query.where().stream()
                        .filter(each -> each.isLocalTo(table) && each.subqueries().isEmpty())
                        .toList();
        return ComputedIndex.wasEvaluated(node, table, earlier, planner.assumptions());
    }

    /// Sort keys as expressions over FROM, which an index may have, and without constant ones.
    List<Ordering> overFrom(List<Ordering> order) {
        List<Ordering> keys = new ArrayList<>();
        for (Ordering key : order) {
            Expression value = expand(key.value(), query.outputs());
            if (query.grouping() != null) value = expand(value, query.grouping().computedKeys());
            value = new Simplifier(planner).value(value);
            if (!Expressions.isInvariant(value)) keys.add(key.withValue(value));
        }
        return keys;
    }

    private static Expression expand(Expression expression, List<Compute.Output> outputs) {
        if (outputs.isEmpty() || size(expression) > MAX_NODES) return expression;
        return Substitution.apply(
                expression,
                node -> {
                    if (!(node instanceof SlotValue column)) return null;
                    for (Compute.Output output : outputs)
                        if (output.slot() == column.slot()
                                && !Expressions.isVolatile(output.value())
                                && Columns.sortAlike(output.value().type(), column.type()))
                            return output.value();
                    return null;
                });
    }

    private static int size(Expression node) {
        return node instanceof CachedExpression
                ? 1
                : 1 + node.operands().stream().mapToInt(ConditionMover::size).sum();
    }

    /// Whether the test has one result for all rows whose keys are equal. A function of a key need
    /// not: `1.0` and `1.00` differ as text.
    static boolean testsOnly(List<Expression> keys, Expression test, BitSet outer) {
        if (SlotSets.isSubset(Expressions.slots(test), outer) || Expressions.contains(keys, test))
            return true;
        boolean keepsEquality =
                switch (test) {
                    case LogicalExpression.IsDistinct _ -> false;
                    case LogicalExpression _ -> true;
                    case Conversion _ -> Columns.plain(test) != null;
                    case ArrayComparison any -> COMPARISONS.contains(any.operator().name());
                    case Call call ->
                            COMPARISONS.stream().anyMatch(call::isInfix)
                                    || call.operands().stream()
                                            .allMatch(operand ->
                                                    Columns.sortAlike(
                                                            operand.type(), SqlType.TEXT));
                    default -> false;
                };
        return keepsEquality
                && test.operands().stream().allMatch(operand -> testsOnly(keys, operand, outer));
    }
}
