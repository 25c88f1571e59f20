package io.capstan.sql.type.number;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Arithmetic on `numeric` values, with PostgreSQL's limits and scales of results. A value is a
/// `BigDecimal` without a negative scale, or a `Double` for NaN and the infinities.
public final class Numerics {
    public static final int MAX_INTEGER_DIGITS = 131_072;
    public static final int MAX_SCALE = 16_383;

    /// An inexact result has about this many significant digits, or the scale of an operand.
    private static final int INEXACT_DIGITS = 16;

    private static final int MAX_INEXACT_SCALE = 1000;

    /// PostgreSQL calculates in base 10,000, which shows in the scales of its results.
    private static final int GROUP_DIGITS = 4;

    private Numerics() {}

    public static Number parse(String text) {
        String number = text.strip();
        if (!Floats.DECIMAL.matcher(number).matches())
            return Floats.parseNotFinite(text, "numeric");
        return parseDecimal(number);
    }

    /// Reads a number whose syntax is known to be right.
    public static BigDecimal parseDecimal(String number) {
        // Parsing takes quadratic time, so the length is checked first.
        if (number.length() > MAX_INTEGER_DIGITS + MAX_SCALE + "-.".length()) throw overflow();
        try {
            return check(new BigDecimal(number));
        } catch (NumberFormatException _) {
            throw overflow();
        }
    }

    public static String format(Number value) {
        return value instanceof BigDecimal finite ? finite.toPlainString() : value.toString();
    }

    /// Converts a number of any type.
    public static Number of(Number value) {
        if (value instanceof BigDecimal) return value;
        if (value instanceof Long integer) return BigDecimal.valueOf(integer);
        if (!Double.isFinite(value.doubleValue())) return value.doubleValue();
        int digits = value instanceof Float ? Floats.FLOAT_DIGITS : Floats.DOUBLE_DIGITS;
        return check(
                new BigDecimal(value.doubleValue(), new MathContext(digits, RoundingMode.HALF_EVEN))
                        .stripTrailingZeros());
    }

    public static BigDecimal check(BigDecimal value) {
        if (value.scale() > MAX_SCALE
                || (value.signum() != 0 && integerDigits(value) > MAX_INTEGER_DIGITS))
            throw overflow();
        return value.scale() < 0 ? value.setScale(0, RoundingMode.UNNECESSARY) : value;
    }

    /// Rounds for a column of type `numeric(precision, scale)`.
    public static Number fit(Number value, int precision, int scale) {
        Number rounded = round(value, scale, RoundingMode.HALF_UP);
        if (isNaN(rounded) || signum(rounded) == 0) return rounded;
        if (rounded instanceof BigDecimal finite && integerDigits(finite) <= precision - scale)
            return rounded;
        throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "numeric field overflow")
                .withDetail(
                        "A field with precision "
                                + precision
                                + ", scale "
                                + scale
                                + " must round to an absolute value less than "
                                + (precision == scale ? "1" : "10^" + (precision - scale))
                                + ".");
    }

    public static Number round(Number value, int scale, RoundingMode mode) {
        return value instanceof BigDecimal finite
                ? check(
                        finite.setScale(
                                Math.clamp(scale, -MAX_INTEGER_DIGITS - 1, MAX_SCALE), mode))
                : value;
    }

    public static boolean isNaN(Number value) {
        return value instanceof Double special && special.isNaN();
    }

    /// -1, 0 or 1; NaN counts as positive, as it does in comparisons.
    public static int signum(Number value) {
        return Double.compare(standIn(value) + 0.0, 0);
    }

    public static int compare(Number a, Number b) {
        if (a instanceof BigDecimal x && b instanceof BigDecimal y) return x.compareTo(y);
        return Double.compare(standIn(a), standIn(b));
    }

    public static Number negate(Number value) {
        return value instanceof BigDecimal finite ? finite.negate() : -value.doubleValue();
    }

    public static Number add(Number a, Number b) {
        if (a instanceof BigDecimal x && b instanceof BigDecimal y) return check(x.add(y));
        return standIn(a) + standIn(b);
    }

    public static Number subtract(Number a, Number b) {
        if (a instanceof BigDecimal x && b instanceof BigDecimal y) return check(x.subtract(y));
        return add(a, negate(b));
    }

    public static Number multiply(Number a, Number b) {
        if (a instanceof BigDecimal x && b instanceof BigDecimal y)
            return round(x.multiply(y), x.scale() + y.scale(), RoundingMode.HALF_UP);
        return standIn(a) * standIn(b);
    }

    public static Number divide(Number a, Number b) {
        checkDivisor(a, b);
        if (a instanceof BigDecimal x && b instanceof BigDecimal y)
            return check(x.divide(y, quotientScale(x, y), RoundingMode.HALF_UP));
        return of(standIn(a) / standIn(b));
    }

    public static Number divideToInteger(Number a, Number b) {
        checkDivisor(a, b);
        if (a instanceof BigDecimal x && b instanceof BigDecimal y)
            return check(x.divide(y, 0, RoundingMode.DOWN));
        return divide(a, b);
    }

    public static Number remainder(Number a, Number b) {
        checkDivisor(a, b);
        if (!(a instanceof BigDecimal x) || isNaN(b)) return Double.NaN;
        return b instanceof BigDecimal y
                ? x.subtract(x.divide(y, 0, RoundingMode.DOWN).multiply(y))
                : x;
    }

    /// The scale for an inexact result whose first digit has about this decimal exponent.
    static int inexactScale(int exponent, int operandScale) {
        return Math.min(Math.max(INEXACT_DIGITS - exponent, operandScale), MAX_INEXACT_SCALE);
    }

    /// The decimal exponent of the first digit, rounded down to a whole group.
    static int groupExponent(BigDecimal value) {
        return value.signum() == 0
                ? 0
                : (int) Math.floorDiv(integerDigits(value) - 1, GROUP_DIGITS) * GROUP_DIGITS;
    }

    static long integerDigits(BigDecimal value) {
        return (long) value.precision() - value.scale();
    }

    public static SqlException overflow() {
        return new SqlException(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value overflows numeric format");
    }

    private static int quotientScale(BigDecimal a, BigDecimal b) {
        int exponent =
                groupExponent(a)
                        - groupExponent(b)
                        - (firstGroup(a) <= firstGroup(b) ? GROUP_DIGITS : 0);
        return inexactScale(exponent, Math.max(a.scale(), b.scale()));
    }

    private static int firstGroup(BigDecimal value) {
        return value.abs().scaleByPowerOfTen(-groupExponent(value)).intValue();
    }

    private static void checkDivisor(Number a, Number b) {
        if (signum(b) == 0 && !isNaN(a)) throw Integers.divisionByZero();
    }

    /// Beside NaN or an infinity, only the sign of a finite number matters.
    private static double standIn(Number value) {
        return value instanceof BigDecimal finite ? finite.signum() : value.doubleValue();
    }
}
