package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.time.CalendarNames;
import io.capstan.sql.type.time.DateTimes;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/// Reads a date and a time by a template. Any separator in the template matches any in the text,
/// and fields for which the text is too short keep their lowest value.
final class DateTimeReader {
    private static final int MAX_DIGITS = 9;

    private final String text;
    private int at;

    /// Whether another field follows the current one directly, which then has its fixed width.
    private boolean fixedWidth;

    private int year;
    private int month;
    private int day;
    private int dayOfYear;
    private int hour;
    private int minute;
    private int second;
    private long micros;
    private boolean twelveHours;
    private boolean afternoon;
    private boolean beforeChrist;
    private int offsetSign;
    private long offsetMinutes;

    DateTimeReader(String text, String template) {
        this.text = text.strip();
        List<TemplatePart> parts = TemplatePart.ofDateTime(template.strip());
        for (int i = 0; i < parts.size() && at < this.text.length(); i++) {
            TemplatePart part = parts.get(i);
            fixedWidth =
                    !part.unpadded() && i + 1 < parts.size() && !parts.get(i + 1).field().isEmpty();
            if (part.field().isEmpty()) skip(part.text());
            else read(part);
        }
    }

    long date() {
        int signedYear = beforeChrist ? 1 - year : year;
        if (dayOfYear == 0) return DateTimes.date(signedYear, Math.max(1, month), Math.max(1, day));
        long date = DateTimes.date(signedYear, 1, 1) + dayOfYear - 1;
        if (date > DateTimes.date(signedYear, 12, 31)) throw overflow();
        return date;
    }

    long instant(ZoneId sessionZone) {
        if (twelveHours && (hour < 1 || hour > 12))
            throw new SqlException(
                    SqlState.INVALID_DATETIME_FORMAT,
                    "hour \"" + hour + "\" is invalid for the 12-hour clock");
        if (hour > 23 || minute > 59 || second > 59 || offsetMinutes >= 16 * 60) throw overflow();
        int hourOfDay = twelveHours ? hour % 12 + (afternoon ? 12 : 0) : hour;
        long local =
                DateTimes.timestamp(
                        date(),
                        ((hourOfDay * 60L + minute) * 60 + second) * DateTimes.SECOND_MICROS
                                + micros);
        return DateTimes.toInstant(
                local,
                offsetSign == 0
                        ? sessionZone
                        : ZoneOffset.ofTotalSeconds(offsetSign * (int) offsetMinutes * 60));
    }

    private void read(TemplatePart part) {
        skipSpaces();
        switch (part.field()) {
            case "YYYY" -> year = number(part, 4);
            case "YY" -> year = nearYear2020(number(part, 2));
            case "MM" -> month = number(part, 2);
            case "MONTH" -> month = word(part, CalendarNames.MONTHS, Integer.MAX_VALUE);
            case "MON" -> month = word(part, CalendarNames.MONTHS, 3);
            case "DAY" -> word(part, CalendarNames.WEEKDAYS, Integer.MAX_VALUE);
            case "DY" -> word(part, CalendarNames.WEEKDAYS, 3);
            case "DD" -> day = number(part, 2);
            case "DDD" -> dayOfYear = number(part, 3);
            case "HH24", "HH12", "HH" -> hour = number(part, 2);
            case "MI" -> minute = number(part, 2);
            case "SS" -> second = number(part, 2);
            case "MS", "FF3" -> micros += fraction(part, 3);
            case "US", "FF6" -> micros += fraction(part, 6);
            case "AM", "PM" -> afternoon = word(part, List.of("AM", "PM"), 2) == 2;
            case "AD", "BC" -> beforeChrist = word(part, List.of("AD", "BC"), 2) == 2;
            case "TZH" -> readOffsetHours(part);
            case "TZM" -> offsetMinutes += number(part, 2);
            default -> throw part.unsupported();
        }
        twelveHours |= List.of("HH12", "HH", "AM", "PM").contains(part.field());
        at += part.ordinal().length();
        skipSpaces();
    }

    /// A separator in the template may already have taken the sign.
    private void readOffsetHours(TemplatePart part) {
        if (text.startsWith("+", at) || text.startsWith("-", at)) at++;
        offsetSign = text.startsWith("-", at - 1) ? -1 : 1;
        offsetMinutes += 60L * number(part, 2);
    }

    private void skip(String literal) {
        boolean isSeparator =
                literal.length() == 1 && !Character.isLetterOrDigit(literal.charAt(0));
        if (!isSeparator || !Character.isLetterOrDigit(text.charAt(at))) at += literal.length();
    }

    private void skipSpaces() {
        while (text.startsWith(" ", at)) at++;
    }

    private int number(TemplatePart part, int width) {
        int start = at;
        while (at < text.length()
                && text.charAt(at) >= '0'
                && text.charAt(at) <= '9'
                && (!fixedWidth || at - start < width)) at++;
        if (at == start) throw invalid(part);
        if (at - start > MAX_DIGITS) throw overflow();
        return Integer.parseInt(text, start, at, 10);
    }

    private long fraction(TemplatePart part, int width) {
        int start = at;
        long digits = number(part, width);
        if (at - start > width) throw overflow();
        return digits * Math.powExact(10, 6 - (at - start));
    }

    /// Returns the position, from 1, of the word whose first letters come next.
    private int word(TemplatePart part, List<String> words, int maxLetters) {
        for (int i = 0; i < words.size(); i++) {
            int length = Math.min(maxLetters, words.get(i).length());
            if (!text.regionMatches(true, at, words.get(i), 0, length)) continue;
            at += length;
            return i + 1;
        }
        throw invalid(part);
    }

    private static int nearYear2020(int year) {
        return year >= 100 ? year : year + (year < 70 ? 2000 : 1900);
    }

    private SqlException invalid(TemplatePart part) {
        return new SqlException(
                SqlState.INVALID_DATETIME_FORMAT,
                "invalid value \"" + text.substring(at) + "\" for \"" + part.text() + "\"");
    }

    private SqlException overflow() {
        return new SqlException(
                SqlState.DATETIME_FIELD_OVERFLOW,
                "date/time field value out of range: \"" + text + "\"");
    }
}
