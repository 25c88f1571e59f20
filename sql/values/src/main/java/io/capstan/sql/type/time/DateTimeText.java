package io.capstan.sql.type.time;

import static io.capstan.sql.type.number.Integers.padded;
import static io.capstan.sql.type.time.DateTimes.HOUR_MICROS;
import static io.capstan.sql.type.time.DateTimes.MINUTE_MICROS;
import static io.capstan.sql.type.time.DateTimes.SECOND_MICROS;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints dates and times in `DateStyle` ISO and intervals in `IntervalStyle` postgres or iso_8601.
public final class DateTimeText {
    private DateTimeText() {}

    public static String date(long date) {
        return dateWith(date, "");
    }

    /// The hours, minutes and seconds, without a sign.
    public static String time(long micros) {
        String whole =
                padded(Math.abs(micros / HOUR_MICROS), 2)
                        + ":"
                        + padded(Math.abs(micros / MINUTE_MICROS % 60), 2)
                        + ":"
                        + padded(Math.abs(micros / SECOND_MICROS % 60), 2);
        BigDecimal fraction = BigDecimal.valueOf(Math.abs(micros % SECOND_MICROS), 6);
        return whole + fraction.stripTrailingZeros().toPlainString().substring(1);
    }

    /// An instant as it is seen in the zone, or a local timestamp if there is no zone.
    public static String timestamp(long timestamp, @Nullable ZoneId zone) {
        return timestamp(timestamp, zone, false);
    }

    /// Like [#timestamp], in the strict form of ISO 8601 that JSON uses.
    public static String isoTimestamp(long timestamp, @Nullable ZoneId zone) {
        return timestamp(timestamp, zone, true);
    }

    public static String offset(int seconds, boolean alwaysMinutes) {
        int size = Math.abs(seconds);
        String text = (seconds < 0 ? "-" : "+") + padded(size / 3600, 2);
        if (alwaysMinutes || size % 3600 != 0) text += ":" + padded(size / 60 % 60, 2);
        return size % 60 == 0 ? text : text + ":" + padded(size % 60, 2);
    }

    public static String interval(Interval interval) {
        var parts = new ArrayList<String>();
        addCount(parts, interval.months() / 12, "year");
        addCount(parts, interval.months() % 12, "mon");
        addCount(parts, interval.days(), "day");
        if (interval.micros() != 0 || parts.isEmpty())
            addPart(parts, (interval.micros() < 0 ? "-" : "") + time(interval.micros()));
        return String.join(" ", parts);
    }

    public static String isoInterval(Interval interval) {
        long micros = interval.micros();
        String date =
                isoPart(interval.months() / 12, 0, 'Y')
                        + isoPart(interval.months() % 12, 0, 'M')
                        + isoPart(interval.days(), 0, 'D');
        if (micros == 0) return date.isEmpty() ? "PT0S" : "P" + date;
        return "P"
                + date
                + "T"
                + isoPart(micros / HOUR_MICROS, 0, 'H')
                + isoPart(micros / MINUTE_MICROS % 60, 0, 'M')
                + isoPart(micros % MINUTE_MICROS, 6, 'S');
    }

    private static String isoPart(long digits, int scale, char unit) {
        return digits == 0
                ? ""
                : BigDecimal.valueOf(digits, scale).stripTrailingZeros().toPlainString() + unit;
    }

    private static void addCount(List<String> parts, int count, String unit) {
        if (count != 0) addPart(parts, count + " " + unit + (count == 1 ? "" : "s"));
    }

    private static void addPart(List<String> parts, String part) {
        boolean signChanges =
                !parts.isEmpty() && parts.getLast().startsWith("-") && !part.startsWith("-");
        parts.add(signChanges ? "+" + part : part);
    }

    private static String timestamp(long timestamp, @Nullable ZoneId zone, boolean strict) {
        if (!DateTimes.isFinite(timestamp)) return date(timestamp);
        int offset = zone == null ? 0 : DateTimes.offsetSeconds(timestamp, zone);
        long local = timestamp + offset * SECOND_MICROS;
        return dateWith(
                DateTimes.dateOf(local),
                (strict ? "T" : " ")
                        + time(DateTimes.timeOf(local))
                        + (zone == null ? "" : offset(offset, strict)));
    }

    private static String dateWith(long date, String time) {
        if (!DateTimes.isFinite(date)) return date > 0 ? "infinity" : "-infinity";
        LocalDate day = DateTimes.calendarDate(date);
        int year = day.getYear();
        return padded(year > 0 ? year : 1 - year, 4)
                + "-"
                + padded(day.getMonthValue(), 2)
                + "-"
                + padded(day.getDayOfMonth(), 2)
                + time
                + (year > 0 ? "" : " BC");
    }
}
