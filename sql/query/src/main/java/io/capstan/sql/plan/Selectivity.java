package io.capstan.sql.plan;

import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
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
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Estimates the share of rows for which conditions hold. Different columns count as independent,
/// and the guesses for values without statistics are PostgreSQL's.
///
/// @param own the slots of these rows; any other has one unknown value
record Selectivity(Planner planner, Estimator estimator, BitSet own) {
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
    double ofAll(List<Expression> conditions) {
        Map<BitSet, List<Expression>> boundsBySlots = new LinkedHashMap<>();
        double product = 1;
        for (Expression condition : conditions) {
            List<Comparison> bounds = boundsOf(condition);
            if (!bounds.isEmpty())
                boundsBySlots
                        .computeIfAbsent(
                                Expressions.slots(bounds.getFirst().subject()),
                                _ -> new ArrayList<>())
                        .add(condition);
            else if (!Disjunctions.onlyBreaksTies(condition, conditions)) product *= of(condition);
        }
        for (List<Expression> bounds : boundsBySlots.values()) product *= range(bounds);
        return product;
    }

    private List<Comparison> boundsOf(Expression condition) {
        List<Comparison> implied = ImpliedBounds.of(condition, own, planner.assumptions());
        Comparison comparison = implied.isEmpty() ? Comparison.of(condition, own) : null;
        return comparison != null && comparison.isRange() ? List.of(comparison) : implied;
    }

    double of(Expression condition) {
        return Math.clamp(estimate(condition), 0, 1);
    }

    private double estimate(Expression condition) {
        Comparison comparison = Comparison.of(condition, own);
        if (!boundsOf(condition).isEmpty()) return range(List.of(condition));
        if (comparison != null) {
            double equal = equality(comparison.subject(), comparison.value());
            return comparison.isEquality() ? equal : present(comparison.subject()) - equal;
        }
        return switch (condition) {
            case LogicalExpression.And and -> ofAll(and.operands());
            case LogicalExpression.Or or ->
                    1 - ofEach(or.operands(), arm -> 1 - of(arm)).reduce(1, (a, b) -> a * b);
            case LogicalExpression.Not not -> tried(condition, 1 - of(not.operand()));
            case LogicalExpression.Is test when test.expected() == null ->
                    tried(condition, test.negated() ? 1 - RARE : RARE);
            case ArrayComparison list
                    when list.operator().name().equals(list.all() ? "<>" : "=")
                            && !list.operator().hasOwnOrder() ->
                    list.all() ? present(list.left()) - membership(list) : membership(list);
            case Call call
                    when call.isInfix("=")
                            && Expressions.same(
                                    call.operands().getFirst(), call.operands().getLast()) ->
                    present(call.operands().getFirst());
            case Call call when call.isInfix("=") ->
                    1
                            / Math.max(
                                    estimator.distinct(call.operands().getFirst()),
                                    estimator.distinct(call.operands().getLast()));
            case Call call when call.operands().size() == 2 -> tried(condition, guess(call));
            default -> tried(condition, UNKNOWN);
        };
    }

    /// An estimate for each alternative of an OR. Of a long one only both ends are examined, and
    /// the others get their median.
    static <T> DoubleStream ofEach(List<T> alternatives, ToDoubleFunction<T> estimate) {
        int skipped = alternatives.size() - MAX_EXAMINED_VALUES;
        if (skipped <= 0) return alternatives.stream().mapToDouble(estimate);
        int half = MAX_EXAMINED_VALUES / 2;
        double[] examined =
                Stream.concat(
                                alternatives.stream().limit(half),
                                alternatives.stream().skip((long) half + skipped))
                        .mapToDouble(estimate)
                        .sorted()
                        .toArray();
        return DoubleStream.concat(
                DoubleStream.of(examined),
                DoubleStream.generate(() -> examined[half]).limit(skipped));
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
        Distribution distribution = distribution(subject, value.type());
        double average = present(subject) / estimator.distinct(subject);
        return distribution == null || distribution.isEven()
                ? average
                : byValues(
                        subject,
                        "=",
                        List.of(value),
                        average,
                        values -> distribution.equalTo(values.getFirst()));
    }

    private double membership(ArrayComparison list) {
        double length = planner.expectedLength(list.array());
        double average =
                Math.min(
                        TrialEvaluation.isHarmless(list.array()) ? 1 : UNKNOWN,
                        length * present(list.left()) / estimator.distinct(list.left()));
        if (length > MAX_EXAMINED_VALUES) return average;
        if (Columns.plain(list.left()) == null)
            return list.all() ? 1 - tried(list, 1 - average) : tried(list, average);
        Distribution distribution = distribution(list.left(), list.array().type().element());
        return distribution == null || distribution.isEven()
                ? average
                : byValues(
                        list.left(),
                        "any",
                        List.of(list.array()),
                        average,
                        values -> distribution.equalToAny((ArrayValue) values.getFirst()));
    }

    private double range(List<Expression> conditions) {
        List<Comparison> bounds =
                conditions.stream().flatMap(condition -> boundsOf(condition).stream()).toList();
        List<Expression> limits = bounds.stream().map(Comparison::value).toList();
        double guess =
                bounds.stream().map(Comparison::isLowerBound).distinct().count() == 2
                        ? RARE
                        : ONE_BOUND;
        Expression subject = bounds.getFirst().subject();
        Distribution distribution = distribution(subject, limits.getFirst().type());
        if (distribution == null
                || bounds.stream()
                        .anyMatch(bound ->
                                distribution(bound.subject(), bound.value().type()) == null))
            return tried(LogicalExpression.and(conditions), guess);
        return byValues(
                subject,
                bounds.stream().map(Comparison::operator).toList(),
                limits,
                guess,
                values -> distribution.within(bounds, values));
    }

    /// For parameters the first partition answers for all, or each would need a plan of its own.
    private double byValues(
            Expression column,
            Object test,
            List<Expression> inputs,
            double guess,
            ToDoubleFunction<List<Object>> share) {
        int slot = Columns.slot(column);
        double rows = estimator.rows(Objects.requireNonNull(estimator.tableOf(slot)));
        return planner.assumptions().estimate(List.of(slot, test), inputs, rows, guess, share);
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
        return planner.trial()
                .matches(
                        condition,
                        Objects.requireNonNull(estimator.column(column)),
                        distribution.samples())
                .map(matches -> distribution.shareOf(matches, guess))
                .orElse(guess);
    }
}
