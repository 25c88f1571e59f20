package io.capstan.sql.type.time;

import static io.capstan.sql.type.time.DateTimes.DAY_MICROS;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.type.number.Integers;

/// An `interval`. Its three parts are kept apart, because months and days vary in length. Where
/// they must be converted, a month has 30 days and a day 24 hours.
public record Interval(int months, int days, long micros) {
    public static final Interval ZERO = new Interval(0, 0, 0);
    public static final int MONTH_DAYS = 30;
    private static final double DAY_SECONDS = 86_400;

    public static Interval of(long months, long days, long micros) {
        if (months != (int) months || days != (int) days) throw outOfRange();
        return new Interval((int) months, (int) days, micros);
    }

    /// The total length, rounded down to days.
    public long wholeDays() {
        return (long) months * MONTH_DAYS + days + Math.floorDiv(micros, DAY_MICROS);
    }

    /// What [#wholeDays] leaves of the total length.
    public long microsBeyondDays() {
        return Math.floorMod(micros, DAY_MICROS);
    }

    public int compareLength(Interval other) {
        int order = Long.compare(wholeDays(), other.wholeDays());
        return order != 0 ? order : Long.compare(microsBeyondDays(), other.microsBeyondDays());
    }

    public Interval plus(Interval other) {
        long sum = micros + other.micros;
        if ((sum < micros) != (other.micros < 0)) throw outOfRange();
        return of((long) months + other.months, (long) days + other.days, sum);
    }

    public Interval negate() {
        if (micros == Long.MIN_VALUE) throw outOfRange();
        return of(-(long) months, -(long) days, -micros);
    }

    public Interval times(double factor) {
        return fromFractions(months * factor, days * factor, micros * factor);
    }

    public Interval dividedBy(double divisor) {
        if (divisor == 0) throw Integers.divisionByZero();
        return fromFractions(months / divisor, days / divisor, micros / divisor);
    }

    /// Turns each 24 hours into a day, and gives days and time the same sign.
    public Interval justifyHours() {
        long allDays = days + micros / DAY_MICROS;
        long rest = micros % DAY_MICROS;
        int borrowed = Long.signum(allDays) == -Long.signum(rest) ? Long.signum(allDays) : 0;
        return of(months, allDays - borrowed, rest + borrowed * DAY_MICROS);
    }

    /// Turns each 30 days into a month, and gives months and days the same sign.
    public Interval justifyDays() {
        return fromDays((long) months * MONTH_DAYS + days, micros);
    }

    public Interval justify() {
        if (wholeDays() >= 0 || microsBeyondDays() == 0)
            return fromDays(wholeDays(), microsBeyondDays());
        return fromDays(wholeDays() + 1, microsBeyondDays() - DAY_MICROS);
    }

    private static Interval fromDays(long days, long micros) {
        return of(days / MONTH_DAYS, days % MONTH_DAYS, micros);
    }

    /// Passes the fraction of each part down to the next smaller one.
    private static Interval fromFractions(double months, double days, double micros) {
        double extraDays = roundToMillionths(months % 1 * MONTH_DAYS);
        double extraSeconds =
                roundToMillionths((days % 1 + extraDays - (long) extraDays) * DAY_SECONDS);
        double allMicros = Math.rint(micros + extraSeconds % DAY_SECONDS * DateTimes.SECOND_MICROS);
        if (!(Math.abs(allMicros) < 0x1p63)) throw outOfRange();
        return of(
                (long) months,
                (long) days + (long) extraDays + (long) (extraSeconds / DAY_SECONDS),
                (long) allMicros);
    }

    private static double roundToMillionths(double value) {
        return Math.rint(value * 1e6) / 1e6;
    }

    private static SqlException outOfRange() {
        return DateTimes.outOfRange("interval");
    }
}
