package io.capstan.sql.function.jsonpath;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.template.TypedDateTime;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.jsonpath.PathNode;
import io.capstan.sql.type.jsonpath.PathStep;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The arithmetic of paths, and their methods that convert one item.
final class PathMethods {
    /// What `.datetime()` tries without a template.
    private static final List<String> ISO_TEMPLATES =
            Stream.concat(
                            Stream.of("yyyy-mm-dd"),
                            Stream.of("", "yyyy-mm-dd ", "yyyy-mm-dd\"T\"")
                                    .flatMap(date ->
                                            Stream.of(
                                                            ".USTZH:TZM",
                                                            ".USTZH",
                                                            "TZH:TZM",
                                                            "TZH",
                                                            ".US",
                                                            "")
                                                    .map(end -> date + "HH24:MI:SS" + end)))
                    .toList();

    private PathMethods() {}

    static Json number(long value) {
        return new Json.Numeric(BigDecimal.valueOf(value));
    }

    static Json calculate(PathNode.Operator operator, List<Object> left, List<Object> right) {
        BigDecimal a = operand("left", operator, left);
        BigDecimal b = operand("right", operator, right);
        return new Json.Numeric(
                (BigDecimal)
                        PathFailure.catching(() ->
                                switch (operator) {
                                    case ADD -> Numerics.add(a, b);
                                    case SUBTRACT -> Numerics.subtract(a, b);
                                    case MULTIPLY -> Numerics.multiply(a, b);
                                    case DIVIDE -> Numerics.divide(a, b);
                                    default -> Numerics.remainder(a, b);
                                }));
    }

    static int index(List<Object> items) {
        if (items.size() != 1 || !(items.getFirst() instanceof Json.Numeric(BigDecimal number)))
            throw new PathFailure(
                    SqlState.INVALID_JSON_SUBSCRIPT,
                    "jsonpath array subscript is not a single numeric value");
        if (number.toBigInteger().bitLength() >= Integer.SIZE)
            throw new PathFailure(
                    SqlState.INVALID_JSON_SUBSCRIPT,
                    "jsonpath array subscript is out of integer range");
        return number.intValue();
    }

    static BigDecimal numberFor(PathStep.Method method, Object item) {
        if (item instanceof Json.Numeric(BigDecimal number)) return number;
        throw notNumeric(
                "jsonpath item method "
                        + method.call()
                        + " can only be applied to a numeric value");
    }

    static Object asDouble(Object item) {
        if (item instanceof Json.Numeric(BigDecimal number)) {
            finite(
                    number.toString(),
                    "numeric argument of jsonpath item method .double() is out of range for type double precision");
            return item;
        }
        if (!(item instanceof Json.Text(String text)))
            throw notNumeric(
                    "jsonpath item method .double() can only be applied to a string or numeric value");
        return new Json.Numeric(
                (BigDecimal)
                        Numerics.of(
                                finite(
                                        text,
                                        "string argument of jsonpath item method .double() is not a valid representation of a double precision number")));
    }

    static TypedDateTime dateTime(Object item, @Nullable String template) {
        if (!(item instanceof Json.Text(String text)))
            throw new PathFailure(
                    SqlState.INVALID_ARGUMENT_FOR_JSON_DATETIME,
                    "jsonpath item method .datetime() can only be applied to a string");
        if (template != null) {
            TypedDateTime.checkTemplate(template);
            return PathFailure.catching(() -> TypedDateTime.read(text, template));
        }
        for (String iso : ISO_TEMPLATES) {
            try {
                return TypedDateTime.read(text, iso);
            } catch (SqlException _) {
                // The next template may fit.
            }
        }
        throw new PathFailure(
                SqlState.INVALID_ARGUMENT_FOR_JSON_DATETIME,
                "datetime format is not recognized: \"" + text + "\"");
    }

    private static double finite(String text, String otherwise) {
        try {
            double value = Floats.parseDouble(text);
            if (!Double.isFinite(value)) throw notNumeric(otherwise);
            return value;
        } catch (SqlException _) {
            throw notNumeric(otherwise);
        }
    }

    private static BigDecimal operand(String side, PathNode.Operator operator, List<Object> items) {
        if (items.size() == 1 && items.getFirst() instanceof Json.Numeric(BigDecimal number))
            return number;
        throw new PathFailure(
                SqlState.SINGLETON_JSON_ITEM_REQUIRED,
                side
                        + " operand of jsonpath operator "
                        + operator.symbol
                        + " is not a single numeric value");
    }

    private static PathFailure notNumeric(String message) {
        return new PathFailure(SqlState.NON_NUMERIC_JSON_ITEM, message);
    }
}
