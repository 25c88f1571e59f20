package io.capstan.sql.function.datetime;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.time.CalendarUnit;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.TimeZones;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;

/// `date_trunc` and `date_bin`: round down to the start of a unit or a stride.
final class Truncation {
    private Truncation() {}

    static void register(FunctionRegistry registry) {
        registry.scalar("date_trunc(text, timestamp) timestamp", a -> truncate(a, ZoneOffset.UTC));
        registry.stable()
                .scalar(
                        "date_trunc(text, timestamptz, text?) timestamptz",
                        a ->
                                truncate(
                                        a,
                                        a.has(2)
                                                ? TimeZones.forInstant(a.text(2), a.int8(1))
                                                : a.context().timeZone()));
        registry.scalar("date_trunc(text, interval) interval", Truncation::truncateInterval);
        registry.forTypes("timestamp", "timestamptz")
                .scalar(
                        "date_bin(interval, T, T) T",
                        a -> bin(a.interval(0), a.int8(1), a.int8(2)));
    }

    private static long truncate(Arguments a, ZoneId zone) {
        long instant = a.int8(1);
        if (!DateTimes.isFinite(instant)) return instant;
        CalendarUnit unit = unit(a);
        long local = DateTimes.toLocal(instant, zone);
        if (unit.isShorterThanDay()) return instant - Math.floorMod(local, unit.length().micros());
        LocalDate first = firstDay(unit, DateTimes.calendarDate(DateTimes.dateOf(local)));
        return DateTimes.toInstant(DateTimes.startOfDay(DateTimes.date(first)), zone);
    }

    private static LocalDate firstDay(CalendarUnit unit, LocalDate day) {
        return switch (unit) {
            case MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR, DAY -> day;
            case WEEK -> day.minusDays(day.getDayOfWeek().getValue() - 1L);
            case MONTH -> day.withDayOfMonth(1);
            case QUARTER -> day.with(IsoFields.DAY_OF_QUARTER, 1);
            case YEAR -> day.withDayOfYear(1);
            case DECADE -> day.withDayOfYear(1).minusYears(Math.floorMod(day.getYear(), 10));
            case CENTURY -> day.withDayOfYear(1).minusYears(Math.floorMod(day.getYear() - 1, 100));
            case MILLENNIUM ->
                    day.withDayOfYear(1).minusYears(Math.floorMod(day.getYear() - 1, 1000));
        };
    }

    private static Interval truncateInterval(Arguments a) {
        CalendarUnit unit = unit(a);
        if (unit == CalendarUnit.WEEK) throw Extraction.badUnit(a, true);
        return unit.truncate(a.interval(1));
    }

    private static long bin(Interval stride, long timestamp, long origin) {
        if (!DateTimes.isFinite(timestamp)) return timestamp;
        DateTimes.checkTimestamp(origin);
        if (stride.months() != 0)
            throw SqlException.unsupported("date_bin with a stride of months or years");
        try {
            long micros =
                    Math.addExact(
                            Math.multiplyExact(DateTimes.DAY_MICROS, stride.days()),
                            stride.micros());
            if (micros <= 0)
                throw new SqlException(
                        SqlState.DATETIME_FIELD_OVERFLOW, "stride must be greater than zero");
            return DateTimes.plusMicros(
                    timestamp, -Math.floorMod(Math.subtractExact(timestamp, origin), micros));
        } catch (ArithmeticException _) {
            throw DateTimes.outOfRange("interval");
        }
    }

    private static CalendarUnit unit(Arguments a) {
        return CalendarUnit.find(a.text(0)).orElseThrow(() -> Extraction.badUnit(a, false));
    }
}
