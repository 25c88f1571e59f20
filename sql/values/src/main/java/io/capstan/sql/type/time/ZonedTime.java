package io.capstan.sql.type.time;

import static io.capstan.sql.type.time.DateTimes.SECOND_MICROS;

import java.time.ZoneId;

/// A value of `timetz`: the microseconds since local midnight, and the seconds east of Greenwich.
public record ZonedTime(long micros, int offsetSeconds) {
    /// An offset has fewer bits than this.
    private static final int OFFSET_BITS = 22;

    public static ZonedTime ofInstant(long instant, ZoneId zone) {
        return new ZonedTime(
                DateTimes.timeOf(DateTimes.toLocal(instant, zone)),
                DateTimes.offsetSeconds(instant, zone));
    }

    /// The time in UTC, which may lie on the day before or after.
    public long utcMicros() {
        return micros - offsetSeconds * SECOND_MICROS;
    }

    /// A number that orders values by their time in UTC, and then from east to west.
    public long rank() {
        return (utcMicros() << OFFSET_BITS) - offsetSeconds;
    }

    public ZonedTime at(int newOffsetSeconds) {
        return new ZonedTime(
                DateTimes.timeOf(utcMicros() + newOffsetSeconds * SECOND_MICROS), newOffsetSeconds);
    }

    public ZonedTime plus(Interval interval) {
        return new ZonedTime(DateTimes.timeOf(micros + interval.microsBeyondDays()), offsetSeconds);
    }

    @Override
    public String toString() {
        return DateTimeText.time(micros) + DateTimeText.offset(offsetSeconds, false);
    }
}
