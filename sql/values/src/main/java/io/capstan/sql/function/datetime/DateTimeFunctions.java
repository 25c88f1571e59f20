package io.capstan.sql.function.datetime;

import static io.capstan.sql.type.time.DateTimes.DAY_MICROS;
import static io.capstan.sql.type.time.DateTimes.HOUR_MICROS;
import static io.capstan.sql.type.time.DateTimes.MINUTE_MICROS;
import static io.capstan.sql.type.time.DateTimes.SECOND_MICROS;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.time.CalendarUnit;
import io.capstan.sql.type.time.DateTimeText;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.TimeZones;
import java.time.LocalDate;

/// The current time, time zones, ages, and the functions that build dates and times from numbers.
public final class DateTimeFunctions {
    private static final String DATE_PARTS = "int4, int4, int4, ";
    private static final String TIME_PARTS = "int4, int4, float8";

    private DateTimeFunctions() {}

    public static void register(FunctionRegistry registry) {
        registerCurrentTime(registry.stable());
        registerConstructors(registry);
        Extraction.register(registry);
        Truncation.register(registry);
        registry.scalar(
                "timezone(text, timestamptz) timestamp",
                a -> DateTimes.toLocal(a.int8(1), TimeZones.forInstant(a.text(0), a.int8(1))));
        registry.scalar(
                "timezone(text, timestamp) timestamptz",
                a -> DateTimes.toInstant(a.int8(1), TimeZones.forLocal(a.text(0), a.int8(1))));
        registry.scalar(
                "timezone(interval, timestamptz) timestamp",
                a -> DateTimes.plusMicros(a.int8(1), offsetMicros(a)));
        registry.scalar(
                "timezone(interval, timestamp) timestamptz",
                a -> DateTimes.plusMicros(a.int8(1), -offsetMicros(a)));
        registry.scalar("age(timestamp, timestamp) interval", a -> age(a.int8(0), a.int8(1)));
        registry.stable()
                .scalar(
                        "age(timestamptz, timestamptz) interval",
                        a -> age(local(a, 0), local(a, 1)));
        registry.stable()
                .forTypes("timestamp", "timestamptz")
                .scalar(
                        "age(T) interval",
                        a -> age(DateTimes.startOfDay(DateTimes.dateOf(localNow(a))), local(a, 0)));
        registry.forTypes("date", "timestamp", "timestamptz")
                .scalar("isfinite(T) bool", a -> DateTimes.isFinite(a.int8(0)));
        registry.scalar("isfinite(interval) bool", _ -> true);
        registry.scalar("justify_hours(interval) interval", a -> a.interval(0).justifyHours());
        registry.scalar("justify_days(interval) interval", a -> a.interval(0).justifyDays());
        registry.scalar("justify_interval(interval) interval", a -> a.interval(0).justify());
    }

    private static void registerCurrentTime(FunctionRegistry stable) {
        stable.scalar("now() timestamptz", DateTimeFunctions::now);
        stable.alias("current_timestamp", "now");
        stable.alias("transaction_timestamp", "now");
        stable.scalar("localtimestamp() timestamp", DateTimeFunctions::localNow);
        stable.scalar("current_date() date", a -> DateTimes.dateOf(localNow(a)));
        stable.scalar("localtime() time", a -> DateTimes.timeOf(localNow(a)));
        stable.scalar(
                "statement_timestamp() timestamptz",
                a -> DateTimes.fromUnixMicros(a.context().statementUnixMicros()));
        stable.volatileResult()
                .scalar(
                        "clock_timestamp() timestamptz",
                        a -> DateTimes.fromUnixMicros(a.context().clockUnixMicros()));
        stable.batchable("clock_timestamp");
    }

    private static void registerConstructors(FunctionRegistry registry) {
        registry.scalar("make_date(int4, int4, int4) date", DateTimeFunctions::makeDate);
        registry.scalar("make_time(" + TIME_PARTS + ") time", a -> makeTime(a, 0));
        registry.scalar(
                "make_timestamp(" + DATE_PARTS + TIME_PARTS + ") timestamp",
                DateTimeFunctions::makeTimestamp);
        registry.stable()
                .scalar(
                        "make_timestamptz(" + DATE_PARTS + TIME_PARTS + ", text?) timestamptz",
                        DateTimeFunctions::makeInstant);
        registry.scalar(
                "make_interval(int4?, int4?, int4?, int4?, int4?, int4?, float8?) interval",
                DateTimeFunctions::makeInterval);
        registry.scalar("to_timestamp(float8) timestamptz", a -> fromUnixSeconds(a.float8(0)));
    }

    /// A date or a timestamp of either kind, as the session's clocks show it.
    static long local(Arguments a, int index) {
        if (a.type(index).is(SqlType.TIMESTAMPTZ))
            return DateTimes.toLocal(a.int8(index), a.context().timeZone());
        return a.type(index).is(SqlType.DATE) ? DateTimes.startOfDay(a.int8(index)) : a.int8(index);
    }

    static long now(Arguments a) {
        return DateTimes.fromUnixMicros(a.context().transactionUnixMicros());
    }

    private static long localNow(Arguments a) {
        return DateTimes.toLocal(now(a), a.context().timeZone());
    }

    static long offsetMicros(Arguments a) {
        Interval offset = a.interval(0);
        if (offset.months() != 0 || offset.days() != 0)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "interval time zone \""
                            + a.formatted(0)
                            + "\" must not include months or days");
        return offset.micros() / SECOND_MICROS * SECOND_MICROS;
    }

    /// Subtracts field by field. Missing days are borrowed from the earlier timestamp's month.
    private static Interval age(long end, long start) {
        if (end < start) return ageInOrder(end, start).negate();
        return ageInOrder(start, end);
    }

    private static Interval ageInOrder(long earlier, long later) {
        LocalDate from =
                DateTimes.calendarDate(DateTimes.dateOf(DateTimes.checkTimestamp(earlier)));
        LocalDate to = DateTimes.calendarDate(DateTimes.dateOf(DateTimes.checkTimestamp(later)));
        long micros = DateTimes.timeOf(later) - DateTimes.timeOf(earlier);
        int days = to.getDayOfMonth() - from.getDayOfMonth() - (micros < 0 ? 1 : 0);
        int months =
                12 * (to.getYear() - from.getYear())
                        + to.getMonthValue()
                        - from.getMonthValue()
                        - (days < 0 ? 1 : 0);
        return new Interval(
                months,
                days < 0 ? days + from.lengthOfMonth() : days,
                Math.floorMod(micros, DAY_MICROS));
    }

    private static long makeDate(Arguments a) {
        int year = a.int4(0);
        if (year == 0) throw DateTimes.outOfRange("date field value");
        return DateTimes.date(year < 0 ? year + 1 : year, a.int4(1), a.int4(2));
    }

    private static long makeTime(Arguments a, int first) {
        long hour = a.int8(first);
        long minute = a.int8(first + 1);
        double second = a.float8(first + 2);
        if (hour < 0 || minute < 0 || minute > 59 || !(second >= 0 && second <= 60))
            throw DateTimes.outOfRange("time field value");
        return DateTimes.checkTime(
                hour * HOUR_MICROS
                        + minute * MINUTE_MICROS
                        + (long) Math.rint(second * SECOND_MICROS));
    }

    private static long makeTimestamp(Arguments a) {
        return DateTimes.timestamp(makeDate(a), makeTime(a, 3));
    }

    /// The zone is read as in a literal, where `+02` is east of Greenwich.
    private static Object makeInstant(Arguments a) {
        String zone = a.textOr(6, "");
        if (zone.matches("\\d.*"))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid input syntax for type numeric time zone: \"" + zone + "\"");
        if (zone.startsWith("+") || zone.startsWith("-"))
            return TextFormat.parse(
                    SqlType.TIMESTAMPTZ,
                    DateTimeText.timestamp(makeTimestamp(a), null) + " " + zone,
                    a.context());
        long local = makeTimestamp(a);
        return DateTimes.toInstant(
                local, a.has(6) ? TimeZones.forLocal(zone, local) : a.context().timeZone());
    }

    private static Interval makeInterval(Arguments a) {
        long months = 12L * a.int4Or(0, 0) + a.int4Or(1, 0);
        long days = 7L * a.int4Or(2, 0) + a.int4Or(3, 0);
        long micros = a.int4Or(4, 0) * HOUR_MICROS + a.int4Or(5, 0) * MINUTE_MICROS;
        return Interval.of(months, days, micros)
                .plus(CalendarUnit.SECOND.length().times(a.has(6) ? a.float8(6) : 0));
    }

    private static long fromUnixSeconds(double seconds) {
        if (Double.isNaN(seconds))
            throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "timestamp cannot be NaN");
        if (Double.isInfinite(seconds))
            return seconds > 0 ? DateTimes.INFINITY : DateTimes.MINUS_INFINITY;
        double sinceYear2000 = seconds + (double) DateTimes.fromUnixMicros(0) / SECOND_MICROS;
        return DateTimes.checkTimestamp((long) Math.rint(sinceYear2000 * SECOND_MICROS));
    }
}
