package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.template.DateTimeFields.Field;
import io.capstan.sql.type.time.CalendarNames;
import java.util.List;
import java.util.regex.Pattern;

/// Reads a date and a time by a template. Fields for which the text is too short stay unset.
///
/// Blanks around a field are skipped, and a separator in the template matches any separator in the
/// text, or none. Any other character in the template skips one character of the text, unless a
/// blank was skipped in its place: `2024 11` and `2024/11` both fit `YYYYzMM`. After the prefix
/// `FX`, no blanks are skipped and every character of the template skips one.
final class DateTimeReader {
    private static final List<String> ROMAN_MONTHS =
            List.of("I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII");

    /// The fields that do not start with a digit.
    private static final Pattern WORDS =
            Pattern.compile("MON.*|DA?Y|[AP]\\.?M\\.?|A\\.?D\\.?|B\\.?C\\.?|RM|TZH?|OF|FX");

    private final String text;
    private final DateTimeFields fields;
    private int at;
    private boolean exact;

    /// The characters skipped since the last field, less those that the template has there.
    private int surplus;

    /// Whether a digit follows the current field in the template. Then it has its fixed width.
    private boolean fixedWidth;

    private DateTimeReader(String text) {
        this.text = text;
        this.fields = new DateTimeFields(text);
    }

    static DateTimeFields read(String text, String template) {
        var reader = new DateTimeReader(text);
        List<TemplatePart> parts = TemplatePart.ofDateTime(template);
        for (int i = 0; i < parts.size() && reader.at < text.length(); i++) {
            TemplatePart part = parts.get(i);
            reader.exact |= part.field().equals("FX");
            if (i == 0 || !part.field().isEmpty()) reader.skipBlanks();
            reader.fixedWidth =
                    !part.unpadded()
                            && part.ordinal().isEmpty()
                            && i + 1 < parts.size()
                            && startsWithDigit(parts.get(i + 1));
            if (part.field().isEmpty())
                part.text().codePoints().forEach(c -> reader.skip(c, part.quoted()));
            else if (reader.at < text.length() && !part.field().equals("FX"))
                reader.readField(part);
        }
        return reader.fields;
    }

    /// As the SQL standard wants it: all of the template must match all of the text.
    static DateTimeFields readStrictly(String text, List<TemplatePart> parts) {
        var reader = new DateTimeReader(text);
        reader.exact = true;
        for (int i = 0; i < parts.size(); i++) {
            TemplatePart part = parts.get(i);
            if (reader.at == text.length())
                throw mismatch("input string is too short for datetime format");
            reader.fixedWidth =
                    !part.unpadded()
                            && part.ordinal().isEmpty()
                            && i + 1 < parts.size()
                            && startsWithDigit(parts.get(i + 1));
            if (part.field().isEmpty()) reader.expect(part);
            else if (!part.field().equals("FX")) reader.readField(part);
        }
        if (!text.substring(reader.at).isBlank())
            throw mismatch("trailing characters remain in input string after datetime format");
        return reader.fields;
    }

    private void expect(TemplatePart literal) {
        if (!text.startsWith(literal.text(), at))
            throw mismatch(
                    "unmatched format "
                            + (literal.quoted() ? "character" : "separator")
                            + " \""
                            + literal.text()
                            + "\"");
        at += literal.text().length();
    }

    private static SqlException mismatch(String message) {
        return new SqlException(SqlState.INVALID_DATETIME_FORMAT, message);
    }

    private static boolean startsWithDigit(TemplatePart part) {
        return part.field().isEmpty()
                ? !part.text().isEmpty() && isDigit(part.text().charAt(0))
                : !WORDS.matcher(part.field()).matches();
    }

    private void readField(TemplatePart part) {
        fields.noteConvention(part.field());
        switch (part.field()) {
            case "YYYY", "IYYY" -> fields.setYear(part, number(part, 4), false);
            case "YYY", "IYY" -> readShortYear(part, 3);
            case "YY", "IY" -> readShortYear(part, 2);
            case "Y", "I" -> readShortYear(part, 1);
            case "Y,YYY" -> readYearWithComma(part);
            case "CC" -> fields.set(Field.CENTURY, part, number(part, 2));
            case "MM" -> fields.set(Field.MONTH, part, number(part, 2));
            case "MONTH" ->
                    fields.set(
                            Field.MONTH, part, word(part, CalendarNames.MONTHS, Integer.MAX_VALUE));
            case "MON" -> fields.set(Field.MONTH, part, word(part, CalendarNames.MONTHS, 3));
            case "RM" -> fields.set(Field.MONTH, part, word(part, ROMAN_MONTHS, Integer.MAX_VALUE));
            case "WW", "IW" -> fields.set(Field.WEEK, part, number(part, 2));
            case "W" -> fields.set(Field.WEEK_OF_MONTH, part, number(part, 1));
            case "DAY" -> fields.setWeekday(word(part, CalendarNames.WEEKDAYS, Integer.MAX_VALUE));
            case "DY" -> fields.setWeekday(word(part, CalendarNames.WEEKDAYS, 3));
            case "ID" -> fields.setWeekday(number(part, 1));
            case "D", "Q" -> number(part, 1);
            case "DD" -> fields.set(Field.DAY, part, number(part, 2));
            case "DDD", "IDDD" -> fields.set(Field.DAY_OF_YEAR, part, number(part, 3));
            case "J" -> fields.set(Field.JULIAN_DAY, part, number(part, 1));
            case "HH24", "HH12", "HH" -> fields.set(Field.HOUR, part, number(part, 2));
            case "MI" -> fields.set(Field.MINUTE, part, number(part, 2));
            case "SS" -> fields.set(Field.SECOND, part, number(part, 2));
            case "SSSS", "SSSSS" -> fields.set(Field.SECOND_OF_DAY, part, number(part, 4));
            case "MS" -> fields.set(Field.MILLISECOND, part, fraction(part, 3, 3));
            case "US" -> fields.set(Field.MICROSECOND, part, fraction(part, 6, 6));
            case "FF1", "FF2", "FF3", "FF4", "FF5", "FF6" -> {
                int digits = part.field().charAt(2) - '0';
                fields.set(Field.MICROSECOND, part, fraction(part, digits, 6));
                fields.roundTo(digits);
            }
            case "AM", "PM" -> fields.set(Field.AFTERNOON, part, oneOf(part, "AM", "PM"));
            case "A.M.", "P.M." -> fields.set(Field.AFTERNOON, part, oneOf(part, "A.M.", "P.M."));
            case "AD", "BC" -> fields.set(Field.BEFORE_CHRIST, part, oneOf(part, "AD", "BC"));
            case "A.D.", "B.C." ->
                    fields.set(Field.BEFORE_CHRIST, part, oneOf(part, "A.D.", "B.C."));
            case "TZH" -> readOffsetHours(part);
            case "TZM" -> fields.set(Field.OFFSET_MINUTES, part, number(part, 2));
            default -> throw part.unsupported();
        }
        at = Math.min(text.length(), at + part.ordinal().length());
        surplus = 0;
        skipBlanks();
    }

    private void readShortYear(TemplatePart part, int width) {
        int start = at;
        fields.setYear(part, number(part, width), width <= 2);
        if (at - start < 4) fields.moveYearNear2020();
    }

    private void readYearWithComma(TemplatePart part) {
        fixedWidth = false;
        int thousands = number(part, 1);
        if (!text.startsWith(",", at++) || Math.abs(thousands) > 1_000_000)
            throw invalid(part, text);
        fields.setYear(
                part, thousands * 1000 + integer(part, Math.min(text.length(), at + 3)), false);
    }

    /// A minus that a separator of the template has taken is still the sign, if the text has more
    /// separators than the template: `2024 -03` is west of Greenwich by `YYYY TZH`, but `2024-03`
    /// is not.
    private void readOffsetHours(TemplatePart part) {
        boolean signed = "+- ".indexOf(text.charAt(at)) >= 0;
        if (signed) at++;
        if ((signed || surplus > 0) && text.charAt(at - 1) == '-') fields.setWestOfGreenwich();
        fields.set(Field.OFFSET_HOURS, part, number(part, 2));
    }

    private void skip(int expected, boolean quoted) {
        if (at == text.length()) return;
        int found = text.codePointAt(at);
        boolean isSeparator = !quoted && expected < 0x80 && !Character.isLetterOrDigit(expected);
        if (exact || (isSeparator ? !Character.isLetterOrDigit(found) : surplus <= 0))
            at += Character.charCount(found);
        else surplus--;
    }

    private void skipBlanks() {
        for (; !exact && atBlank(); at++) surplus++;
    }

    private boolean atBlank() {
        return at < text.length() && Character.isWhitespace(text.charAt(at));
    }

    private int number(TemplatePart part, int width) {
        while (atBlank()) at++;
        if (!fixedWidth) return integer(part, text.length());
        int end = at + width;
        if (end > text.length())
            throw SqlErrors.of(
                            SqlState.INVALID_DATETIME_FORMAT,
                            "source string too short for \"%s\" formatting field",
                            part.text())
                    .withHint(
                            "If your source string is not fixed-width, try using the \"FM\" modifier.");
        int value = integer(part, end);
        if (at < end) throw invalid(part, text.substring(end - width, end));
        return value;
    }

    private int integer(TemplatePart part, int limit) {
        int start = at;
        if (at < limit && "+-".indexOf(text.charAt(at)) >= 0) at++;
        int firstDigit = at;
        while (at < limit && isDigit(text.charAt(at))) at++;
        if (at == firstDigit) throw invalid(part, text.substring(start, limit));
        try {
            return Integer.parseInt(text, start, at, 10);
        } catch (NumberFormatException _) {
            throw SqlErrors.of(
                    SqlState.DATETIME_FIELD_OVERFLOW,
                    "value for \"%s\" in source string is out of range",
                    part.text());
        }
    }

    /// Reads the digits after a decimal point: with a scale of 3, `5` is 500.
    private int fraction(TemplatePart part, int width, int scale) {
        int start = at;
        int digits = number(part, width);
        return digits * Math.powExact(10, Math.max(0, scale - (at - start)));
    }

    /// 0 if the first of the words comes next, 1 if the second does.
    private int oneOf(TemplatePart part, String first, String second) {
        return word(part, List.of(first, second), Integer.MAX_VALUE) - 1;
    }

    /// Returns the position, from 1, of the longest word whose first letters come next.
    private int word(TemplatePart part, List<String> words, int maxLetters) {
        int found = 0;
        int foundLength = 0;
        for (int i = 0; i < words.size(); i++) {
            int length = Math.min(maxLetters, words.get(i).length());
            if (length > foundLength && text.regionMatches(true, at, words.get(i), 0, length)) {
                found = i + 1;
                foundLength = length;
            }
        }
        if (found == 0) throw invalid(part, text.substring(at));
        at += foundLength;
        return found;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static SqlException invalid(TemplatePart part, String value) {
        return SqlErrors.of(
                SqlState.INVALID_DATETIME_FORMAT,
                "invalid value \"%s\" for \"%s\"",
                value,
                part.text());
    }
}
