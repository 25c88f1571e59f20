package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.time.DateTimes;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.JulianFields;
import java.util.EnumMap;
import java.util.Map;
import java.util.regex.Pattern;

/// What [DateTimeReader] has read, and the date and time that it adds up to. As in PostgreSQL, a
/// field of 0 counts as not given.
final class DateTimeFields {
    /// The numbers that a template can give.
    enum Field {
        CENTURY,
        YEAR,
        BEFORE_CHRIST,
        MONTH,
        WEEK,
        WEEK_OF_MONTH,
        DAY,
        DAY_OF_YEAR,
        JULIAN_DAY,
        HOUR,
        AFTERNOON,
        MINUTE,
        SECOND,
        SECOND_OF_DAY,
        MILLISECOND,
        MICROSECOND,
        OFFSET_HOURS,
        OFFSET_MINUTES
    }

    private static final Pattern GREGORIAN = Pattern.compile("Y.*|MON.*|[MR]M|W+|D+");
    private static final Pattern TWELVE_HOURS = Pattern.compile("HH|HH12|[AP]\\.?M\\.?");

    private final String text;
    private final Map<Field, Integer> values = new EnumMap<>(Field.class);
    private int weekday = 1;
    private int digits = 6;
    private boolean yearOfCentury;
    private boolean gregorian;
    private boolean isoWeeks;
    private boolean twelveHours;
    private boolean hasOffset;
    private boolean west;

    DateTimeFields(String text) {
        this.text = text;
    }

    void noteConvention(String field) {
        gregorian |= GREGORIAN.matcher(field).matches();
        isoWeeks |= field.startsWith("I");
        twelveHours |= TWELVE_HOURS.matcher(field).matches();
        hasOffset |= field.startsWith("TZ");
        if (gregorian && isoWeeks)
            throw invalid("invalid combination of date conventions")
                    .withHint(
                            "Do not mix Gregorian and ISO week date conventions in a formatting template.");
    }

    void set(Field field, TemplatePart part, int value) {
        if (get(field) != 0 && get(field) != value)
            throw invalid(
                    "conflicting values for \"" + part.text() + "\" field in formatting string");
        values.put(field, value);
    }

    /// `ofCentury` says whether a century, if there is one, completes the year.
    void setYear(TemplatePart part, int year, boolean ofCentury) {
        set(Field.YEAR, part, year);
        yearOfCentury = ofCentury;
    }

    void moveYearNear2020() {
        int year = get(Field.YEAR);
        if (year >= 70 && year < 100) values.put(Field.YEAR, year + 1900);
        else if (year < 1000) values.put(Field.YEAR, year + (year < 520 ? 2000 : 1000));
    }

    /// From 1 for Monday. It matters only with an ISO week.
    void setWeekday(int day) {
        weekday = day < 1 || day > 7 ? 7 : day;
    }

    void setWestOfGreenwich() {
        west = true;
    }

    void roundTo(int fractionDigits) {
        digits = fractionDigits;
    }

    long date() {
        try {
            LocalDate base = firstDate();
            int month = or(Field.MONTH, base.getMonthValue());
            int day =
                    get(Field.WEEK_OF_MONTH) == 0
                            ? or(Field.DAY, base.getDayOfMonth())
                            : firstDayOfWeek(Field.WEEK_OF_MONTH);
            int dayOfYear =
                    get(Field.WEEK) == 0 || isoWeeks
                            ? get(Field.DAY_OF_YEAR)
                            : firstDayOfWeek(Field.WEEK);
            if (dayOfYear == 0 || (month > 1 && day > 1))
                return DateTimes.date(base.getYear(), month, day);
            if (get(Field.YEAR) == 0
                    && get(Field.CENTURY) == 0
                    && get(Field.JULIAN_DAY) == 0
                    && get(Field.BEFORE_CHRIST) == 0)
                throw invalid("cannot calculate day of year without year information");
            if (isoWeeks) return checked(firstMonday(base.getYear()).plusDays(dayOfYear - 1L));
            LocalDate counted = base.withDayOfYear(dayOfYear);
            return DateTimes.date(
                    base.getYear(),
                    month > 1 ? month : counted.getMonthValue(),
                    day > 1 ? day : counted.getDayOfMonth());
        } catch (DateTimeException | ArithmeticException _) {
            throw overflow();
        }
    }

    long instant(ZoneId sessionZone) {
        long local = DateTimes.timestamp(date(), time());
        return DateTimes.roundMicros(
                DateTimes.toInstant(local, hasOffset ? offset() : sessionZone), digits);
    }

    /// The date before months and days are applied.
    private LocalDate firstDate() {
        if (isoWeeks && get(Field.WEEK) != 0)
            return firstMonday(year()).plusWeeks(get(Field.WEEK) - 1L).plusDays(weekday - 1L);
        return get(Field.JULIAN_DAY) == 0
                ? LocalDate.of(year(), 1, 1)
                : LocalDate.EPOCH.with(JulianFields.JULIAN_DAY, get(Field.JULIAN_DAY));
    }

    /// Counted as astronomers do, for whom 1 BC is 0.
    private int year() {
        int sign = get(Field.BEFORE_CHRIST) == 0 ? 1 : -1;
        int year = sign * get(Field.YEAR);
        int century = sign * get(Field.CENTURY);
        if (century != 0 && (year == 0 || yearOfCentury)) {
            // The 21st century lasts from 2001 to 2100, and the 5th BC from 500 to 401.
            int ofCentury =
                    year == 0
                            ? (century > 0 ? 1 : 100)
                            : Math.floorMod(get(Field.YEAR) - 1, 100) + 1;
            year =
                    Integer.signum(century)
                            * Math.addExact(
                                    Math.multiplyExact(Math.absExact(century) - 1, 100), ofCentury);
        }
        return year < 0 ? year + 1 : year;
    }

    private long time() {
        int ofDay = get(Field.SECOND_OF_DAY);
        int hour = or(Field.HOUR, ofDay / 3600);
        if (twelveHours && (hour < 1 || hour > 12))
            throw invalid("hour \"" + hour + "\" is invalid for the 12-hour clock");
        try {
            return LocalTime.of(
                            twelveHours ? hour % 12 + 12 * get(Field.AFTERNOON) : hour,
                            or(Field.MINUTE, ofDay / 60 % 60),
                            or(Field.SECOND, ofDay % 60))
                    .with(
                            ChronoField.MICRO_OF_SECOND,
                            get(Field.MILLISECOND) * 1000L + get(Field.MICROSECOND))
                    .getLong(ChronoField.MICRO_OF_DAY);
        } catch (DateTimeException _) {
            throw overflow();
        }
    }

    long roundedTime() {
        return DateTimes.roundMicros(time(), digits);
    }

    ZoneOffset offset() {
        int hours = get(Field.OFFSET_HOURS);
        int minutes = get(Field.OFFSET_MINUTES);
        if (hours < 0 || hours > 15 || minutes < 0 || minutes > 59)
            throw new SqlException(
                    SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range: \"" + text + "\"");
        return ZoneOffset.ofTotalSeconds((west ? -60 : 60) * (hours * 60 + minutes));
    }

    private int firstDayOfWeek(Field week) {
        return Math.toIntExact(get(week) * 7L - 6);
    }

    private static LocalDate firstMonday(int isoYear) {
        return LocalDate.of(isoYear, 1, 4).with(DayOfWeek.MONDAY);
    }

    private static long checked(LocalDate date) {
        return DateTimes.checkDate(DateTimes.date(date));
    }

    private int get(Field field) {
        return values.getOrDefault(field, 0);
    }

    private int or(Field field, int ifNotGiven) {
        return get(field) == 0 ? ifNotGiven : get(field);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_DATETIME_FORMAT, message);
    }

    private SqlException overflow() {
        return new SqlException(
                SqlState.DATETIME_FIELD_OVERFLOW,
                "date/time field value out of range: \"" + text + "\"");
    }
}
