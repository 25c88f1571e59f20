package io.capstan.sql.type.time;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The units of interval literals, `date_trunc` and `extract`, from the shortest to the longest.
public enum CalendarUnit {
    MICROSECOND(0, 0, 1, "microsecon us usec usecs usecond useconds"),
    MILLISECOND(0, 0, 1000, "millisecon ms msec msecs msecond mseconds"),
    SECOND(0, 0, DateTimes.SECOND_MICROS, "second seconds s sec secs"),
    MINUTE(0, 0, DateTimes.MINUTE_MICROS, "minute minutes m min mins"),
    HOUR(0, 0, DateTimes.HOUR_MICROS, "hour hours h hr hrs"),
    DAY(0, 1, 0, "day days d"),
    WEEK(0, 7, 0, "week weeks w"),
    MONTH(1, 0, 0, "month months mon mons"),
    QUARTER(3, 0, 0, "quarter qtr"),
    YEAR(12, 0, 0, "year years y yr yrs"),
    DECADE(120, 0, 0, "decade decades dec decs"),
    CENTURY(1200, 0, 0, "century centuries c cent"),
    MILLENNIUM(12_000, 0, 0, "millennium millennia mil mils");

    private final int months;
    private final int days;
    private final long micros;
    private final String spellings;

    CalendarUnit(int months, int days, long micros, String spellings) {
        this.months = months;
        this.days = days;
        this.micros = micros;
        this.spellings = " " + spellings + " ";
    }

    public static Optional<CalendarUnit> find(String name) {
        if (name.contains(" ")) return Optional.empty();
        String word =
                " "
                        + name.toLowerCase(Locale.ROOT)
                                .replaceFirst("^(microsecon|millisecon|millennium).*", "$1")
                        + " ";
        return Arrays.stream(values()).filter(unit -> unit.spellings.contains(word)).findFirst();
    }

    public Interval length() {
        return new Interval(months, days, micros);
    }

    public boolean isShorterThanDay() {
        return micros != 0;
    }

    /// Drops the parts of the interval that are smaller than this unit.
    public Interval truncate(Interval interval) {
        if (months != 0) return new Interval(interval.months() / months * months, 0, 0);
        return new Interval(
                interval.months(),
                interval.days(),
                days != 0 ? 0 : interval.micros() / micros * micros);
    }
}
