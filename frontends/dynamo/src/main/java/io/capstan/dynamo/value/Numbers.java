package io.capstan.dynamo.value;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// DynamoDB's numbers: decimals of at most 38 digits from 1E-130 to below 1E+126, never rounded.
///
/// Every number that leaves this class has no trailing zeros, so equal numbers are `equals`.
public final class Numbers {
    private static final int MAX_DIGITS = 38;
    private static final int MAX_EXPONENT = 125;
    private static final int MIN_EXPONENT = -130;
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "[+-]?+(?=\\.?[0-9])([0-9]*+)(?:\\.([0-9]*+))?+(?:[eE]([+-]?+[0-9]++))?+");

    private Numbers() {}

    /// Takes time in proportion to the text's length, unlike `new BigDecimal(text)`.
    public static BigDecimal parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) throw notNumeric(text);
        String fraction = Objects.requireNonNullElse(parts.group(2), "");
        String digits = parts.group(1) + fraction;
        long exponent = exponent(parts.group(3), text) - fraction.length();
        int from = 0;
        int until = digits.length();
        while (from < until && digits.charAt(from) == '0') from++;
        if (from == until) return BigDecimal.ZERO;
        for (; digits.charAt(until - 1) == '0'; until--) exponent++;
        check(until - from, exponent + until - from - 1);
        BigDecimal number =
                until - from <= 18
                        ? BigDecimal.valueOf(
                                Long.parseLong(digits, from, until, 10), (int) -exponent)
                        : new BigDecimal(
                                new BigInteger(digits.substring(from, until)), (int) -exponent);
        return text.charAt(0) == '-' ? number.negate() : number;
    }

    private static long exponent(@Nullable String digits, String text) {
        try {
            return digits == null ? 0 : Integer.parseInt(digits);
        } catch (NumberFormatException tooLong) {
            throw notNumeric(text);
        }
    }

    private static ApiException notNumeric(String text) {
        return ApiException.validation(
                "The parameter cannot be converted to a numeric value"
                        + (text.isEmpty() ? "" : ": " + text));
    }

    /// The result of a computation, if it can be stored exactly.
    public static BigDecimal checked(BigDecimal exact) {
        BigDecimal number = exact.stripTrailingZeros();
        check(number.precision(), exponentOf(number));
        return number;
    }

    private static void check(int digits, long exponent) {
        if (exponent > MAX_EXPONENT)
            throw ApiException.validation(
                    "Number overflow. Attempting to store a number with magnitude larger than supported range");
        if (exponent < MIN_EXPONENT)
            throw ApiException.validation(
                    "Number underflow. Attempting to store a number with magnitude smaller than supported range");
        if (digits > MAX_DIGITS)
            throw ApiException.validation(
                    "Attempting to store more than 38 significant digits in a Number");
    }

    /// The power of ten of the first digit.
    private static int exponentOf(BigDecimal number) {
        return number.precision() - number.scale() - 1;
    }

    /// The size that DynamoDB counts: a byte for the exponent, one per pair of digits counted from
    /// the decimal point, and one for a minus sign.
    static int size(BigDecimal number) {
        if (number.signum() == 0) return 1;
        int pairs = Math.floorDiv(exponentOf(number), 2) - Math.floorDiv(-number.scale(), 2) + 1;
        return 1 + pairs + (number.signum() < 0 && pairs < 20 ? 1 : 0);
    }

    /// Bytes that sort as the numbers do: sign, exponent, digits and an end mark, inverted for
    /// negative numbers.
    static Bytes ordered(BigDecimal number) {
        WireWriter out = new WireWriter(MAX_DIGITS + 3).u8(2 + number.signum());
        if (number.signum() == 0) return out.take();
        int inversion = number.signum() < 0 ? 0xff : 0;
        out.u8((exponentOf(number) - MIN_EXPONENT) ^ inversion);
        String digits = number.unscaledValue().abs().toString();
        for (int i = 0; i < digits.length(); i++) out.u8(digits.charAt(i) ^ inversion);
        return out.u8(inversion).take();
    }
}
