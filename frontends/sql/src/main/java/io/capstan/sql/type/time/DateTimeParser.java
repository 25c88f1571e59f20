package io.capstan.sql.type.time;

import static io.capstan.sql.type.time.DateTimes.HOUR_MICROS;
import static io.capstan.sql.type.time.DateTimes.MINUTE_MICROS;
import static io.capstan.sql.type.time.DateTimes.SECOND_MICROS;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a date, a time and a zone from one text, in any order: ISO 8601, `1/8/1999` (month first),
/// `Jan 8, 1999 4:05 pm PST`, `1999.008` (day of the year), `J2451187` (Julian day), and words such
/// as `today`. Each type takes the parts that it needs.
public final class DateTimeParser {
    private static final int MAX_LENGTH = 128;
    private static final int MAX_OFFSET_HOURS = 15;
    private static final Pattern TOKEN =
            Pattern.compile(
                    "[\\s,;_\"'()\\[\\]{}]*+(?:"
                            + String.join(
                                    "|",
                                    "(?<date>(?:\\d++(?<mark>[-/.])(?:\\d++|[a-z]++)\\k<mark>\\d++"
                                            + "|[a-z]++(?<monthMark>[-/.])\\d++\\k<monthMark>\\d++"
                                            + "|\\d{4}[-/]\\d{3}(?!\\d))):?",
                                    "(?:t ?)?(?<hour>\\d++):(?<minute>\\d*+)(?::(?<second>\\d*+))?(?<secondFraction>\\.\\d*+)?",
                                    "(?<prefix>t|j|jd|julian)? ?(?<number>\\d++)(?<fraction>\\.\\d++)?",
                                    "(?<offset>[+-] ?\\d[\\d:]*+)",
                                    "(?<word>[a-z]{3}\\d[a-z]dt|(?:gmt|utc)\\d++|-?[a-z]++(?:[/+\\-][\\w/+\\-:]++)?)",
                                    "$")
                            + ")");

    private final String text;
    private final String typeName;
    private final ZoneId sessionZone;
    private final LongSupplier nowUnixMicros;
    private final List<String> dateNumbers = new ArrayList<>();
    private int namedMonth;
    private boolean beforeChrist;
    private @Nullable Long namedDate;
    private @Nullable Long time;
    private @Nullable LongFunction<ZoneId> zoneForLocal;

    public DateTimeParser(
            String text, String typeName, ZoneId sessionZone, LongSupplier nowUnixMicros) {
        this.text = text;
        this.typeName = typeName;
        this.sessionZone = sessionZone;
        this.nowUnixMicros = nowUnixMicros;
        String tokens = text.strip().toLowerCase(Locale.ROOT);
        if (tokens.length() > MAX_LENGTH) throw invalid();
        Matcher token = TOKEN.matcher(tokens);
        for (int at = 0; at < tokens.length(); at = token.end()) {
            if (!token.region(at, tokens.length()).lookingAt()) throw invalid();
            read(token);
        }
    }

    public long date() {
        if (namedDate != null && dateNumbers.isEmpty()) return namedDate;
        if (namedDate == null && hasDayOfYear()) return dayOfYear();
        if (namedMonth == 0 && startsWithImpossibleMonth()) throw overflow();
        if (namedDate != null || dateNumbers.size() != (namedMonth == 0 ? 3 : 2)) throw invalid();
        var numbers = new ArrayList<>(dateNumbers);
        int year =
                year(
                        numbers.getFirst().length() > 2
                                ? numbers.removeFirst()
                                : numbers.removeLast());
        int month = namedMonth == 0 ? integer(numbers.getFirst()) : namedMonth;
        try {
            return DateTimes.checkDate(
                    DateTimes.date(LocalDate.of(year, month, integer(numbers.getLast()))));
        } catch (DateTimeException _) {
            throw overflow();
        }
    }

    public long time() {
        if (time == null) throw invalid();
        if (!dateNumbers.isEmpty()) DateTimes.checkDate(date());
        return time;
    }

    public ZonedTime zonedTime() {
        long local = DateTimes.timestamp(hasDate() ? date() : today(), time());
        ZoneId zone = zoneForLocal == null ? sessionZone : zoneForLocal.apply(local);
        return new ZonedTime(
                time(), (int) ((local - DateTimes.toInstant(local, zone)) / SECOND_MICROS));
    }

    public long timestamp() {
        return DateTimes.timestamp(date(), time == null ? 0 : time);
    }

    public long instant() {
        long local = timestamp();
        return DateTimes.toInstant(
                local, zoneForLocal == null ? sessionZone : zoneForLocal.apply(local));
    }

    private boolean hasDayOfYear() {
        return namedMonth == 0
                && dateNumbers.size() == 2
                && dateNumbers.getFirst().length() > 2
                && dateNumbers.getLast().length() == 3;
    }

    private long dayOfYear() {
        int day = integer(dateNumbers.getLast());
        if (day < 1 || day > 366) throw invalid();
        return DateTimes.checkDate(DateTimes.date(year(dateNumbers.getFirst()), 1, 1) + day - 1);
    }

    private boolean hasDate() {
        return namedDate != null
                || hasDayOfYear()
                || dateNumbers.size() == (namedMonth == 0 ? 3 : 2);
    }

    private boolean startsWithImpossibleMonth() {
        if (dateNumbers.isEmpty() || dateNumbers.getFirst().length() > 2) return false;
        int month = integer(dateNumbers.getFirst());
        return month < 1 || month > 12;
    }

    private void read(Matcher token) {
        if (token.group("date") != null) readDate(token.group("date"));
        else if (token.group("hour") != null) readTime(token);
        else if (token.group("number") != null) {
            String fraction = Objects.requireNonNullElse(token.group("fraction"), "");
            if (Objects.toString(token.group("prefix")).startsWith("j"))
                readJulianDay(token.group("number"), fraction);
            else readNumber(token.group("number"), fraction);
        } else if (token.group("offset") != null) readOffset(token.group("offset"));
        else if (token.group("word") != null) readWord(token.group("word"));
    }

    /// Two numbers are hours and minutes, but with a fraction they are minutes and seconds.
    private void readTime(Matcher token) {
        String minute = "0" + token.group("minute");
        String fraction = Objects.requireNonNullElse(token.group("secondFraction"), "");
        if (token.group("second") != null)
            setTime(token.group("hour"), minute, "0" + token.group("second") + fraction);
        else if (fraction.isEmpty()) setTime(token.group("hour"), minute, "0");
        else setTime("0", token.group("hour"), minute + fraction);
    }

    private void readJulianDay(String digits, String fraction) {
        if (hasDate()) throw invalid();
        namedDate = DateTimes.checkDate(DateTimes.FIRST_DATE + integer(digits));
        if (!fraction.isEmpty())
            time = (long) (Double.parseDouble(fraction) * DateTimes.DAY_MICROS);
    }

    private void readDate(String date) {
        for (String part : date.replace('/', '-').replace('.', '-').split("-", -1)) {
            if (Character.isDigit(part.charAt(0))) dateNumbers.add(part);
            else if (!readMonth(part)) throw invalid();
        }
    }

    /// Digits without separators are a time, a whole date or one part of a date.
    private void readNumber(String digits, String fraction) {
        int length = digits.length();
        if ((hasDate() || typeName.equals("time")) && (length == 4 || length == 6))
            setTime(
                    digits.substring(0, 2),
                    digits.substring(2, 4),
                    "0" + digits.substring(4) + fraction);
        else if (!fraction.isEmpty()) {
            dateNumbers.addAll(List.of(digits, fraction.substring(1)));
            if (!hasDayOfYear()) throw invalid();
        } else if (dateNumbers.isEmpty() && length == 6)
            dateNumbers.addAll(
                    List.of(digits.substring(2, 4), digits.substring(4), digits.substring(0, 2)));
        else if (dateNumbers.isEmpty() && length > 6)
            dateNumbers.addAll(
                    List.of(
                            digits.substring(0, length - 4),
                            digits.substring(length - 4, length - 2),
                            digits.substring(length - 2)));
        else dateNumbers.add(digits);
    }

    private void readOffset(String offset) {
        String digits = offset.substring(1).strip();
        String[] parts = (digits + ":0:0").split(":", -1);
        boolean compact = !digits.contains(":") && digits.length() > 2;
        int hours = compact ? integer(digits) / 100 : integer(parts[0]);
        int minutes = compact ? integer(digits) % 100 : integer("0" + parts[1]);
        int seconds = integer("0" + parts[2]);
        if (hours > MAX_OFFSET_HOURS || minutes > 59 || seconds > 59)
            throw new SqlException(
                    SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range: \"" + text + "\"");
        setZone(
                ZoneOffset.ofTotalSeconds(
                        (offset.startsWith("-") ? -1 : 1)
                                * (hours * 3600 + minutes * 60 + seconds)));
    }

    private void readWord(String word) {
        switch (word) {
            case "infinity" -> namedDate = DateTimes.INFINITY;
            case "-infinity" -> namedDate = DateTimes.MINUS_INFINITY;
            case "epoch" -> setInstant(DateTimes.fromUnixMicros(0), ZoneOffset.UTC);
            case "now" -> setInstant(now(), sessionZone);
            case "today" -> namedDate = today();
            case "tomorrow" -> namedDate = today() + 1;
            case "yesterday" -> namedDate = today() - 1;
            case "allballs" -> time = 0L;
            case "am" -> setHalfOfDay(0);
            case "pm" -> setHalfOfDay(12 * HOUR_MICROS);
            case "bc" -> beforeChrist = true;
            case "dst" -> addSummerTime();
            case "ad", "at", "on", "weds" -> {}
            default -> {
                if (readMonth(word) || CalendarNames.numberOf(word, CalendarNames.WEEKDAYS) != 0)
                    return;
                if (word.contains("/")) setZone(TimeZones.named(word));
                else if (TimeZones.find(word).isEmpty()) throw invalid();
                else setZoneForLocal(local -> TimeZones.forLocal(word, local));
            }
        }
    }

    private boolean readMonth(String word) {
        if (namedMonth != 0) return false;
        namedMonth = CalendarNames.numberOf(word, CalendarNames.MONTHS);
        return namedMonth != 0;
    }

    private void setTime(String hour, String minute, String second) {
        if (time != null) throw invalid();
        double seconds = Double.parseDouble(second);
        if (integer(minute) > 59 || seconds >= 61) throw overflow();
        time =
                integer(hour) * HOUR_MICROS
                        + integer(minute) * MINUTE_MICROS
                        + (long) Math.rint(seconds * SECOND_MICROS);
        if (time > DateTimes.DAY_MICROS) throw overflow();
    }

    private void setHalfOfDay(long start) {
        if (time == null) throw invalid();
        if (time / HOUR_MICROS > 12) throw overflow();
        time = start + time % (12 * HOUR_MICROS);
    }

    private void setInstant(long instant, ZoneId seenFrom) {
        long local = DateTimes.toLocal(instant, seenFrom);
        namedDate = DateTimes.dateOf(local);
        time = DateTimes.timeOf(local);
        setZone(ZoneOffset.ofTotalSeconds(DateTimes.offsetSeconds(instant, seenFrom)));
    }

    private void addSummerTime() {
        if (zoneForLocal == null
                || !(zoneForLocal.apply(0) instanceof ZoneOffset standard)
                || standard.getTotalSeconds() > MAX_OFFSET_HOURS * 3600) throw invalid();
        zoneForLocal = _ -> ZoneOffset.ofTotalSeconds(standard.getTotalSeconds() + 3600);
    }

    private void setZone(ZoneId zone) {
        setZoneForLocal(_ -> zone);
    }

    private void setZoneForLocal(LongFunction<ZoneId> found) {
        if (zoneForLocal != null) throw invalid();
        zoneForLocal = found;
    }

    private long now() {
        return DateTimes.fromUnixMicros(nowUnixMicros.getAsLong());
    }

    private long today() {
        return DateTimes.dateOf(DateTimes.toLocal(now(), sessionZone));
    }

    private int year(String digits) {
        int year = integer(digits);
        if (digits.length() <= 2 && !beforeChrist) return year + (year < 70 ? 2000 : 1900);
        if (year == 0) throw overflow();
        return beforeChrist ? 1 - year : year;
    }

    private int integer(String digits) {
        if (digits.isEmpty()) throw invalid();
        if (digits.length() > 9) throw overflow();
        return Integer.parseInt(digits);
    }

    private SqlException invalid() {
        return new SqlException(
                SqlState.INVALID_DATETIME_FORMAT,
                "invalid input syntax for type " + typeName + ": \"" + text + "\"");
    }

    private SqlException overflow() {
        return new SqlException(
                SqlState.DATETIME_FIELD_OVERFLOW,
                "date/time field value out of range: \"" + text + "\"");
    }
}
