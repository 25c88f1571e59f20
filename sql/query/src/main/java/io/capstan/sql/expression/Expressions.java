package io.capstan.sql.expression;

import static java.util.stream.Collectors.joining;

import io.capstan.core.Bytes;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Questions about whole expression trees.
public final class Expressions {
    private Expressions() {}

    /// Whether two expressions are the same calculation, as GROUP BY and ORDER BY require.
    public static boolean same(Expression a, Expression b) {
        return a.getClass() == b.getClass()
                && a.type().equals(b.type())
                && Objects.equals(a.attributes(), b.attributes())
                && same(a.operands(), b.operands());
    }

    public static boolean same(List<Expression> a, List<Expression> b) {
        if (a.size() != b.size()) {
            return false;
        }
        for (int i = 0; i < a.size(); i++) {
            if (!same(a.get(i), b.get(i))) {
                return false;
            }
        }
        return true;
    }

    public static boolean contains(List<Expression> expressions, Expression wanted) {
        return expressions.stream().anyMatch(expression -> same(expression, wanted));
    }

    /// Visits an expression and then everything in it.
    public static void forEach(Expression expression, Consumer<Expression> visitor) {
        visitor.accept(expression);
        for (Expression operand : expression.operands()) {
            forEach(operand, visitor);
        }
    }

    public static boolean anyMatch(Expression expression, Predicate<Expression> test) {
        for (Expression operand : expression.operands()) {
            if (anyMatch(operand, test)) {
                return true;
            }
        }
        return test.test(expression);
    }

    /// The references to columns, from left to right.
    public static List<SlotValue> references(List<Expression> expressions) {
        List<SlotValue> found = new ArrayList<>();
        for (Expression expression : expressions) {
            forEach(
                    expression,
                    node -> {
                        if (node instanceof SlotValue reference) {
                            found.add(reference);
                        }
                    });
        }
        return found;
    }

    public static BitSet slots(Expression expression) {
        var slots = new BitSet();
        expression.addSlotsTo(slots);
        return slots;
    }

    public static boolean isVolatile(Expression expression) {
        return anyMatch(expression, node -> node.volatility() == Volatility.VOLATILE);
    }

    /// Whether the value is certainly null if the parts that pass the test are.
    public static boolean isNullWith(Expression expression, Predicate<Expression> isNull) {
        boolean strict =
                expression instanceof Conversion
                        || expression instanceof LogicalExpression.Not
                        || (expression instanceof Call call && call.function().isStrict());
        return isNull.test(expression)
                || (strict
                        && expression.operands().stream()
                                .anyMatch(operand -> isNullWith(operand, isNull)));
    }

    /// Whether the value is the same throughout one execution.
    public static boolean isInvariant(Expression expression) {
        return slots(expression).isEmpty() && !isVolatile(expression);
    }

    public static @Nullable Object[] evaluate(List<Expression> expressions, Execution execution) {
        @Nullable Object[] values = new @Nullable Object[expressions.size()];
        long computedBytes = 0;
        long loadedBytes = 0;
        for (int i = 0; i < values.length; i++) {
            Expression expression = expressions.get(i);
            values[i] = evaluateWithoutLoading(expression, execution);
            if (values[i] instanceof LargeValue large) {
                // The statement is charged for the latest value anyway.
                execution.context().memory().chargePeak(loadedBytes);
                values[i] = LargeValue.load(large);
                loadedBytes += Values.sizeBytes(values[i]);
            }
            if (expression instanceof SlotValue || expression instanceof Parameter) continue;
            // A single value has a size limit of its own, so only the node can refuse an operator.
            if (values.length > 2
                    || values[i] instanceof String
                    || values[i] instanceof Bytes
                    || expression instanceof Call
                    || expression instanceof Conversion) {
                long bytes = Values.sizeBytes(values[i]);
                computedBytes += bytes;
                execution.adjustOperands(bytes);
            }
            if (values.length > 2) execution.memory().requireFree(computedBytes);
        }
        if (computedBytes > 0) execution.adjustOperands(-computedBytes);
        return values;
    }

    /// A column may give a [LargeValue].
    static @Nullable Object evaluateWithoutLoading(Expression expression, Execution execution) {
        return expression instanceof SlotValue column
                ? execution.get(column.slot())
                : expression.evaluate(execution);
    }

    /// An object that equals the key of another row if no value is distinct from the other's.
    public static List<@Nullable Object> hashKey(
            List<Expression> expressions, @Nullable Object[] values) {
        @Nullable Object[] key = new @Nullable Object[expressions.size()];
        for (int i = 0; i < key.length; i++) {
            key[i] = Values.hashKey(expressions.get(i).type(), values[i]);
        }
        return Arrays.asList(key);
    }

    public static String sql(List<Expression> expressions, String separator) {
        return expressions.stream().map(Expression::sql).collect(joining(separator));
    }

    /// For comparing expressions that were bound apart. Equal SQL alone may call different
    /// overloads.
    public static String comparableText(Expression expression) {
        var text = new StringBuilder(expression.sql());
        forEach(
                expression,
                node -> {
                    ResolvedCall function =
                            switch (node) {
                                case Call call -> call.function();
                                case ArrayComparison any -> any.operator();
                                default -> null;
                            };
                    if (function != null
                            && function.definition().body() instanceof UserRoutine.Body body)
                        text.append(' ').append(body.identity().oid());
                });
        return text.toString();
    }
}
