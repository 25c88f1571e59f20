package io.capstan.sql.type.time;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Integers;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.function.UnaryOperator;

/// Calendar arithmetic. A date counts days and a timestamp microseconds since 2000-01-01; a time
/// counts microseconds since midnight. A timestamp is either *local* (`timestamp`) or an *instant*
/// in UTC (`timestamptz`). The extreme `long`s are the infinite dates and timestamps.
public final class DateTimes {
    public static final long INFINITY = Long.MAX_VALUE;
    public static final long MINUS_INFINITY = Long.MIN_VALUE;

    public static final long SECOND_MICROS = 1_000_000;
    public static final long MINUTE_MICROS = 60 * SECOND_MICROS;
    public static final long HOUR_MICROS = 60 * MINUTE_MICROS;
    public static final long DAY_MICROS = 24 * HOUR_MICROS;

    /// 1970-01-01.
    public static final long UNIX_EPOCH_DATE = -10_957;

    /// Julian day 0, in 4714 BC.
    public static final long FIRST_DATE = -2_451_545;

    private static final long LAST_DATE = date(LocalDate.of(5_874_897, 12, 31));
    public static final long LAST_TIMESTAMP_DATE = date(LocalDate.of(294_276, 12, 31));

    private DateTimes() {}

    public static long fromUnixMicros(long micros) {
        return micros + UNIX_EPOCH_DATE * DAY_MICROS;
    }

    public static boolean isFinite(long value) {
        return value != INFINITY && value != MINUS_INFINITY;
    }

    public static long date(LocalDate date) {
        return date.toEpochDay() + UNIX_EPOCH_DATE;
    }

    /// The year 0 is 1 BC.
    public static long date(int year, int month, int day) {
        try {
            return checkDate(date(LocalDate.of(year, month, day)));
        } catch (DateTimeException _) {
            throw new SqlException(
                    SqlState.DATETIME_FIELD_OVERFLOW,
                    "date field value out of range: "
                            + year
                            + "-"
                            + Integers.padded(month, 2)
                            + "-"
                            + Integers.padded(day, 2));
        }
    }

    public static LocalDate calendarDate(long date) {
        return LocalDate.ofEpochDay(date - UNIX_EPOCH_DATE);
    }

    public static long dateOf(long timestamp) {
        return isFinite(timestamp) ? Math.floorDiv(timestamp, DAY_MICROS) : timestamp;
    }

    public static long timeOf(long timestamp) {
        return Math.floorMod(timestamp, DAY_MICROS);
    }

    public static long startOfDay(long date) {
        if (!isFinite(date)) return date;
        if (date < FIRST_DATE || date > LAST_TIMESTAMP_DATE) throw outOfRange("timestamp");
        return date * DAY_MICROS;
    }

    public static long timestamp(long date, long time) {
        return plusMicros(startOfDay(date), time);
    }

    public static long plusMicros(long timestamp, long micros) {
        if (!isFinite(timestamp)) return timestamp;
        long sum = timestamp + micros;
        if ((sum < timestamp) != (micros < 0)) throw outOfRange("timestamp");
        return checkTimestamp(sum);
    }

    /// Adds the months and days on the zone's calendar, and the rest as elapsed time.
    public static long plus(long instant, Interval interval, ZoneId zone) {
        if (!isFinite(instant)) return instant;
        long result = instant;
        if (interval.months() != 0)
            result = moveDate(result, zone, day -> day.plusMonths(interval.months()));
        if (interval.days() != 0)
            result = moveDate(result, zone, day -> day.plusDays(interval.days()));
        return plusMicros(result, interval.micros());
    }

    public static Instant javaInstant(long instant) {
        return Instant.ofEpochSecond(
                Math.floorDiv(instant, SECOND_MICROS) - fromUnixMicros(0) / SECOND_MICROS);
    }

    public static int offsetSeconds(long instant, ZoneId zone) {
        return zone.getRules().getOffset(javaInstant(instant)).getTotalSeconds();
    }

    public static long toLocal(long instant, ZoneId zone) {
        return plusMicros(instant, offsetSeconds(instant, zone) * SECOND_MICROS);
    }

    /// A local time that a change of the clocks skips or repeats gives the later instant.
    public static long toInstant(long local, ZoneId zone) {
        return plusMicros(local, -localOffsetSeconds(local, zone) * SECOND_MICROS);
    }

    static int localOffsetSeconds(long local, ZoneId zone) {
        var dateTime = LocalDateTime.ofInstant(javaInstant(local), ZoneOffset.UTC);
        var change = zone.getRules().getTransition(dateTime);
        ZoneOffset offset =
                change != null && change.isOverlap()
                        ? change.getOffsetAfter()
                        : zone.getRules().getOffset(dateTime);
        return offset.getTotalSeconds();
    }

    /// Rounds to this many digits after the seconds' point.
    public static long roundMicros(long micros, int digits) {
        if (digits >= 6 || !isFinite(micros)) return micros;
        long unit = Math.powExact(10L, 6 - digits);
        long shifted = micros + Long.signum(micros) * (unit / 2);
        if (Long.signum(shifted) != Long.signum(micros)) throw outOfRange("interval");
        return shifted / unit * unit;
    }

    public static long checkDate(long date) {
        if (date < FIRST_DATE || date > LAST_DATE) throw outOfRange("date");
        return date;
    }

    public static long checkTime(long time) {
        if (time < 0 || time > DAY_MICROS) throw outOfRange("time");
        return time;
    }

    public static long checkTimestamp(long timestamp) {
        long date = dateOf(timestamp);
        if (date < FIRST_DATE || date > LAST_TIMESTAMP_DATE) throw outOfRange("timestamp");
        return timestamp;
    }

    public static SqlException outOfRange(String typeName) {
        return new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, typeName + " out of range");
    }

    private static long moveDate(long instant, ZoneId zone, UnaryOperator<LocalDate> move) {
        long local = toLocal(instant, zone);
        return toInstant(
                timestamp(date(move.apply(calendarDate(dateOf(local)))), timeOf(local)), zone);
    }
}
