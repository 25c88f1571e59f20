package io.capstan.sql.type.time;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads intervals in the forms `1 year 2.5 days 03:04:05 ago`, `1-2 3 4:05`, `P1Y2M3DT4H` and
/// `P0001-02-03T04:00:00`.
public final class IntervalParser {
    private static final int MAX_LENGTH = 256;
    private static final String NUMBER = "(?:\\d++\\.?\\d*+|\\.\\d++)";
    private static final Pattern ISO_PART =
            Pattern.compile("(-?" + NUMBER + "(?:[eE][+-]?\\d{1,3})?)([YMWDHS])");
    private static final Pattern POSITIONAL_DATE = positional(4, "-");
    private static final Pattern POSITIONAL_TIME = positional(2, ":");
    private static final Pattern TIME =
            Pattern.compile("([+-]?)(\\d++):(\\d*+(?:\\.\\d*+)?)(?::(\\d*+(?:\\.\\d*+)?))?");
    private static final Pattern AMOUNT =
            Pattern.compile("([+-]?)(?:(\\d++)-(\\d*+)|(" + NUMBER + "))");

    private final String text;
    private final IntervalFields fields;
    private final Set<CalendarUnit> seen = new TreeSet<>();
    private long years;
    private long months;
    private long days;
    private long micros;

    private IntervalParser(String text, IntervalFields fields) {
        this.text = text;
        this.fields = fields;
    }

    /// The style matters only for a leading minus, which the SQL standard applies to all parts.
    public static Interval parse(
            String text, IntervalFields fields, Supplier<IntervalStyle> style) {
        var parser = new IntervalParser(text, fields);
        if (text.length() > MAX_LENGTH) throw parser.invalid();
        try {
            return text.startsWith("P") ? parser.iso() : parser.traditional(style);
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

    /// Reads from right to left, so that a unit is known before its number.
    private Interval traditional(Supplier<IntervalStyle> style) {
        List<DateTimeToken> tokens = DateTimeToken.split(text);
        boolean allNegative =
                tokens.size() > 1
                        && tokens.getFirst().text().startsWith("-")
                        && tokens.stream()
                                .skip(1)
                                .noneMatch(token -> token.kind() == DateTimeToken.Kind.SIGNED)
                        && tokens.stream()
                                .skip(1)
                                .anyMatch(token -> token.kind() != DateTimeToken.Kind.WORD)
                        && style.get() == IntervalStyle.SQL_STANDARD;
        CalendarUnit unit = fields.smallestUnit;
        boolean ago = false;
        for (DateTimeToken token : tokens.reversed()) {
            ago |= token.text().equals("ago");
            if (token.kind() == DateTimeToken.Kind.WORD)
                unit = token.text().equals("ago") ? null : unit(token.text());
            else
                unit =
                        addPart(
                                (allNegative && !token.text().startsWith("-") ? "-" : "")
                                        + token.text(),
                                unit);
        }
        if (!ago) return result();
        years = Math.negateExact((int) years);
        months = Math.negateExact((int) months);
        days = Math.negateExact((int) days);
        micros = Math.negateExact(micros);
        return result();
    }

    /// Returns the unit of a bare number before the part.
    private CalendarUnit addPart(String part, @Nullable CalendarUnit unit) {
        Matcher time = TIME.matcher(part);
        if (time.matches()) {
            addTime(
                    time.group(1),
                    time.group(2),
                    "0" + time.group(3),
                    time.group(4) == null ? null : "0" + time.group(4));
            return CalendarUnit.DAY;
        }
        Matcher amount = AMOUNT.matcher(part);
        if (!amount.matches()) throw invalid();
        if (amount.group(2) != null) {
            BigInteger count =
                    new BigInteger(amount.group(2))
                            .multiply(BigInteger.valueOf(12))
                            .add(new BigInteger(below(12, "0" + amount.group(3))));
            add(amount.group(1) + count, CalendarUnit.MONTH);
            return CalendarUnit.MONTH;
        }
        if (unit == null) throw invalid();
        if (unit == CalendarUnit.SECOND
                && new BigDecimal(part).remainder(BigDecimal.ONE).signum() != 0) claimFractions();
        add(part, unit);
        return unit == CalendarUnit.HOUR ? CalendarUnit.DAY : unit;
    }

    private void claimFractions() {
        if (!seen.add(CalendarUnit.MILLISECOND) || !seen.add(CalendarUnit.MICROSECOND))
            throw invalid();
    }

    private void addTime(String sign, String first, String second, @Nullable String third) {
        if (third == null && (second.contains(".") || fields == IntervalFields.MINUTE_TO_SECOND)) {
            addTime(sign, "0", first, second);
            return;
        }
        if (second.contains(".")) throw invalid();
        claimFractions();
        add(sign + first, CalendarUnit.HOUR);
        add(sign + below(60, second), CalendarUnit.MINUTE);
        add(third == null ? "0" : sign + below(61, third), CalendarUnit.SECOND);
    }

    /// A fraction of a year is rounded to months; other fractions pass down to the smaller parts.
    private void add(String number, CalendarUnit unit) {
        if (!seen.add(unit) && !text.startsWith("P")) throw invalid();
        var amount = new BigDecimal(number);
        if (unit.length().months() >= 12) {
            BigDecimal whole = amount.setScale(0, RoundingMode.DOWN);
            years =
                    Math.addExact(
                            (int) years, times(whole, unit.length().months() / 12).intValueExact());
            amount = amount.subtract(whole);
        }
        BigDecimal newMonths = times(amount, unit.length().months());
        if (unit != CalendarUnit.MONTH) newMonths = newMonths.setScale(0, RoundingMode.HALF_EVEN);
        BigDecimal newDays =
                times(amount, unit.length().days())
                        .add(times(newMonths.remainder(BigDecimal.ONE), Interval.MONTH_DAYS));
        BigDecimal newMicros =
                times(amount, unit.length().micros())
                        .add(times(newDays.remainder(BigDecimal.ONE), DateTimes.DAY_MICROS));
        months = Math.addExact((int) months, newMonths.toBigInteger().intValueExact());
        days = Math.addExact((int) days, newDays.toBigInteger().intValueExact());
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
        return Interval.of(years * 12 + months, days, micros);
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
