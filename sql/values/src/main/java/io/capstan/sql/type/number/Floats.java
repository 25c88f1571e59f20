package io.capstan.sql.type.number;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `real` and `double precision`. Unlike in Java, a result that overflows to infinity or underflows
/// to zero is an error.
public final class Floats {
    /// The decimal digits that always survive a round trip through the type.
    public static final int FLOAT_DIGITS = 6;

    public static final int DOUBLE_DIGITS = 15;

    static final Pattern DECIMAL =
            Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?");

    private Floats() {}

    public static float parseFloat(String text) {
        return parse(text, "real", Float::valueOf).floatValue();
    }

    public static double parseDouble(String text) {
        return parse(text, "double precision", Double::valueOf).doubleValue();
    }

    /// The shortest digits that identify the `Float` or `Double`.
    public static String format(Number value) {
        String shortest = value.toString();
        if (!Double.isFinite(value.doubleValue())) return shortest;
        if (value.doubleValue() == 0) return shortest.startsWith("-") ? "-0" : "0";
        // Java prints two digits even for the smallest numbers, which one identifies.
        double size = Math.abs(value.doubleValue());
        if (size <= (value instanceof Float ? 7 * Float.MIN_VALUE : 20 * Double.MIN_VALUE)) {
            String digit = format(value, 1);
            if (value instanceof Float
                    ? Float.valueOf(digit).equals(value)
                    : Double.valueOf(digit).equals(value)) return digit;
        }
        return layOut(
                withoutTie(new BigDecimal(shortest).stripTrailingZeros(), value),
                value instanceof Float ? FLOAT_DIGITS : DOUBLE_DIGITS);
    }

    /// Rounded to so many significant digits.
    public static String format(Number value, int digits) {
        if (!Double.isFinite(value.doubleValue()) || value.doubleValue() == 0) return format(value);
        return layOut(
                new BigDecimal(value.doubleValue(), new MathContext(digits, RoundingMode.HALF_EVEN))
                        .stripTrailingZeros(),
                digits);
    }

    private static String layOut(BigDecimal decimal, int maxIntegerDigits) {
        int exponent = decimal.precision() - decimal.scale() - 1;
        if (exponent >= -4 && exponent < maxIntegerDigits) return decimal.toPlainString();
        return decimal.scaleByPowerOfTen(-exponent).toPlainString()
                + (exponent < 0 ? "e" : "e+")
                + Integers.padded(exponent, 2);
    }

    /// Java may print a decimal that lies exactly between two floating-point numbers. PostgreSQL
    /// adds digits then, so that a reader need not know how ties are broken.
    private static BigDecimal withoutTie(BigDecimal shortest, Number value) {
        double ulp =
                value instanceof Float single ? Math.ulp(single) : Math.ulp(value.doubleValue());
        if (ulp < 2) return shortest;
        var exact = new BigDecimal(value.doubleValue());
        BigDecimal decimal = shortest;
        for (int digits = shortest.precision();
                decimal.subtract(exact).abs().compareTo(new BigDecimal(ulp / 2)) >= 0;
                digits++) decimal = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        return decimal.stripTrailingZeros();
    }

    public static float toFloat(Number value) {
        return (float) check(value.floatValue(), isInfinite(value), Numerics.signum(value) == 0);
    }

    public static double toDouble(Number value) {
        return check(value.doubleValue(), isInfinite(value), Numerics.signum(value) == 0);
    }

    public static double check(double result, boolean mayBeInfinite, boolean mayBeZero) {
        if (Double.isInfinite(result) && !mayBeInfinite)
            throw outOfRange("value out of range: overflow");
        if (result == 0 && !mayBeZero) throw outOfRange("value out of range: underflow");
        return result;
    }

    public static double add(double a, double b) {
        return check(a + b, Double.isInfinite(a) || Double.isInfinite(b), true);
    }

    public static double multiply(double a, double b) {
        return check(a * b, Double.isInfinite(a) || Double.isInfinite(b), a == 0 || b == 0);
    }

    public static double divide(double a, double b) {
        if (b == 0 && !Double.isNaN(a)) throw Integers.divisionByZero();
        return check(a / b, Double.isInfinite(a), a == 0 || Double.isInfinite(b));
    }

    static double parseNotFinite(String text, String typeName) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "nan" -> Double.NaN;
            case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
            case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
            default -> throw Integers.invalidSyntax(typeName, text);
        };
    }

    private static Number parse(String text, String typeName, Function<String, Number> parser) {
        Matcher decimal = DECIMAL.matcher(text.strip());
        if (!decimal.matches()) return parseNotFinite(text, typeName);
        Number value = parser.apply(decimal.group());
        if (isInfinite(value)
                || (value.doubleValue() == 0
                        && decimal.group(1).chars().anyMatch(digit -> digit > '0')))
            throw outOfRange("\"" + text + "\" is out of range for type " + typeName);
        return value;
    }

    private static boolean isInfinite(Number value) {
        return !(value instanceof BigDecimal) && Double.isInfinite(value.doubleValue());
    }

    private static SqlException outOfRange(String message) {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, message);
    }
}
