package io.capstan.sql.expression;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Proves that every row for which one condition is true also meets another, as `rank > 5` implies
/// `rank > 0`. It knows AND, OR, NOT, lists, comparisons with constants and IS NOT NULL. What it
/// cannot prove counts as not implied.
public final class Implication {
    /// After comparing this many pairs of parts, it gives up.
    private static final int MAX_STEPS = 100_000;

    private static final List<String> OPERATORS = List.of("<", "<=", "=", "<>", ">=", ">");
    private static final List<String> NEGATED = List.of(">=", ">", "<>", "=", "<", "<=");
    private static final List<String> SWAPPED = List.of(">", ">=", "=", "<>", "<=", "<");

    /// A condition with NOT moved inwards, and with lists written out.
    private sealed interface Test {}

    private record All(List<Test> tests) implements Test {}

    private record Any(List<Test> tests) implements Test {}

    private record Comparison(Expression subject, String operator, Object constant, SqlType type)
            implements Test {
        /// Whether it holds for a value below, at or above the constant, by the sign of `order`.
        boolean holds(int order) {
            return operator.contains(order < 0 ? "<" : order == 0 ? "=" : ">");
        }
    }

    private record Other(Expression condition, boolean expected) implements Test {}

    private int steps;

    private Implication() {}

    public static boolean holds(Expression given, Expression wanted) {
        List<Expression> known =
                given instanceof LogicalExpression.And ? given.operands() : List.of(given);
        List<Expression> needed =
                wanted instanceof LogicalExpression.And ? wanted.operands() : List.of(wanted);
        // Equal parts need no proof, which for two long lists would take too many steps.
        return needed.stream()
                .allMatch(part ->
                        known.stream().anyMatch(other -> isSame(other, part))
                                || new Implication().implies(test(given, true), test(part, true)));
    }

    private boolean implies(Test given, Test wanted) {
        if (++steps > MAX_STEPS) {
            return false;
        }
        if (wanted instanceof All(List<Test> parts)) {
            return parts.stream().allMatch(part -> implies(given, part));
        }
        if (given instanceof Any(List<Test> parts)) {
            return parts.stream().allMatch(part -> implies(part, wanted));
        }
        return (given instanceof All(List<Test> known)
                        && known.stream().anyMatch(part -> implies(part, wanted)))
                || (wanted instanceof Any(List<Test> choices)
                        && choices.stream().anyMatch(part -> implies(given, part)))
                || impliesDirectly(given, wanted);
    }

    private static boolean impliesDirectly(Test given, Test wanted) {
        if (given instanceof Comparison a && wanted instanceof Comparison b) {
            return isSame(a.subject, b.subject)
                    && (a.type.is(b.type) || (a.type.isInteger() && b.type.isInteger()))
                    && includes(b, a);
        }
        if (!(wanted instanceof Other(Expression condition, boolean expected))) {
            return false;
        }
        if (given instanceof Other other
                && other.expected == expected
                && (isSame(other.condition, condition) || isMirrored(other.condition, condition))) {
            return true;
        }
        return condition instanceof LogicalExpression.Is test
                && test.expected() == null
                && test.negated()
                && expected
                && !test.operand().type().is(SqlType.RECORD)
                && switch (given) {
                    case Comparison comparison -> isNullWith(comparison.subject, test.operand());
                    case Other other -> isNullWith(other.condition, test.operand());
                    case All _, Any _ -> false;
                };
    }

    /// Whether they are `a < b` and `b > a`, or the like.
    private static boolean isMirrored(Expression one, Expression other) {
        return one instanceof Call a
                && other instanceof Call b
                && IntStream.range(0, OPERATORS.size())
                        .anyMatch(i -> a.isInfix(OPERATORS.get(i)) && b.isInfix(SWAPPED.get(i)))
                && isSame(a.operands().getFirst(), b.operands().getLast())
                && isSame(a.operands().getLast(), b.operands().getFirst());
    }

    /// Two constants cut the values into five stretches. With the constants at 0 and 2 or -2, the
    /// numbers from -3 to 3 have one in each.
    private static boolean includes(Comparison outer, Comparison inner) {
        int distance =
                2 * Integer.signum(Values.compare(inner.type, outer.constant, inner.constant));
        return IntStream.rangeClosed(-3, 3)
                .allMatch(value -> !inner.holds(value) || outer.holds(value - distance));
    }

    /// Whether `whole` is NULL whenever `part` is.
    private static boolean isNullWith(Expression whole, Expression part) {
        boolean strict =
                whole instanceof Conversion
                        || (whole instanceof Call call && call.function().isStrict());
        return isSame(whole, part)
                || (strict
                        && whole.operands().stream()
                                .anyMatch(operand -> isNullWith(operand, part)));
    }

    /// The text is compared, because that is what an index stores.
    private static boolean isSame(Expression a, Expression b) {
        return Expressions.comparableText(a).equals(Expressions.comparableText(b));
    }

    private static Test test(Expression condition, boolean expected) {
        return switch (condition) {
            case LogicalExpression.Not not -> test(not.operand(), !expected);
            case LogicalExpression.And and ->
                    combine(expected, and.operands().stream().map(part -> test(part, expected)));
            case LogicalExpression.Or or ->
                    combine(!expected, or.operands().stream().map(part -> test(part, expected)));
            case LogicalExpression.Is is
                    when !expected && !is.operand().type().is(SqlType.RECORD) ->
                    new Other(
                            new LogicalExpression.Is(is.operand(), is.expected(), !is.negated()),
                            true);
            case Call call
                    when call.operands().size() == 2
                            && !call.function().hasOwnOrder()
                            && OPERATORS.contains(call.function().name()) ->
                    comparison(call, expected).orElse(new Other(call, expected));
            case ArrayComparison list
                    when OPERATORS.contains(list.operator().name())
                            && !list.operator().hasOwnOrder() ->
                    list(list, expected).orElse(new Other(list, expected));
            default -> new Other(condition, expected);
        };
    }

    private static Test combine(boolean all, Stream<Test> tests) {
        return all ? new All(tests.toList()) : new Any(tests.toList());
    }

    private static Optional<Test> comparison(Call call, boolean expected) {
        Expression left = call.operands().getFirst();
        Expression right = call.operands().getLast();
        String operator = operator(call.function().name(), expected);
        String swapped = SWAPPED.get(OPERATORS.indexOf(operator));
        return constant(right)
                .map(value -> comparison(left, operator, value, right.type()))
                .or(() ->
                        constant(left)
                                .map(value -> comparison(right, swapped, value, left.type())));
    }

    private static Test comparison(
            Expression subject, String operator, Object constant, SqlType type) {
        if (constant instanceof Boolean value && (operator.equals("=") || operator.equals("<>"))) {
            return test(subject, value == operator.equals("="));
        }
        return subject instanceof Conversion cast
                        && cast.cast().keepsValue()
                        && Collation.areAlike(cast.type(), cast.operand().type())
                ? new Comparison(cast.operand(), operator, constant, type)
                : new Comparison(subject, operator, constant, type);
    }

    private static Optional<Test> list(ArrayComparison list, boolean expected) {
        String operator = operator(list.operator().name(), expected);
        SqlType type = list.array().type().element();
        return constant(list.array())
                .map(array -> ((ArrayValue) array).elements())
                .filter(elements -> elements.stream().allMatch(Objects::nonNull))
                .map(elements ->
                        combine(
                                list.all() == expected,
                                elements.stream()
                                        .map(value ->
                                                comparison(
                                                        list.left(),
                                                        operator,
                                                        requireNonNull(value),
                                                        type))));
    }

    private static String operator(String name, boolean expected) {
        return expected ? name : NEGATED.get(OPERATORS.indexOf(name));
    }

    private static Optional<Object> constant(Expression expression) {
        return switch (expression) {
            case Constant constant -> Optional.ofNullable(constant.value());
            case DateTimeLiteral literal -> constant(literal.whenBound());
            case CachedExpression cached -> constant(cached.operand());
            case Conversion cast when cast.cast().isImmutable() ->
                    constant(cast.operand())
                            .map(value -> cast.cast().apply(value, TypeContext.UTC));
            case Composite.NewArray array
                    when array.operands().stream().noneMatch(element -> element.type().isArray()) ->
                    Optional.of(
                            ArrayValue.of(
                                    array.operands().stream()
                                            .<@Nullable Object>map(
                                                    element -> constant(element).orElse(null))
                                            .toList()));
            default -> Optional.empty();
        };
    }
}
