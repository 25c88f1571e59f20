package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// The type `"char"`, which is one byte. A value is its text: nothing for 0, an ASCII character, or
/// an octal escape such as `\303`.
final class SingleBytes {
    private static final Pattern OCTAL = Pattern.compile("\\\\[0-7]{3}");

    private SingleBytes() {}

    /// Any text but an escape gives its first byte.
    static String parse(String text) {
        return of(toByte(text));
    }

    static String of(byte value) {
        if (value < 0) return "\\" + Integer.toOctalString(value & 0xff);
        return value == 0 ? "" : Character.toString(value);
    }

    static byte toByte(String text) {
        if (OCTAL.matcher(text).matches()) return (byte) Integer.parseInt(text.substring(1), 8);
        return text.isEmpty() ? 0 : Texts.slice(text, 0, 1).getBytes(StandardCharsets.UTF_8)[0];
    }

    static String ofInteger(long value) {
        if (value != (byte) value)
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "\"char\" out of range");
        return of((byte) value);
    }
}
