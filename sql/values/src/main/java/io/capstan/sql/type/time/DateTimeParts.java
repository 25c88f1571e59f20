package io.capstan.sql.type.time;

import static io.capstan.sql.type.time.DateTimes.SECOND_MICROS;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.ArrayList;

/// The numbers that [DateTimeParser] has found so far. What a further number means depends on
/// these, and no part can be given twice.
final class DateTimeParts {
    /// The parts, as bits.
    static final int YEAR = 1;

    static final int MONTH = 1 << 1;
    static final int DAY = 1 << 2;
    static final int HOUR = 1 << 3;
    static final int MINUTE = 1 << 4;
    static final int SECOND = 1 << 5;
    static final int ZONE = 1 << 6;
    static final int SUMMER_TIME = 1 << 7;
    static final int HALF_OF_DAY = 1 << 8;
    static final int ERA = 1 << 9;
    static final int WEEKDAY = 1 << 10;
    static final int SPECIAL = 1 << 11;
    static final int DATE = YEAR | MONTH | DAY;
    static final int TIME = HOUR | MINUTE | SECOND;

    private final String text;
    private final String typeName;
    private final DateStyle.Order order;
    private int known;
    private boolean hasMonthName;
    private boolean hasShortYear;
    private boolean isAstronomicalYear;
    private int dayOfYear;

    int year;
    int month;
    int day;
    int hour;
    int minute;
    long secondMicros;
    boolean beforeChrist;
    boolean afternoon;

    DateTimeParts(String text, String typeName, DateStyle.Order order) {
        this.text = text;
        this.typeName = typeName;
        this.order = order;
    }

    boolean has(int parts) {
        return (known & parts) == parts;
    }

    boolean hasAny(int parts) {
        return (known & parts) != 0;
    }

    void claim(int parts) {
        if (hasAny(parts)) throw invalid();
        known |= parts;
    }

    void setDate(long date) {
        claim(DATE);
        LocalDate calendar = DateTimes.calendarDate(date);
        year = calendar.getYear();
        month = calendar.getMonthValue();
        day = calendar.getDayOfMonth();
        isAstronomicalYear = true;
    }

    void setTime(long micros) {
        claim(TIME);
        hour = (int) (micros / DateTimes.HOUR_MICROS);
        secondMicros = micros % DateTimes.HOUR_MICROS % DateTimes.MINUTE_MICROS;
        minute = (int) (micros / DateTimes.MINUTE_MICROS % 60);
    }

    /// A number before the name was taken for the month, and now turns out to be the day.
    void setMonthByName(int number) {
        boolean wasDay = has(MONTH) && !hasMonthName && !has(DAY) && month >= 1 && month <= 31;
        claim(wasDay ? DAY : MONTH);
        if (wasDay) day = month;
        month = number;
        hasMonthName = true;
    }

    /// Two numbers are hours and minutes, but with a fraction they are minutes and seconds.
    void readTime(String time) {
        String[] numbers = time.split(":", -1);
        if (numbers.length > 3) throw invalid();
        if (numbers.length == 2 && numbers[1].contains("."))
            numbers = new String[] {"0", numbers[0], numbers[1]};
        hour = integer(numbers[0]);
        minute = integer("0" + numbers[1]);
        secondMicros = numbers.length == 2 ? 0 : micros("0" + numbers[2]);
        checkTime();
        claim(TIME);
    }

    /// Reads a whole date with separators. The name of a month goes first.
    void readDate(String date) {
        var numbers = new ArrayList<String>();
        for (int at = 0; at < date.length(); at++) {
            while (at < date.length()
                    && !DateTimeToken.isDigit(date.charAt(at))
                    && !DateTimeToken.isLetter(date.charAt(at))) at++;
            if (at == date.length()) throw invalid();
            int start = at;
            boolean isNumber = DateTimeToken.isDigit(date.charAt(at));
            while (at < date.length()
                    && (isNumber
                            ? DateTimeToken.isDigit(date.charAt(at))
                            : DateTimeToken.isLetter(date.charAt(at)))) at++;
            if (isNumber) numbers.add(date.substring(start, at));
            else readMonthName(date.substring(start, at));
        }
        numbers.forEach(this::readNumber);
        if ((known & ~ZONE) != DATE) throw invalid();
    }

    private void readMonthName(String name) {
        if (has(MONTH) || CalendarNames.numberOf(name, CalendarNames.MONTHS) == 0) throw invalid();
        setMonthByName(CalendarNames.numberOf(name, CalendarNames.MONTHS));
    }

    /// Reads the next part of the date, or the time if the date is complete.
    void readNumber(String digits) {
        int point = digits.indexOf('.');
        int value = integer(point < 0 ? digits : digits.substring(0, point));
        boolean isLong = digits.length() >= 3;
        if (has(DATE)) readCompactTime(digits);
        else if (digits.length() == 3 && (known & DATE) == YEAR && value >= 1 && value <= 366) {
            claim(MONTH | DAY);
            dayOfYear = value;
        } else setDatePart(nextPart(isLong), value, isLong);
    }

    private int nextPart(boolean isLong) {
        boolean yearFirst = isLong || order == DateStyle.Order.YMD;
        return switch (known & DATE) {
            case 0 -> yearFirst ? YEAR : order == DateStyle.Order.DMY ? DAY : MONTH;
            case YEAR, DAY -> MONTH;
            case MONTH -> hasMonthName && yearFirst ? YEAR : DAY;
            case YEAR | MONTH -> DAY;
            case MONTH | DAY -> YEAR;
            default -> throw invalid();
        };
    }

    private void setDatePart(int part, int value, boolean isLong) {
        claim(part);
        if (part == MONTH) month = value;
        else if (part == YEAR) setYear(value, !isLong);
        else if (hasMonthName && isLong && hasShortYear) {
            // `08-Jan-1999` in the order YMD: the first number was no year after all.
            day = year;
            setYear(value, false);
        } else day = value;
    }

    private void setYear(int value, boolean isShort) {
        year = value;
        hasShortYear = isShort;
    }

    /// Reads `19990108`, or else `040506`.
    void readCompact(String digits) {
        int length = digits.length();
        if (digits.contains(".") || has(DATE) || length < 6) {
            readCompactTime(digits);
            return;
        }
        claim(DATE);
        setYear(integer(digits.substring(0, length - 4)), length == 6);
        month = integer(digits.substring(length - 4, length - 2));
        day = integer(digits.substring(length - 2));
    }

    void readCompactTime(String digits) {
        int length = digits.contains(".") ? digits.indexOf('.') : digits.length();
        if (length != 4 && length != 6) throw invalid();
        claim(TIME);
        hour = integer(digits.substring(0, 2));
        minute = integer(digits.substring(2, 4));
        secondMicros = micros("0" + digits.substring(4));
    }

    /// Checks the ranges once all is read, and applies the era and the half of the day.
    void finish() {
        if (has(YEAR) && !isAstronomicalYear) {
            if (year == 0 && (beforeChrist || !hasShortYear)) throw overflow();
            if (beforeChrist) year = 1 - year;
            else if (hasShortYear) year += year < 70 ? 2000 : 1900;
        }
        if (dayOfYear == 0
                && ((has(MONTH) && (month < 1 || month > 12))
                        || (has(DAY) && (day < 1 || day > 31))))
            throw overflow().withHint("Perhaps you need a different \"datestyle\" setting.");
        if (dayOfYear == 0 && has(DATE) && day > Month.of(month).length(Year.isLeap(year)))
            throw overflow();
        if (has(HALF_OF_DAY) && hour > 12) throw overflow();
        if (has(HALF_OF_DAY)) hour = hour % 12 + (afternoon ? 12 : 0);
    }

    /// It may lie outside the range of the types.
    long date() {
        if (!has(DATE)) throw invalid();
        int boundedYear = Math.clamp(year, Year.MIN_VALUE, Year.MAX_VALUE);
        return dayOfYear != 0
                ? DateTimes.date(LocalDate.of(boundedYear, 1, 1)) + dayOfYear - 1
                : DateTimes.date(LocalDate.of(boundedYear, month, day));
    }

    long time() {
        return hour * DateTimes.HOUR_MICROS + minute * DateTimes.MINUTE_MICROS + secondMicros;
    }

    void checkTime() {
        if (hour > 24
                || minute > 59
                || secondMicros > 61 * SECOND_MICROS - 1
                || time() > DateTimes.DAY_MICROS) throw overflow();
    }

    long micros(String seconds) {
        int point = seconds.indexOf('.');
        if (point < 0) return integer(seconds) * SECOND_MICROS;
        return integer(seconds.substring(0, point)) * SECOND_MICROS
                + (long) Math.rint(fraction(seconds) * SECOND_MICROS);
    }

    double fraction(String number) {
        String digits = number.substring(number.indexOf('.') + 1);
        if (!digits.chars().allMatch(DateTimeToken::isDigit)) throw invalid();
        return Double.parseDouble("0." + digits);
    }

    int integer(String digits) {
        long value = 0;
        for (int i = 0; i < digits.length(); i++) {
            if (!DateTimeToken.isDigit(digits.charAt(i))) throw invalid();
            value = value * 10 + (digits.charAt(i) - '0');
            if (value > Integer.MAX_VALUE) throw overflow();
        }
        if (digits.isEmpty()) throw invalid();
        return (int) value;
    }

    SqlException invalid() {
        return error(SqlState.INVALID_DATETIME_FORMAT, "invalid input syntax for type " + typeName);
    }

    SqlException overflow() {
        return error(SqlState.DATETIME_FIELD_OVERFLOW, "date/time field value out of range");
    }

    SqlException error(SqlState state, String problem) {
        return new SqlException(state, problem + ": \"" + text + "\"");
    }
}
