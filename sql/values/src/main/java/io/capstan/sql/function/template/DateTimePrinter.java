package io.capstan.sql.function.template;

import static io.capstan.sql.type.time.DateTimes.HOUR_MICROS;
import static io.capstan.sql.type.time.DateTimes.MINUTE_MICROS;
import static io.capstan.sql.type.time.DateTimes.SECOND_MICROS;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.number.Integers;
import io.capstan.sql.type.time.CalendarNames;
import io.capstan.sql.type.time.DateTimeText;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.ZoneAbbreviations;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.IsoFields;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints a timestamp or an interval by a template such as `FMMonth DD, YYYY`.
final class DateTimePrinter {
    private static final int NAME_WIDTH = "September".length();
    private static final List<String> ROMAN_MONTHS =
            List.of("I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII");

    /// Intervals have no date.
    private final @Nullable LocalDate date;

    private final int year;
    private final int month;
    private final int day;
    private final long micros;
    private final int offsetSeconds;
    private final Supplier<String> zoneName;

    DateTimePrinter(long timestamp, @Nullable ZoneId zone) {
        long local = zone == null ? timestamp : DateTimes.toLocal(timestamp, zone);
        date = DateTimes.calendarDate(DateTimes.dateOf(local));
        year = yearOfEra(date.getYear());
        month = date.getMonthValue();
        day = date.getDayOfMonth();
        micros = DateTimes.timeOf(local);
        offsetSeconds = (int) ((local - timestamp) / SECOND_MICROS);
        zoneName = () -> zone == null ? "" : ZoneAbbreviations.at(timestamp, zone);
    }

    DateTimePrinter(Interval interval) {
        date = null;
        year = interval.months() / 12;
        month = interval.months() % 12;
        day = interval.days();
        micros = interval.micros();
        offsetSeconds = 0;
        zoneName =
                () -> {
                    throw notForIntervals();
                };
    }

    @Nullable String print(String template) {
        if (template.isEmpty()) return null;
        return TemplatePart.ofDateTime(template).stream()
                .map(this::print)
                .collect(Collectors.joining());
    }

    private String print(TemplatePart part) {
        long hour = micros / HOUR_MICROS;
        return switch (part.field()) {
            case "" -> part.text();
            case "FX" -> "";
            case "HH24" -> number(part, hour, 2);
            case "HH", "HH12" -> number(part, hour % 12 == 0 ? 12 : hour % 12, 2);
            case "MI" -> number(part, micros / MINUTE_MICROS % 60, 2);
            case "SS" -> number(part, micros / SECOND_MICROS % 60, 2);
            case "SSSS", "SSSSS" -> number(part, micros / SECOND_MICROS, 1);
            case "MS" -> fraction(3);
            case "US" -> fraction(6);
            case "FF1", "FF2", "FF3", "FF4", "FF5", "FF6" -> fraction(part.field().charAt(2) - '0');
            case "AM", "PM" -> part.inCase(hour % 24 < 12 ? "AM" : "PM");
            case "A.M.", "P.M." -> part.inCase(hour % 24 < 12 ? "A.M." : "P.M.");
            case "TZ" -> part.inCase(zoneName.get());
            case "YYYY", "YYY", "YY", "Y" -> year(part, year);
            case "Y,YYY" ->
                    year / 1000 + "," + Integers.padded(year % 1000, 3) + ordinal(part, year);
            case "MM" -> number(part, month, 2);
            case "DD" -> number(part, day, day < 0 ? 1 : 2);
            default -> printCalendarField(part);
        };
    }

    private String printCalendarField(TemplatePart part) {
        if (date == null) return printIntervalField(part);
        int weekday = date.getDayOfWeek().getValue();
        int isoWeek = date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
        return switch (part.field()) {
            case "AD", "BC" -> part.inCase(date.getYear() > 0 ? "AD" : "BC");
            case "A.D.", "B.C." -> part.inCase(date.getYear() > 0 ? "A.D." : "B.C.");
            case "MONTH" -> word(part, CalendarNames.MONTHS.get(month - 1), NAME_WIDTH);
            case "MON" -> part.inCase(CalendarNames.MONTHS.get(month - 1).substring(0, 3));
            case "RM" -> word(part, ROMAN_MONTHS.get(month - 1), 4);
            case "DAY" -> word(part, CalendarNames.WEEKDAYS.get(weekday - 1), NAME_WIDTH);
            case "DY" -> part.inCase(CalendarNames.WEEKDAYS.get(weekday - 1).substring(0, 3));
            case "D" -> number(part, weekday % 7 + 1L, 1);
            case "DDD" -> number(part, date.getDayOfYear(), 3);
            case "W" -> number(part, Math.ceilDiv(day, 7), 1);
            case "WW" -> number(part, Math.ceilDiv(date.getDayOfYear(), 7), 2);
            case "Q" -> number(part, Math.ceilDiv(month, 3), 1);
            case "CC" -> number(part, Math.ceilDiv(year, 100) * (date.getYear() > 0 ? 1L : -1L), 2);
            case "J" -> number(part, DateTimes.date(date) - DateTimes.FIRST_DATE, 1);
            case "ID" -> number(part, weekday, 1);
            case "IDDD" -> number(part, (isoWeek - 1) * 7L + weekday, 3);
            case "IW" -> number(part, isoWeek, 2);
            case "IYYY", "IYY", "IY", "I" ->
                    year(part, yearOfEra(date.get(IsoFields.WEEK_BASED_YEAR)));
            case "OF" -> DateTimeText.offset(offsetSeconds / 60 * 60, false);
            case "TZH" -> DateTimeText.offset(offsetSeconds, true).substring(0, 3);
            case "TZM" -> DateTimeText.offset(offsetSeconds, true).substring(4, 6);
            default -> throw part.unsupported();
        };
    }

    private String printIntervalField(TemplatePart part) {
        long days = (year * 12L + month) * Interval.MONTH_DAYS + day;
        return switch (part.field()) {
            case "RM" ->
                    year == 0 && month == 0
                            ? ""
                            : word(
                                    part,
                                    ROMAN_MONTHS.get(
                                            month == 0
                                                    ? (year > 0 ? 11 : 0)
                                                    : month > 0 ? month - 1 : 12 + month),
                                    4);
            case "DDD" -> number(part, days, 3);
            case "WW" -> number(part, (days - 1) / 7 + 1, 2);
            case "W" -> number(part, (day - 1L) / 7 + 1, 1);
            case "Q" -> month == 0 ? "" : number(part, (month - 1L) / 3 + 1, 1);
            case "CC" -> number(part, year / 100, 2);
            default -> throw notForIntervals();
        };
    }

    private String fraction(int digits) {
        long fraction = micros % SECOND_MICROS / Math.powExact(10, 6 - digits);
        return Integers.padded(fraction, fraction < 0 ? digits - 1 : digits);
    }

    private static String year(TemplatePart part, int year) {
        int digits = part.field().length();
        return number(part, digits == 4 ? year : year % Math.powExact(10, digits), digits);
    }

    private static String number(TemplatePart part, long value, int width) {
        return Integers.padded(value, part.unpadded() ? 1 : width) + ordinal(part, value);
    }

    private static String ordinal(TemplatePart part, long value) {
        if (part.ordinal().isEmpty()) return "";
        int last = (int) Math.abs(value % 10);
        String suffix =
                List.of("th", "st", "nd", "rd")
                        .get(last > 3 || Math.abs(value / 10 % 10) == 1 ? 0 : last);
        return part.ordinal().equals("TH") ? Texts.upper(suffix) : suffix;
    }

    private static String word(TemplatePart part, String word, int width) {
        return part.inCase(word) + " ".repeat(part.unpadded() ? 0 : width - word.length());
    }

    private static int yearOfEra(int year) {
        return year > 0 ? year : 1 - year;
    }

    private static SqlException notForIntervals() {
        return new SqlException(
                SqlState.INVALID_DATETIME_FORMAT,
                "invalid format specification for an interval value");
    }
}
