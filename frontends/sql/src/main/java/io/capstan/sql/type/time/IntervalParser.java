package io.capstan.sql.type.time;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads intervals in the forms `1 year 2.5 days 03:04:05 ago`, `1-2 3 4:05`, `P1Y2M3DT4H` and
/// `P0001-02-03T04:00:00`.
public final class IntervalParser {
    private static final int MAX_LENGTH = 256;
    private static final String NUMBER = "(?:\\d++\\.?\\d*+|\\.\\d++)";
    private static final Pattern ISO_PART = Pattern.compile("(-?" + NUMBER + ")([YMWDHS])");
    private static final Pattern POSITIONAL_DATE = positional(4, "-");
    private static final Pattern POSITIONAL_TIME = positional(2, ":");
    private static final Pattern PART =
            Pattern.compile(
                    "[\\s,@]*+(?<sign>[+-]?)\\s*+(?:"
                            + "(?<first>\\d++):(?<second>"
                            + NUMBER
                            + ")(?::(?<third>"
                            + NUMBER
                            + "))?"
                            + "|(?<years>\\d++)-(?<months>\\d++)(?!-)"
                            + "|(?<amount>"
                            + NUMBER
                            + ")\\s*+(?<unit>[a-z]*+))");
    private static final Pattern TIME_FOLLOWS = Pattern.compile("[+-]?\\d++(?::|[.\\d]*+\\s*+h)");

    private static final Pattern AGO = Pattern.compile("(?<=\\s)ago(?![a-z])");

    private final String text;
    private final IntervalFields fields;
    private final Set<CalendarUnit> seen = new TreeSet<>();
    private long months;
    private long days;
    private long micros;

    private IntervalParser(String text, IntervalFields fields) {
        this.text = text;
        this.fields = fields;
    }

    public static Interval parse(String text, IntervalFields fields) {
        var parser = new IntervalParser(text, fields);
        if (text.length() > MAX_LENGTH) throw parser.invalid();
        try {
            return text.startsWith("P") ? parser.iso() : parser.traditional();
        } catch (ArithmeticException _) {
            throw parser.overflow();
        }
    }

    /// Three numbers of fixed width, or up to three with separators.
    private static Pattern positional(int firstWidth, String separator) {
        String number = "(-?" + NUMBER + ")";
        return Pattern.compile(
                "(\\d{"
                        + firstWidth
                        + "})(\\d\\d)(\\d\\d)|"
                        + number
                        + "(?:"
                        + separator
                        + number
                        + "(?:"
                        + separator
                        + number
                        + ")?)?");
    }

    private Interval iso() {
        if (text.equals("PT")) return new Interval(0, 0, 0);
        int time = text.indexOf('T');
        isoParts(text.substring(1, time < 0 ? text.length() : time), false);
        if (time >= 0) isoParts(text.substring(time + 1), true);
        return result();
    }

    private void isoParts(String parts, boolean ofTime) {
        Matcher positional = (ofTime ? POSITIONAL_TIME : POSITIONAL_DATE).matcher(parts);
        if (positional.matches()) {
            List<CalendarUnit> units =
                    ofTime
                            ? List.of(CalendarUnit.HOUR, CalendarUnit.MINUTE, CalendarUnit.SECOND)
                            : List.of(CalendarUnit.YEAR, CalendarUnit.MONTH, CalendarUnit.DAY);
            for (int group = 1; group <= positional.groupCount(); group++) {
                if (positional.group(group) != null)
                    add(positional.group(group), units.get((group - 1) % 3));
            }
            return;
        }
        forEach(
                ISO_PART,
                parts,
                part -> {
                    CalendarUnit unit =
                            !ofTime && part.group(2).equals("M")
                                    ? CalendarUnit.MONTH
                                    : unit(part.group(2));
                    if (unit.isShorterThanDay() != ofTime) throw invalid();
                    add(part.group(1), unit);
                });
    }

    private Interval traditional() {
        String words = text.strip().toLowerCase(Locale.ROOT);
        String parts = AGO.matcher(words).replaceFirst("").strip();
        boolean ago = !parts.equals(words);
        forEach(PART, parts, part -> addPart(part, parts.substring(part.end())));
        return ago ? result().negate() : result();
    }

    private void addPart(Matcher part, String rest) {
        String sign = part.group("sign");
        if (part.group("first") != null) {
            addTime(sign, part.group("first"), part.group("second"), part.group("third"));
        } else if (part.group("years") != null) {
            add(sign + part.group("years"), CalendarUnit.YEAR);
            add(sign + below(12, part.group("months")), CalendarUnit.MONTH);
        } else {
            add(
                    sign + part.group("amount"),
                    part.group("unit").isEmpty() ? impliedUnit(rest) : unit(part.group("unit")));
        }
    }

    private CalendarUnit impliedUnit(String rest) {
        if (rest.isEmpty()) return fields.smallestUnit;
        if (fields.smallestUnit == CalendarUnit.HOUR || TIME_FOLLOWS.matcher(rest).lookingAt())
            return CalendarUnit.DAY;
        throw invalid();
    }

    private void addTime(String sign, String first, String second, @Nullable String third) {
        if (third == null && (second.contains(".") || fields == IntervalFields.MINUTE_TO_SECOND)) {
            addTime(sign, "0", first, second);
            return;
        }
        add(sign + first, CalendarUnit.HOUR);
        add(sign + below(60, second), CalendarUnit.MINUTE);
        add(third == null ? "0" : sign + below(61, third), CalendarUnit.SECOND);
    }

    /// A fraction of a year is rounded to months; other fractions pass down to the smaller parts.
    private void add(String number, CalendarUnit unit) {
        if (!seen.add(unit)) throw invalid();
        var amount = new BigDecimal(number);
        BigDecimal newMonths = times(amount, unit.length().months());
        if (unit != CalendarUnit.MONTH) newMonths = newMonths.setScale(0, RoundingMode.HALF_EVEN);
        BigDecimal newDays =
                times(amount, unit.length().days())
                        .add(times(newMonths.remainder(BigDecimal.ONE), Interval.MONTH_DAYS));
        BigDecimal newMicros =
                times(amount, unit.length().micros())
                        .add(times(newDays.remainder(BigDecimal.ONE), DateTimes.DAY_MICROS));
        months += newMonths.toBigInteger().intValueExact();
        days += newDays.toBigInteger().intValueExact();
        micros =
                Math.addExact(
                        micros, newMicros.setScale(0, RoundingMode.HALF_EVEN).longValueExact());
    }

    private static BigDecimal times(BigDecimal amount, long factor) {
        return amount.multiply(BigDecimal.valueOf(factor));
    }

    private void forEach(Pattern pattern, String parts, Consumer<Matcher> action) {
        Matcher part = pattern.matcher(parts);
        for (int at = 0; at < parts.length(); at = part.end()) {
            if (!part.region(at, parts.length()).lookingAt()) throw invalid();
            action.accept(part);
        }
    }

    private Interval result() {
        if (seen.isEmpty()) throw invalid();
        return Interval.of(months, days, micros);
    }

    private CalendarUnit unit(String name) {
        return CalendarUnit.find(name)
                .filter(unit -> unit != CalendarUnit.QUARTER)
                .orElseThrow(this::invalid);
    }

    private String below(int limit, String number) {
        if (Double.parseDouble(number) >= limit) throw overflow();
        return number;
    }

    private SqlException invalid() {
        return new SqlException(
                SqlState.INVALID_DATETIME_FORMAT,
                "invalid input syntax for type interval: \"" + text + "\"");
    }

    private SqlException overflow() {
        return new SqlException(
                SqlState.INTERVAL_FIELD_OVERFLOW,
                "interval field value out of range: \"" + text + "\"");
    }
}
