package io.capstan.lua.value;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Writes numbers as C's `printf` does: it rounds the exact binary value, half to even.
///
/// A NaN is always `nan`. C shows its sign, but that differs between processors.
public final class NumberText {
    private static final int LUA_DIGITS = 14;
    private static final int CONVERSION_STEPS = 60;

    private NumberText() {}

    /// Lua's own format, `%.14g`.
    public static String of(double number, Budget budget) {
        budget.allocateString(24);
        if (number != 0 && Math.abs(number) < 1e14 && number == Math.rint(number)) {
            budget.steps(4);
            return Long.toString((long) number);
        }
        return (isNegative(number) ? "-" : "") + magnitude(number, 'g', LUA_DIGITS, false, budget);
    }

    public static boolean isNegative(double number) {
        return Double.doubleToLongBits(number) < 0;
    }

    /// The number without its sign, for the conversion `e`, `f` or `g`. `alternate` is flag `#`.
    public static String magnitude(
            double number, char conversion, int precision, boolean alternate, Budget budget) {
        if (Double.isNaN(number)) return "nan";
        if (Double.isInfinite(number)) return "inf";
        int binaryExponent = number == 0 ? 0 : Math.abs(Math.getExponent(number));
        budget.steps(CONVERSION_STEPS + precision + 2L * binaryExponent);
        var exact = new BigDecimal(Math.abs(number));
        return switch (conversion) {
            case 'f' -> fixed(exact, precision, alternate);
            case 'e' -> scientific(round(exact, precision + 1), precision, alternate);
            default -> general(exact, Math.max(precision, 1), alternate);
        };
    }

    private static String general(BigDecimal exact, int digits, boolean alternate) {
        BigDecimal rounded = round(exact, digits);
        if (!alternate) rounded = rounded.stripTrailingZeros();
        int exponent = exponent(rounded);
        int shown = alternate ? digits : rounded.precision();
        return exponent < -4 || exponent >= digits
                ? scientific(rounded, shown - 1, alternate)
                : fixed(rounded, Math.max(0, shown - 1 - exponent), alternate);
    }

    private static String fixed(BigDecimal value, int decimals, boolean alternate) {
        String text = value.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
        return alternate && decimals == 0 ? text + "." : text;
    }

    private static String scientific(BigDecimal rounded, int decimals, boolean alternate) {
        int exponent = exponent(rounded);
        return fixed(rounded.scaleByPowerOfTen(-exponent), decimals, alternate)
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }

    private static BigDecimal round(BigDecimal exact, int digits) {
        return exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
    }

    private static int exponent(BigDecimal value) {
        return value.signum() == 0 ? 0 : value.precision() - value.scale() - 1;
    }
}
