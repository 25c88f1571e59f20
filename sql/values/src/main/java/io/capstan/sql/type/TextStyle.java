package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.time.DateStyle;
import io.capstan.sql.type.time.IntervalStyle;

/// The settings that say how values look as text.
///
/// @param extraFloatDigits above 0, floats have the fewest digits that identify them
/// @param currency what `L` prints in a template
public record TextStyle(
        DateStyle dates,
        IntervalStyle intervals,
        boolean escapesBytes,
        int extraFloatDigits,
        char currency) {
    public static final TextStyle DEFAULT =
            new TextStyle(DateStyle.DEFAULT, IntervalStyle.POSTGRES, false, 1, ' ');

    String format(Number value) {
        if (extraFloatDigits > 0) return Floats.format(value);
        return Floats.format(
                value,
                Math.max(
                        1,
                        extraFloatDigits
                                + (value instanceof Float
                                        ? Floats.FLOAT_DIGITS
                                        : Floats.DOUBLE_DIGITS)));
    }

    String format(Bytes value) {
        if (!escapesBytes) return "\\x" + value.hex();
        var out = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            int next = value.at(i) & 0xff;
            if (next == '\\') out.append("\\\\");
            else if (next >= ' ' && next <= '~') out.append((char) next);
            else out.append('\\').append(next >> 6).append((next >> 3) & 7).append(next & 7);
        }
        return out.toString();
    }
}
