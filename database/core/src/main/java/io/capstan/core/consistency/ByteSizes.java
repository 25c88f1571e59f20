package io.capstan.core.consistency;

import io.capstan.core.Internal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Byte sizes as people write them: a whole number and a unit, `B` `KiB` `MiB` `GiB` `TiB`, as in
/// `64MiB`. Decimal units (`MB`) are refused, since many people use them to mean the binary ones.
///
/// Law: a printed size is read back unchanged.
@Internal
public final class ByteSizes {
    private static final Pattern FORM = Pattern.compile("(\\d{1,18})\\s*(B|KiB|MiB|GiB|TiB)");

    private record Unit(String name, long bytes) {}

    private static final List<Unit> DESCENDING =
            List.of(
                    new Unit("TiB", 1L << 40),
                    new Unit("GiB", 1L << 30),
                    new Unit("MiB", 1L << 20),
                    new Unit("KiB", 1L << 10),
                    new Unit("B", 1));

    private ByteSizes() {}

    public static ParseResult<Long> parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches())
            return new ParseResult.Invalid<>(
                    "'"
                            + text
                            + "' is not a size; write a number and B, KiB, MiB, GiB or TiB, as in"
                            + " 64MiB");
        long number = Long.parseLong(form.group(1));
        for (Unit unit : DESCENDING)
            if (unit.name().equals(form.group(2)) && number <= Long.MAX_VALUE / unit.bytes())
                return new ParseResult.Value<>(number * unit.bytes());
        return new ParseResult.Invalid<>("'" + text + "' is too large");
    }

    /// Prints in the largest unit that gives a whole number.
    public static String print(long bytes) {
        for (Unit unit : DESCENDING)
            if (bytes >= unit.bytes() && bytes % unit.bytes() == 0)
                return bytes / unit.bytes() + unit.name();
        return bytes + "B";
    }
}
