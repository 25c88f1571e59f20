package io.capstan.sql.function.datetime;

import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.TimeZones;
import io.capstan.sql.type.time.ZonedTime;

/// The operators and functions of `time with time zone`.
public final class ZonedTimeFunctions {
    private ZonedTimeFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.stable()
                .scalar(
                        "current_time() timetz",
                        a -> ZonedTime.ofInstant(DateTimeFunctions.now(a), a.context().timeZone()));
        registry.commutative("+(timetz, interval) timetz", a -> time(a, 0).plus(a.interval(1)));
        registry.scalar("-(timetz, interval) timetz", a -> time(a, 0).plus(a.interval(1).negate()));
        registry.commutative("+(date, timetz) timestamptz", ZonedTimeFunctions::onDate);
        registry.scalar("timestamptz(date, timetz) timestamptz", ZonedTimeFunctions::onDate);
        registry.stable()
                .scalar(
                        "timestamptz(date, time) timestamptz",
                        a ->
                                DateTimes.toInstant(
                                        DateTimes.timestamp(a.int8(0), a.int8(1)),
                                        a.context().timeZone()));
        registry.scalar(
                "timestamp(date, time) timestamp", a -> DateTimes.timestamp(a.int8(0), a.int8(1)));
        registry.stable().scalar("timezone(text, timetz) timetz", ZonedTimeFunctions::inZone);
        registry.scalar("timezone(interval, timetz) timetz", ZonedTimeFunctions::atOffset);
    }

    private static long onDate(Arguments a) {
        return DateTimes.timestamp(a.int8(0), time(a, 1).utcMicros());
    }

    private static ZonedTime inZone(Arguments a) {
        long now = DateTimeFunctions.now(a);
        return time(a, 1).at(DateTimes.offsetSeconds(now, TimeZones.forInstant(a.text(0), now)));
    }

    private static ZonedTime atOffset(Arguments a) {
        return time(a, 1).at((int) (DateTimeFunctions.offsetMicros(a) / DateTimes.SECOND_MICROS));
    }

    private static ZonedTime time(Arguments a, int index) {
        return (ZonedTime) a.value(index);
    }
}
