package io.capstan.sql.function.datetime;

import static java.time.ZoneOffset.UTC;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.ZonedTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Arithmetic on dates, times, timestamps and intervals, and `OVERLAPS`.
public final class DateTimeOperators {
    /// A period with its ends in order. If only one end is known, it counts as the start.
    private record Period(long start, @Nullable Long end) {}

    private DateTimeOperators() {}

    public static void register(FunctionRegistry registry) {
        registry.commutative("+(date, int4) date", a -> plusDays(a.int8(0), a.int8(1)));
        registry.scalar("-(date, int4) date", a -> plusDays(a.int8(0), -a.int8(1)));
        registry.scalar("-(date, date) int4", a -> difference(a, "dates"));
        registry.commutative(
                "+(date, time) timestamp", a -> DateTimes.timestamp(a.int8(0), a.int8(1)));
        registry.scalar("-(time, time) interval", a -> new Interval(0, 0, a.int8(0) - a.int8(1)));
        registry.forTypes("timestamp", "timestamptz")
                .scalar(
                        "-(T, T) interval",
                        a -> new Interval(0, 0, difference(a, "timestamps")).justifyHours());
        registerShift(registry, SqlType.DATE, SqlType.TIMESTAMP);
        registerShift(registry, SqlType.TIME, SqlType.TIME);
        registerShift(registry, SqlType.TIMESTAMP, SqlType.TIMESTAMP);
        registerShift(registry.stable(), SqlType.TIMESTAMPTZ, SqlType.TIMESTAMPTZ);
        registry.scalar("+(interval, interval) interval", a -> a.interval(0).plus(a.interval(1)));
        registry.scalar(
                "-(interval, interval) interval", a -> a.interval(0).plus(a.interval(1).negate()));
        registry.scalar("-(interval) interval", a -> a.interval(0).negate());
        registry.commutative("*(interval, float8) interval", a -> a.interval(0).times(a.float8(1)));
        registry.scalar("/(interval, float8) interval", a -> a.interval(0).dividedBy(a.float8(1)));
        FunctionRegistry periods = registry.acceptingNulls();
        FunctionBody.Scalar overlaps = a -> overlap(period(a, 0), period(a, 2));
        for (String ends :
                List.of(
                        "T, T, T, T",
                        "T, interval, T, T",
                        "T, T, T, interval",
                        "T, interval, T, interval")) {
            String signature = "overlaps(" + ends + ") bool";
            if (!ends.contains("interval")) periods.forTypes("timetz").scalar(signature, overlaps);
            periods.forTypes("time", "timestamp").scalar(signature, overlaps);
            // Adding days to an instant depends on the time zone.
            (ends.contains("interval") ? periods.stable() : periods)
                    .forTypes("timestamptz")
                    .scalar(signature, overlaps);
        }
    }

    private static void registerShift(FunctionRegistry registry, SqlType type, SqlType result) {
        String types = "(" + type.name() + ", interval) " + result.name();
        registry.commutative("+" + types, a -> shift(type, a.int8(0), a.interval(1), a.context()));
        registry.scalar(
                "-" + types, a -> shift(type, a.int8(0), a.interval(1).negate(), a.context()));
    }

    private static long shift(SqlType type, long value, Interval interval, TypeContext context) {
        return switch (type.kind()) {
            case TIME -> DateTimes.timeOf(value + interval.microsBeyondDays());
            case DATE -> DateTimes.plus(DateTimes.startOfDay(value), interval, UTC);
            case TIMESTAMP -> DateTimes.plus(value, interval, UTC);
            default -> DateTimes.plus(value, interval, context.timeZone());
        };
    }

    private static long plusDays(long date, long days) {
        return DateTimes.isFinite(date) ? DateTimes.checkDate(date + days) : date;
    }

    private static long difference(Arguments a, String what) {
        if (!DateTimes.isFinite(a.int8(0)) || !DateTimes.isFinite(a.int8(1)))
            throw new SqlException(
                    SqlState.DATETIME_FIELD_OVERFLOW, "cannot subtract infinite " + what);
        long difference = a.int8(0) - a.int8(1);
        if ((difference < 0) != (a.int8(0) < a.int8(1))) throw DateTimes.outOfRange("interval");
        return difference;
    }

    private static @Nullable Period period(Arguments a, int first) {
        Object second = periodEnd(a.nullable(first + 1));
        if (!(periodEnd(a.nullable(first)) instanceof Long start))
            return second instanceof Long known ? new Period(known, null) : null;
        if (second == null) return new Period(start, null);
        long end =
                second instanceof Interval length
                        ? shift(a.type(first), start, length, a.context())
                        : (Long) second;
        return new Period(Math.min(start, end), Math.max(start, end));
    }

    private static @Nullable Object periodEnd(@Nullable Object value) {
        return value instanceof ZonedTime time ? (Object) time.rank() : value;
    }

    private static @Nullable Boolean overlap(@Nullable Period a, @Nullable Period b) {
        if (a == null || b == null) return null;
        if (a.start > b.start) return overlap(b, a);
        if (a.end != null && a.start < b.start && b.start < a.end) return true;
        if (a.end == null || b.end == null) return null;
        return a.start == b.start;
    }
}
