package io.capstan.sql.type.number;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// Integers of all widths are `long`s. These methods keep them within the range of their type.
public final class Integers {
    public static final long MAX_OID = 0xffff_ffffL;

    private Integers() {}

    public static long parse(String text, long min, long max, String typeName) {
        String number = text.strip();
        int start = number.startsWith("-") || number.startsWith("+") ? 1 : 0;
        int end = start;
        while (end < number.length() && number.charAt(end) >= '0' && number.charAt(end) <= '9')
            end++;
        if (end == start) throw invalidSyntax(typeName, text);
        try {
            long value = Long.parseLong(number, 0, end, 10);
            if (value < min || value > max) throw inputOutOfRange(typeName, text);
            if (end < number.length()) throw invalidSyntax(typeName, text);
            return value;
        } catch (NumberFormatException _) {
            throw inputOutOfRange(typeName, text);
        }
    }

    public static long parseOid(String text) {
        return parse(text, Integer.MIN_VALUE, MAX_OID, "oid") & MAX_OID;
    }

    /// The number with zeros in front, up to `width` digits.
    public static String padded(long value, int width) {
        String digits = Long.toUnsignedString(value < 0 ? -value : value);
        return (value < 0 ? "-" : "") + "0".repeat(Math.max(0, width - digits.length())) + digits;
    }

    public static long checkInt2(long value) {
        if (value != (short) value) throw outOfRange("smallint");
        return value;
    }

    public static long checkInt4(long value) {
        if (value != (int) value) throw outOfRange("integer");
        return value;
    }

    public static long checkOid(long value) {
        if (value < 0 || value > MAX_OID) throw outOfRange("OID");
        return value;
    }

    public static SqlException outOfRange(String typeName) {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, typeName + " out of range");
    }

    public static SqlException divisionByZero() {
        return new SqlException(SqlState.DIVISION_BY_ZERO, "division by zero");
    }

    static SqlException invalidSyntax(String typeName, String text) {
        return new SqlException(
                SqlState.INVALID_TEXT_REPRESENTATION,
                "invalid input syntax for type " + typeName + ": \"" + text + "\"");
    }

    private static SqlException inputOutOfRange(String typeName, String text) {
        return new SqlException(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                "value \"" + text + "\" is out of range for type " + typeName);
    }
}
