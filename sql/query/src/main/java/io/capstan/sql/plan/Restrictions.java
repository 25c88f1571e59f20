package io.capstan.sql.plan;

import io.capstan.sql.execution.IndexScan;
import io.capstan.sql.execution.KeyValues;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the conditions of a query say about one part of a key, in the forms that an index can use.
final class Restrictions {
    /// Further bounds of one column are only tested.
    private static final int MAX_BOUNDS = 8;

    private final Assumptions assumptions;

    private final KeyPart column;
    private final BitSet tableSlots;
    private @Nullable Equality equality;
    private IndexScan.@Nullable Bound lower;
    private IndexScan.@Nullable Bound upper;
    private final List<Conjunct> bounding = new ArrayList<>();

    /// The column has one of some values.
    ///
    /// @param test the part of the condition that says so
    record Equality(KeyValues values, Conjunct condition, Expression test) {
        /// Whether that is all that the condition says.
        boolean exact() {
            return !(test instanceof LogicalExpression.Or);
        }
    }

    Restrictions(
            KeyPart column, BitSet tableSlots, List<Conjunct> conditions, Assumptions assumptions) {
        this.assumptions = assumptions;
        this.column = column;
        this.tableSlots = tableSlots;
        for (Conjunct condition : conditions) {
            if (column.mayOccurIn(condition) && !condition.isVolatile()) {
                add(condition);
            }
        }
    }

    @Nullable Equality equality() {
        return equality;
    }

    /// The conditions behind the bounds, and any that only rules out null.
    List<Conjunct> bounding() {
        return bounding;
    }

    IndexScan.@Nullable Bound lower() {
        return lower;
    }

    IndexScan.@Nullable Bound upper() {
        return upper;
    }

    private void add(Conjunct condition) {
        Expression expression = condition.expression();
        Comparison comparison = comparison(expression);
        if (comparison != null) {
            addComparison(comparison, condition);
        } else if (expression instanceof ArrayComparison any && isMembership(any)) {
            addEquality(
                    new KeyValues.AnyOf(Columns.collatedLike(column.type(), any.array())),
                    condition,
                    any);
        } else if (expression instanceof LogicalExpression.Is test
                && test.expected() == null

                // A row of nulls IS NULL too, but has another key.
                && !test.operand().type().is(SqlType.RECORD)
                && column.hasValuesOf(test.operand())) {
            if (test.negated()) bounding.add(condition);
            else addEquality(new KeyValues.Null(), condition, test);
        } else if (expression instanceof LogicalExpression.Or or) {
            addAlternatives(or, condition);
        } else {
            for (Comparison bound : ImpliedBounds.of(expression, tableSlots, assumptions))
                if (isColumn(bound.subject())) addComparison(bound, condition);
        }
    }

    private void addComparison(Comparison comparison, Conjunct condition) {
        if (comparison.isEquality()) {
            addEquality(new KeyValues.One(comparison.value()), condition, condition.expression());
            return;
        }
        bounding.add(condition);
        if (comparison.isLowerBound()) lower = tighter(lower, comparison);
        else upper = tighter(upper, comparison);
    }

    /// Which of two bounds is the tighter one may show only when the statement runs.
    private IndexScan.Bound tighter(IndexScan.@Nullable Bound earlier, Comparison next) {
        boolean inclusive = next.holds(0);
        if (earlier == null) return new IndexScan.Bound(next.value(), inclusive);
        if (Expressions.same(earlier.value(), next.value()))
            return new IndexScan.Bound(next.value(), inclusive && earlier.inclusive());
        if (bounding.size() > MAX_BOUNDS) return earlier;
        return new IndexScan.Bound(
                new Conditional.Extreme(
                        next.isLowerBound(), List.of(earlier.value(), next.value()), column.type()),
                inclusive || earlier.inclusive());
    }

    private void addEquality(KeyValues values, Conjunct condition, Expression test) {
        if (equality == null || values instanceof KeyValues.One) {
            equality = new Equality(values, condition, test);
        }
    }

    /// Finds the values of `a` in `a = 1 OR (a = 2 AND b = 3)`.
    private void addAlternatives(LogicalExpression.Or or, Conjunct condition) {
        List<Expression> tests = new ArrayList<>();
        for (Expression alternative : or.operands()) {
            Optional<Expression> test =
                    Disjunctions.parts(alternative).stream().filter(this::isEquality).findFirst();
            if (test.isEmpty() || column.type().isArray()) return;
            tests.add(test.get());
        }
        List<Expression> values =
                tests.stream()
                        .map(test -> Objects.requireNonNull(comparison(test)).value())
                        .toList();
        addEquality(
                new KeyValues.AnyOf(new Composite.NewArray(values, column.type().array())),
                condition,
                new LogicalExpression.Or(tests));
    }

    private @Nullable Comparison comparison(Expression expression) {
        if (expression instanceof LogicalExpression.Is test
                && test.expected() != null
                && !test.negated()
                && isColumn(test.operand()))
            return new Comparison(test.operand(), "=", new Constant(test.expected(), SqlType.BOOL));
        if (isColumn(expression)) return new Comparison(expression, "=", Constant.TRUE);
        if (expression instanceof LogicalExpression.Not not && isColumn(not.operand()))
            return new Comparison(not.operand(), "=", new Constant(false, SqlType.BOOL));
        Comparison found = Comparison.of(expression, tableSlots);
        if (found != null && found.isEquality())
            return canLookUp(found.subject(), found.value().type()) ? found : null;
        return found != null
                        && found.isRange()
                        && isColumn(found.subject())
                        && Columns.sortAlike(found.value().type(), column.type())
                ? found
                : null;
    }

    private boolean isEquality(Expression expression) {
        Comparison found = comparison(expression);
        return found != null && found.isEquality();
    }

    private boolean isMembership(ArrayComparison any) {
        return !any.all()
                && any.operator().name().equals("=")
                && canLookUp(any.left(), any.array().type().element())
                && !Expressions.slots(any.array()).intersects(tableSlots);
    }

    private boolean canLookUp(Expression subject, SqlType value) {
        return column.hasValuesOf(subject)
                && (Columns.sortAlike(value, column.type())
                        || (Columns.isDeterministicText(value)
                                && Columns.isDeterministicText(column.type())));
    }

    private boolean isColumn(Expression expression) {
        return column.matches(expression);
    }
}
