package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads and prints numbers as Redis does.
public final class Numbers {
    private static final int MAX_DECIMAL_BYTES = 5 << 10;
    private static final int SUM_DIGITS = 17;

    /// The decimal exponents of the x87's long double, in which Redis adds.
    private static final int MAX_SUM_EXPONENT = 4932;

    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d{1,9}+)?+");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("[+-]?+0[xX]\\p{XDigit}++\\.?+\\p{XDigit}*+([pP][+-]?+\\d{1,9}+)?+");
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

    private Numbers() {}

    /// Accepts only what [#print(long)] gives: no `+`, blank or leading zero.
    public static OptionalLong integer(Bytes text) {
        int length = text.length();
        int first = length > 1 && text.at(0) == '-' ? 1 : 0;
        if (length == 0 || length - first > 19 || (text.at(first) == '0' && length > 1))
            return OptionalLong.empty();
        long negated = 0;
        for (int i = first; i < length; i++) {
            int digit = text.at(i) - '0';
            if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10)
                return OptionalLong.empty();
            negated = negated * 10 - digit;
        }
        if (first == 1) return OptionalLong.of(negated);
        return negated == Long.MIN_VALUE ? OptionalLong.empty() : OptionalLong.of(-negated);
    }

    /// NaN if the text is no number, or one that is too large or too small for a double.
    public static double decimal(Bytes bytes) {
        OptionalLong whole = integer(bytes);
        if (whole.isPresent()) return (double) whole.getAsLong();
        if (bytes.length() > MAX_DECIMAL_BYTES) return Double.NaN;
        String text = Texts.of(bytes);
        if (INFINITY.matcher(text).matches())
            return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        if (HEXADECIMAL.matcher(text).matches())
            return finite(Double.parseDouble(text + (text.matches(".*[pP].*") ? "" : "p0")));
        if (!DECIMAL.matcher(text).matches()) return Double.NaN;
        double value = Double.parseDouble(text);
        return value == 0 && new BigDecimal(text).signum() != 0 ? Double.NaN : finite(value);
    }

    /// [#decimal] for a range of scores, which also takes an empty text as 0, and rounds a number
    /// that is too large or too small.
    public static double bound(Bytes bytes) {
        double value = bytes.isEmpty() ? 0 : decimal(bytes);
        if (!Double.isNaN(value) || bytes.length() > MAX_DECIMAL_BYTES) return value;
        String text = Texts.of(bytes);
        return DECIMAL.matcher(text).matches() ? Double.parseDouble(text) : value;
    }

    private static double finite(double value) {
        return Double.isInfinite(value) ? Double.NaN : value;
    }

    /// An operand of `INCRBYFLOAT`; null if the text is no finite number.
    public static @Nullable BigDecimal exact(Bytes bytes) {
        String text = bytes.length() > MAX_DECIMAL_BYTES ? "" : Texts.of(bytes);
        if (!DECIMAL.matcher(text).matches())
            return Double.isFinite(decimal(bytes)) ? new BigDecimal(decimal(bytes)) : null;
        BigDecimal value = new BigDecimal(text);
        if (value.signum() == 0) return BigDecimal.ZERO;
        return Math.abs(value.precision() - (long) value.scale()) > MAX_SUM_EXPONENT ? null : value;
    }

    /// The result of `INCRBYFLOAT`, with at most 17 digits after the point.
    public static Bytes printSum(BigDecimal one, BigDecimal other) {
        BigDecimal sum = one.add(other, MathContext.DECIMAL128);
        if (sum.scale() > SUM_DIGITS) sum = sum.setScale(SUM_DIGITS, RoundingMode.HALF_EVEN);
        return Texts.bytes(sum.stripTrailingZeros().toPlainString());
    }

    public static Bytes print(long value) {
        return Texts.bytes(Long.toString(value));
    }

    /// The shortest digits that give the value again: `1.5`, `1e+30`, `inf`.
    public static String print(double value) {
        if (Double.isNaN(value)) return "nan";
        if (Double.isInfinite(value)) return value > 0 ? "inf" : "-inf";
        if (value == 0) return 1 / value < 0 ? "-0" : "0";
        if (value == Math.rint(value) && Math.abs(value) <= 0x1p62)
            return Long.toString((long) value);
        BigDecimal shortest = BigDecimal.valueOf(value).stripTrailingZeros();
        int scale = shortest.scale();
        int exponent = shortest.precision() - scale - 1;
        if (scale <= 0 ? scale >= -7 : scale < 7 || Math.abs(exponent) < 4)
            return shortest.toPlainString();
        return shortest.movePointLeft(exponent).stripTrailingZeros().toPlainString()
                + (exponent < 0 ? "e-" : "e+")
                + Math.abs(exponent);
    }
}
