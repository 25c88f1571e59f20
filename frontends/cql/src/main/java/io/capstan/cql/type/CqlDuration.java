package io.capstan.cql.type;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.ErrorKind;
import java.math.BigInteger;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A value of the type `duration`. Its three parts never have different signs.
public record CqlDuration(long months, long days, long nanos) {
    private static final Pattern WITH_UNITS =
            Pattern.compile("(\\d+)(y|mo|w|d|h|ms|us|µs|ns|s|m)", Pattern.CASE_INSENSITIVE);
    private static final Pattern ISO =
            Pattern.compile(
                    "P(?:(\\d+)Y)?(?:(\\d+)M)?(?:(\\d+)W)?(?:(\\d+)D)?(?:T(?:(\\d+)H)?(?:(\\d+)M)?(?:(\\d+)S)?)?");
    private static final Pattern ISO_AS_DATE =
            Pattern.compile("P(\\d{4})-(\\d\\d)-()(\\d\\d)T(\\d\\d):(\\d\\d):(\\d\\d)");

    /// From the largest to the smallest. `part` is the position of the record's component.
    private enum Unit {
        Y(0, 12),
        MO(0, 1),
        W(1, 7),
        D(1, 1),
        H(2, 3_600_000_000_000L),
        M(2, 60_000_000_000L),
        S(2, 1_000_000_000),
        MS(2, 1_000_000),
        US(2, 1000),
        NS(2, 1);

        final int part;
        final long size;

        Unit(int part, long size) {
            this.part = part;
            this.size = size;
        }
    }

    public static CqlDuration read(Bytes value) {
        var in = new BodyReader(value, ErrorKind.INVALID, "duration");
        return new CqlDuration(in.vint(), in.vint(), in.vint());
    }

    public static CqlDuration parse(String text) {
        boolean negative = text.startsWith("-");
        String source = negative ? text.substring(1) : text;
        long[] parts = new long[3];
        if (source.startsWith("P")) parseIso(source, parts);
        else parseUnits(source, parts);
        int sign = negative ? -1 : 1;
        return new CqlDuration(sign * parts[0], sign * parts[1], sign * parts[2]);
    }

    private static void parseIso(String source, long[] parts) {
        Matcher match = (source.contains("-") ? ISO_AS_DATE : ISO).matcher(source);
        check(
                match.matches() && (!source.contains("W") || source.matches("P\\d+W")),
                "Unable to convert '{}' to a duration",
                source);
        int group = 1;
        for (Unit unit : EnumSet.range(Unit.Y, Unit.S)) {
            String count = match.group(group++);
            if (count != null && !count.isEmpty()) add(parts, count, unit);
        }
    }

    private static void parseUnits(String source, long[] parts) {
        Matcher match = WITH_UNITS.matcher(source);
        Unit previous = null;
        for (int at = 0; at < source.length() || at == 0; at = match.end()) {
            check(
                    match.region(at, source.length()).lookingAt(),
                    "Unable to convert '{}' to a duration",
                    source);
            Unit unit = Unit.valueOf(match.group(2).replace('µ', 'u').toUpperCase(Locale.ROOT));
            check(
                    unit != previous,
                    "Invalid duration. The {} are specified multiple times",
                    unitName(unit));
            if (previous != null)
                check(
                        unit.compareTo(previous) > 0,
                        "Invalid duration. The {} should be after {}",
                        unitName(previous),
                        unitName(unit));
            add(parts, match.group(1), unit);
            previous = unit;
        }
    }

    private static String unitName(Unit unit) {
        return switch (unit) {
            case Y -> "years";
            case MO -> "months";
            case W -> "weeks";
            case D -> "days";
            case H -> "hours";
            case M -> "minutes";
            case S -> "seconds";
            case MS -> "milliseconds";
            case US -> "microseconds";
            case NS -> "nanoseconds";
        };
    }

    private static void add(long[] parts, String count, Unit unit) {
        long limit = unit.part == 2 ? Long.MAX_VALUE : Integer.MAX_VALUE;
        boolean fits =
                count.length() < 40
                        && new BigInteger(count)
                                        .compareTo(
                                                BigInteger.valueOf(
                                                        (limit - parts[unit.part]) / unit.size))
                                <= 0;
        check(
                fits,
                "Invalid duration. The total number of {} must be less or equal to {}",
                List.of("months", "days", "nanoseconds").get(unit.part),
                limit);
        parts[unit.part] += Long.parseLong(count) * unit.size;
    }

    @Nullable String problem() {
        if (months != (int) months)
            return "The duration months must be a 32 bits integer but was: " + months;
        if (days != (int) days)
            return "The duration days must be a 32 bits integer but was: " + days;
        if ((months >= 0 && days >= 0 && nanos >= 0) || (months <= 0 && days <= 0 && nanos <= 0))
            return null;
        return "The duration months, days and nanoseconds must be all of the same sign ("
                + months
                + ", "
                + days
                + ", "
                + nanos
                + ")";
    }

    public Bytes toBytes() {
        return new BodyWriter().vint(months).vint(days).vint(nanos).toBytes();
    }

    @Override
    public String toString() {
        var text = new StringBuilder(months < 0 || days < 0 || nanos < 0 ? "-" : "");
        long[] left = {Math.abs(months), Math.abs(days), Math.abs(nanos)};
        for (Unit unit : Unit.values()) {
            if (unit == Unit.W || left[unit.part] < unit.size) continue;
            text.append(left[unit.part] / unit.size).append(unit.name().toLowerCase(Locale.ROOT));
            left[unit.part] %= unit.size;
        }
        return text.toString();
    }
}
