package io.capstan.sql.plan;

import io.capstan.sql.execution.IndexScan;
import io.capstan.sql.execution.KeyValues;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the conditions of a query say about one part of a key, in the forms that an index can use.
final class Restrictions {

    private static final char LAST_ASCII = 0x7f;

    private final KeyPart column;
    private final BitSet tableSlots;
    private @Nullable Equality equality;
    private @Nullable Range lower;
    private @Nullable Range upper;

    /// The column has one of some values.
    ///
    /// @param exact whether that is all that the condition says
    record Equality(KeyValues values, Conjunct condition, boolean exact) {}

    /// The column is above or below a value.
    record Range(IndexScan.Bound bound, Conjunct condition) {}

    Restrictions(KeyPart column, BitSet tableSlots, List<Conjunct> conditions) {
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

    @Nullable Range lower() {
        return lower;
    }

    @Nullable Range upper() {
        return upper;
    }

    private void add(Conjunct condition) {
        Expression expression = condition.expression();
        Comparison comparison = comparison(expression);
        if (comparison != null) {
            addComparison(comparison, condition);
        } else if (expression instanceof ArrayComparison any && isMembership(any)) {
            addEquality(new KeyValues.AnyOf(any.array()), condition, true);
        } else if (expression instanceof LogicalExpression.Is test
                && test.expected() == null
                && !test.negated()
                // A row of nulls IS NULL too, but has another key.
                && !test.operand().type().is(SqlType.RECORD)
                && isColumn(test.operand())) {
            addEquality(new KeyValues.Null(), condition, true);
        } else if (expression instanceof LogicalExpression.Or or) {
            addAlternatives(or, condition);
        } else if (expression instanceof Call like
                && like.isInfix("~~")
                && isColumn(like.operands().getFirst())) {
            addLikePrefix(like.operands().getFirst(), like.operands().getLast(), condition);
        }
    }

    private void addComparison(Comparison comparison, Conjunct condition) {
        String operator = comparison.operator();
        var range =
                new Range(
                        new IndexScan.Bound(comparison.value(), operator.endsWith("=")), condition);
        if (operator.equals("=")) {
            addEquality(new KeyValues.One(comparison.value()), condition, true);
        } else if (operator.startsWith(">")) {
            lower = range;
        } else {
            upper = range;
        }
    }

    private void addEquality(KeyValues values, Conjunct condition, boolean exact) {
        if (equality == null || values instanceof KeyValues.One) {
            equality = new Equality(values, condition, exact);
        }
    }

    /// Finds the values of `a` in `a = 1 OR (a = 2 AND b = 3)`.
    private void addAlternatives(LogicalExpression.Or or, Conjunct condition) {
        List<Expression> values = new ArrayList<>();
        for (Expression alternative : or.operands()) {
            Expression value = requiredValue(alternative);
            if (value == null || column.type().isArray()) {
                return;
            }
            values.add(value);
        }
        addEquality(
                new KeyValues.AnyOf(new Composite.NewArray(values, column.type().array())),
                condition,
                false);
    }

    private @Nullable Expression requiredValue(Expression alternative) {
        for (Expression part :
                alternative instanceof LogicalExpression.And
                        ? alternative.operands()
                        : List.of(alternative)) {
            Comparison comparison = comparison(part);
            if (comparison != null && comparison.operator().equals("=")) {
                return comparison.value();
            }
        }
        return null;
    }

    /// `LIKE 'ab%'` lies between 'ab' and 'ac', because text is ordered by its bytes.
    private void addLikePrefix(Expression subject, Expression pattern, Conjunct condition) {
        if (!Columns.sortAlike(column.type(), SqlType.TEXT)
                || !(pattern instanceof Constant(String text, _))) {
            return;
        }
        int length =
                (int) text.chars().takeWhile(c -> c < LAST_ASCII && "%_\\".indexOf(c) < 0).count();
        if (length > 0) {
            String successor = text.substring(0, length - 1) + (char) (text.charAt(length - 1) + 1);
            addComparison(
                    new Comparison(
                            subject, ">=", new Constant(text.substring(0, length), SqlType.TEXT)),
                    condition);
            addComparison(
                    new Comparison(subject, "<", new Constant(successor, SqlType.TEXT)), condition);
        }
    }

    private @Nullable Comparison comparison(Expression expression) {
        if (isColumn(expression)) return new Comparison(expression, "=", Constant.TRUE);
        if (expression instanceof LogicalExpression.Not not && isColumn(not.operand()))
            return new Comparison(not.operand(), "=", new Constant(false, SqlType.BOOL));
        Comparison found = Comparison.of(expression, tableSlots);
        return found != null
                        && (found.isEquality() || found.isRange())
                        && isColumn(found.subject())
                        && Columns.sortAlike(found.value().type(), column.type())
                ? found
                : null;
    }

    private boolean isMembership(ArrayComparison any) {
        return !any.all()
                && any.operator().name().equals("=")
                && isColumn(any.left())
                && Columns.sortAlike(any.array().type().element(), column.type())
                && !Expressions.slots(any.array()).intersects(tableSlots);
    }

    private boolean isColumn(Expression expression) {
        return column.matches(expression);
    }
}
