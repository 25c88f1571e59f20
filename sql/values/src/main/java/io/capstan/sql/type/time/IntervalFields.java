package io.capstan.sql.type.time;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Locale;

/// The restriction in a type such as `interval day to minute`, with its bit mask in the typmod.
public enum IntervalFields {
    ALL(0x7fff, CalendarUnit.SECOND),
    YEAR(0x4, CalendarUnit.YEAR),
    MONTH(0x2, CalendarUnit.MONTH),
    DAY(0x8, CalendarUnit.DAY),
    HOUR(0x400, CalendarUnit.HOUR),
    MINUTE(0x800, CalendarUnit.MINUTE),
    SECOND(0x1000, CalendarUnit.SECOND),
    YEAR_TO_MONTH(0x6, CalendarUnit.MONTH),
    DAY_TO_HOUR(0x408, CalendarUnit.HOUR),
    DAY_TO_MINUTE(0xc08, CalendarUnit.MINUTE),
    DAY_TO_SECOND(0x1c08, CalendarUnit.SECOND),
    HOUR_TO_MINUTE(0xc00, CalendarUnit.MINUTE),
    HOUR_TO_SECOND(0x1c00, CalendarUnit.SECOND),
    MINUTE_TO_SECOND(0x1800, CalendarUnit.SECOND);

    private final int mask;
    final CalendarUnit smallestUnit;

    IntervalFields(int mask, CalendarUnit smallestUnit) {
        this.mask = mask;
        this.smallestUnit = smallestUnit;
    }

    public static IntervalFields ofMask(int mask) {
        for (IntervalFields fields : values()) {
            if (fields.mask == mask) return fields;
        }
        throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid INTERVAL type modifier");
    }

    public int mask() {
        return mask;
    }

    /// What follows the word `interval` in the name of the type.
    public String suffix() {
        return this == ALL ? "" : " " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    public Interval fit(Interval interval, int fractionDigits) {
        if (smallestUnit != CalendarUnit.SECOND) return smallestUnit.truncate(interval);
        return new Interval(
                interval.months(),
                interval.days(),
                DateTimes.roundMicros(interval.micros(), fractionDigits));
    }
}
