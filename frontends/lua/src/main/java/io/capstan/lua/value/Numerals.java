package io.capstan.lua.value;

import org.jspecify.annotations.Nullable;

/// Reads numbers as C's `strtod` does: decimal or hexadecimal, `inf` and `nan`, between spaces.
public final class Numerals {
    private static final int STEPS_PER_BYTE = 2;

    private Numerals() {}

    /// Returns null unless the whole text is one number.
    public static @Nullable Double parse(String text, Budget budget) {
        budget.steps(4 + (long) STEPS_PER_BYTE * text.length());
        String numeral = strip(text);
        if (numeral.isEmpty() || end(numeral, 0) != numeral.length()) return null;
        int first = afterSign(numeral, 0);
        return switch (numeral.charAt(first)) {
            case 'i', 'I' ->
                    numeral.charAt(0) == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
            case 'n', 'N' -> Double.NaN;
            default -> {
                // Java demands the exponent of a hexadecimal numeral.
                boolean lacksExponent =
                        has(numeral, first, "0x")
                                && numeral.indexOf('p') < 0
                                && numeral.indexOf('P') < 0;
                yield Double.parseDouble(lacksExponent ? numeral + "p0" : numeral);
            }
        };
    }

    /// Reads a whole number in a base from 2 to 36 as C's `strtoul` does.
    public static @Nullable Double parse(String text, int base, Budget budget) {
        budget.steps(text.length());
        String numeral = strip(text);
        int at = afterSign(numeral, 0);
        if (base == 16 && has(numeral, at, "0x")) at += 2;
        if (at == numeral.length() || afterDigits(numeral, at, base) < numeral.length())
            return null;
        long value = 0;
        for (; at < numeral.length(); at++) {
            int digit = digit(numeral.charAt(at), base);
            if (Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, base)) > 0) {
                return 0x1p64;
            }
            value = value * base + digit;
        }
        return unsigned(numeral.charAt(0) == '-' ? -value : value);
    }

    /// The nearest number to 64 bits without a sign.
    public static double unsigned(long bits) {
        return bits >= 0 ? (double) bits : 2.0 * (double) ((bits >>> 1) | (bits & 1));
    }

    /// Where the longest numeral that begins at `from` ends; `from` if there is none.
    public static int end(String text, int from) {
        int at = afterSign(text, from);
        if (has(text, at, "infinity")) return at + 8;
        if (has(text, at, "inf") || has(text, at, "nan")) return at + 3;
        if (has(text, at, "0x")) {
            int end = afterMantissa(text, at + 2, 16);
            if (end > at + 2) return afterExponent(text, end, "p");
        }
        int end = afterMantissa(text, at, 10);
        return end == at ? from : afterExponent(text, end, "e");
    }

    /// The value of an ASCII digit, or -1.
    public static int digit(int c, int base) {
        return c >= 0 && c < 128 ? Character.digit(c, base) : -1;
    }

    public static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    private static int afterMantissa(String text, int from, int base) {
        int point = afterDigits(text, from, base);
        if (!has(text, point, ".")) return point;
        int end = afterDigits(text, point + 1, base);
        return end == from + 1 ? from : end;
    }

    private static int afterExponent(String text, int from, String letter) {
        if (!has(text, from, letter)) return from;
        int digits = afterSign(text, from + 1);
        int end = afterDigits(text, digits, 10);
        return end == digits ? from : end;
    }

    private static int afterDigits(String text, int from, int base) {
        int at = from;
        while (at < text.length() && digit(text.charAt(at), base) >= 0) at++;
        return at;
    }

    private static int afterSign(String text, int at) {
        return text.startsWith("-", at) || text.startsWith("+", at) ? at + 1 : at;
    }

    private static boolean has(String text, int at, String word) {
        return text.regionMatches(true, at, word, 0, word.length());
    }

    private static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isSpace(text.charAt(from))) from++;
        while (from < to && isSpace(text.charAt(to - 1))) to--;
        return text.substring(from, to);
    }
}
