package io.capstan.sql.plan;

import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Estimates the share of rows for which conditions hold. Different columns count as independent,
/// and the guesses for values without statistics are PostgreSQL's.
///
/// @param own the slots of these rows; any other has one unknown value
record Selectivity(Estimator estimator, TrialEvaluation trial, BitSet own) {
    private static final double RARE = 0.005;
    private static final double ONE_BOUND = 1 / 3.0;
    private static final double PATTERN = 0.05;
    private static final double UNKNOWN = 0.5;

    /// In a longer list, each value counts as an average one.
    private static final int MAX_EXAMINED_VALUES = 100;

    double of(List<Conjunct> conditions) {
        return ofAll(conditions.stream().map(Conjunct::expression).toList());
    }

    /// The bounds of one column are not independent, so they are taken together.
    private double ofAll(List<Expression> conditions) {
        Map<BitSet, List<Expression>> boundsBySlots = new LinkedHashMap<>();
        double product = 1;
        for (Expression condition : conditions) {
            Comparison comparison = Comparison.of(condition, own);
            if (comparison != null && comparison.isRange())
                boundsBySlots
                        .computeIfAbsent(
                                Expressions.slots(comparison.subject()), _ -> new ArrayList<>())
                        .add(condition);
            else product *= of(condition);
        }
        for (List<Expression> bounds : boundsBySlots.values()) product *= range(bounds);
        return product;
    }

    double of(Expression condition) {
        return Math.clamp(estimate(condition), 0, 1);
    }

    private double estimate(Expression condition) {
        Comparison comparison = Comparison.of(condition, own);
        if (comparison != null && comparison.isRange()) return range(List.of(condition));
        if (comparison != null) {
            double equal = equality(comparison.subject(), comparison.value());
            return comparison.isEquality() ? equal : present(comparison.subject()) - equal;
        }
        return switch (condition) {
            case LogicalExpression.And and -> ofAll(and.operands());
            case LogicalExpression.Or or ->
                    1
                            - or.operands().stream()
                                    .mapToDouble(arm -> 1 - of(arm))
                                    .reduce(1, (a, b) -> a * b);
            case LogicalExpression.Not not -> tried(condition, 1 - of(not.operand()));
            case LogicalExpression.Is test when test.expected() == null ->
                    tried(condition, test.negated() ? 1 - RARE : RARE);
            case ArrayComparison list
                    when list.operator().name().equals(list.all() ? "<>" : "=")
                            && !list.operator().takesShapes() ->
                    list.all() ? present(list.left()) - membership(list) : membership(list);
            case Call call when call.isInfix("=") ->
                    1
                            / Math.max(
                                    estimator.distinct(call.operands().getFirst()),
                                    estimator.distinct(call.operands().getLast()));
            case Call call when call.operands().size() == 2 -> tried(condition, guess(call));
            default -> tried(condition, UNKNOWN);
        };
    }

    private static double guess(Call call) {
        String name = call.function().name();
        if (name.equals("<>")) return 1 - RARE;
        if (List.of("@@", "@>", "?", "?&", "?|").contains(name)) return RARE;
        if (name.startsWith("~")) return PATTERN;
        return name.startsWith("!~") ? 1 - PATTERN : ONE_BOUND;
    }

    private double present(Expression subject) {
        Estimator.KnownColumn column = estimator.column(subject);
        return column == null ? 1 : column.presentFraction();
    }

    private double equality(Expression subject, Expression value) {
        return equality(subject, value.type(), trial.constant(value));
    }

    private double equality(Expression subject, SqlType type, Optional<Object> value) {
        Distribution distribution = distribution(subject, type);
        return distribution != null && value.isPresent()
                ? distribution.equalTo(value.get())
                : present(subject) / estimator.distinct(subject);
    }

    private double membership(ArrayComparison list) {
        SqlType type = list.array().type().element();
        double average = equality(list.left(), type, Optional.empty());
        if (!(trial.constant(list.array()).orElse(null) instanceof ArrayValue array))
            return Math.min(UNKNOWN, average * expectedLength(list.array()));
        if (array.size() > MAX_EXAMINED_VALUES) return Math.min(1, average * array.size());
        double sum = 0;
        for (Object element : array.elements()) {
            if (element != null) sum += equality(list.left(), type, Optional.of(element));
        }
        if (Columns.plain(list.left()) != null) return Math.min(1, sum);
        return list.all() ? 1 - tried(list, 1 - sum) : tried(list, sum);
    }

    static double expectedLength(Expression array) {
        return switch (array) {
            case CachedExpression cached -> expectedLength(cached.operand());
            case Conversion conversion -> expectedLength(conversion.operand());
            case Composite.NewArray listed -> listed.operands().size();
            case Constant(ArrayValue value, _) -> value.size();
            default -> Costs.UNKNOWN_COUNT;
        };
    }

    private double range(List<Expression> conditions) {
        List<Comparison> bounds = new ArrayList<>();
        List<Object> limits = new ArrayList<>();
        Distribution distribution = null;
        for (Expression condition : conditions) {
            Comparison bound = Objects.requireNonNull(Comparison.of(condition, own));
            bounds.add(bound);
            distribution = distribution(bound.subject(), bound.value().type());
            if (distribution != null) trial.constant(bound.value()).ifPresent(limits::add);
        }
        if (distribution != null && limits.size() == bounds.size())
            return distribution.within(bounds, limits);
        boolean closed = bounds.stream().map(Comparison::isLowerBound).distinct().count() == 2;
        return tried(LogicalExpression.and(conditions), closed ? RARE : ONE_BOUND);
    }

    private @Nullable Distribution distribution(Expression subject, SqlType comparedWith) {
        Estimator.KnownColumn column = estimator.column(subject);
        if (column == null || column.statistics() == null) return null;
        return Columns.sortAlike(column.value().type(), comparedWith)
                ? new Distribution(column.statistics(), column.distinct())
                : null;
    }

    /// Tries a condition on one column with the values of its statistics.
    private double tried(Expression condition, double guess) {
        BitSet read = Expressions.slots(condition);
        if (read.cardinality() != 1
                || !read.intersects(own)
                || !TrialEvaluation.isHarmless(condition)) return guess;
        SlotValue column = Expressions.references(List.of(condition)).getFirst();
        Distribution distribution = distribution(column, column.type());
        if (distribution == null) return guess;
        return trial.matches(
                        condition,
                        Objects.requireNonNull(estimator.column(column)),
                        distribution.samples())
                .map(matches -> distribution.shareOf(matches, guess))
                .orElse(guess);
    }
}
