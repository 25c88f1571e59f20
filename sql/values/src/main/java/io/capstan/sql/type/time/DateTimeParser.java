package io.capstan.sql.type.time;

import static io.capstan.sql.type.time.DateTimeParts.DATE;
import static io.capstan.sql.type.time.DateTimeParts.DAY;
import static io.capstan.sql.type.time.DateTimeParts.HOUR;
import static io.capstan.sql.type.time.DateTimeParts.MONTH;
import static io.capstan.sql.type.time.DateTimeParts.SUMMER_TIME;
import static io.capstan.sql.type.time.DateTimeParts.TIME;
import static io.capstan.sql.type.time.DateTimeParts.ZONE;
import static io.capstan.sql.type.time.DateTimes.DAY_MICROS;
import static io.capstan.sql.type.time.DateTimes.SECOND_MICROS;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.time.DateTimeToken.Kind;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a date, a time and a zone from one text, in any order: ISO 8601, `1/8/1999` (in the order
/// of `DateStyle`), `Jan 8, 1999 4:05 pm PST`, `1999.008` (day of the year), `J2451187` (Julian
/// day), and words such as `today`. Each type takes the parts that it needs. An object reads once.
///
/// PostgreSQL's manual, B.1.
public final class DateTimeParser {
    private static final int MAX_LENGTH = 150;
    private static final int MAX_OFFSET_HOURS = 15;

    private final List<DateTimeToken> tokens;
    private final DateTimeParts parts;
    private final ZoneId sessionZone;
    private final LongSupplier nowUnixMicros;

    /// Whether a time is wanted, so that digits are rather a time than a date.
    private boolean wantsTime;

    /// A word such as `y` or `t` that says what the next number is; else empty.
    private String label = "";

    private @Nullable Long special;
    private @Nullable ZoneId zone;
    private @Nullable String zoneName;
    private boolean isRegion;
    private boolean addsHour;

    public DateTimeParser(
            String text,
            String typeName,
            DateStyle.Order order,
            ZoneId sessionZone,
            LongSupplier nowUnixMicros) {
        this.sessionZone = sessionZone;
        this.nowUnixMicros = nowUnixMicros;
        parts = new DateTimeParts(text, typeName, order);
        tokens = text.strip().length() > MAX_LENGTH ? List.of() : DateTimeToken.split(text);
    }

    public long date() {
        readAll();
        if (special != null) return DateTimes.dateOf(special);
        long date = parts.date();
        return inRange("date", () -> DateTimes.checkDate(date));
    }

    public long time() {
        wantsTime = true;
        readAll();
        parts.checkTime();
        boolean needsDate =
                parts.hasAny(DATE)
                        ? !parts.has(ZONE)
                        : isRegion && !Objects.requireNonNull(zone).getRules().isFixedOffset();
        if (!parts.has(TIME) || (needsDate && !parts.has(DATE))) throw parts.invalid();
        return parts.time();
    }

    public ZonedTime zonedTime() {
        long time = time();
        long local = DateTimes.timestamp(parts.has(DATE) ? parts.date() : today(), time);
        return new ZonedTime(time, offsetSeconds(local));
    }

    public long timestamp() {
        return timestamp(false);
    }

    public long instant() {
        return timestamp(true);
    }

    private long timestamp(boolean zoned) {
        readAll();
        if (special != null) return special;
        // Just outside the range, the zone can still bring it back.
        long date =
                Math.clamp(
                        parts.date(), DateTimes.FIRST_DATE - 2, DateTimes.LAST_TIMESTAMP_DATE + 2);
        long local = date * DAY_MICROS + parts.time();
        return inRange(
                "timestamp",
                () ->
                        DateTimes.checkTimestamp(
                                zoned ? local - offsetSeconds(local) * SECOND_MICROS : local));
    }

    private long inRange(String typeName, LongSupplier value) {
        try {
            return value.getAsLong();
        } catch (SqlException _) {
            throw parts.error(SqlState.DATETIME_FIELD_OVERFLOW, typeName + " out of range");
        }
    }

    private int offsetSeconds(long local) {
        ZoneId chosen =
                zoneName != null
                        ? TimeZones.forLocal(zoneName, local)
                        : Objects.requireNonNullElse(zone, sessionZone);
        return DateTimes.localOffsetSeconds(local, chosen) + (addsHour ? 3600 : 0);
    }

    private void readAll() {
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i).text();
            switch (tokens.get(i).kind()) {
                case DATE -> readDateOrZone(token, i);
                case TIME -> {
                    takeTimeLabel();
                    parts.readTime(token);
                }
                case SIGNED -> readOffset(token);
                case NUMBER -> readNumber(token, i);
                case WORD -> readWord(token, i);
            }
        }
        parts.finish();
        if (addsHour && (isRegion || !(zone instanceof ZoneOffset))) throw parts.invalid();
    }

    private void readDateOrZone(String token, int index) {
        boolean isDate =
                wantsTime
                        ? index == 0
                                && tokens.size() > 1
                                && (tokens.getLast().kind() == Kind.DATE
                                        || tokens.get(1).kind() == Kind.TIME)
                        : label.isEmpty() && !parts.has(MONTH | DAY);
        int minus = token.indexOf('-');
        if (isDate) parts.readDate(token);
        else if (label.isEmpty() && !DateTimeToken.isDigit(token.charAt(0)))
            setRegion(TimeZones.named(token));
        else if (minus < 0 || parts.has(TIME)) throw parts.invalid();
        else {
            readOffset(token.substring(minus));
            if (label.startsWith("j")) readLabelled(token.substring(0, minus) + ".0");
            else if (takeTimeLabel() || wantsTime) parts.readCompactTime(token.substring(0, minus));
            else parts.readCompact(token.substring(0, minus));
        }
    }

    private boolean takeTimeLabel() {
        if (label.isEmpty()) return false;
        if (!label.equals("t")) throw parts.invalid();
        label = "";
        return true;
    }

    private void readNumber(String digits, int index) {
        int point = digits.indexOf('.');
        if (!label.isEmpty()) readLabelled(digits);
        else if (point >= 0
                && (wantsTime
                        ? index == 0 && tokens.getLast().kind() == Kind.DATE
                        : !parts.hasAny(DATE))) parts.readDate(digits);
        else if (wantsTime) parts.readCompactTime(digits);
        else if (point > 2 || (digits.length() >= 6 && !(parts.hasAny(DATE) && parts.hasAny(TIME))))
            parts.readCompact(digits);
        else parts.readNumber(digits);
    }

    private void readLabelled(String digits) {
        String meaning = label.equals("m") && parts.has(MONTH | HOUR) ? "mm" : label;
        label = "";
        switch (meaning) {
            case "y" -> parts.year = claimed(DateTimeParts.YEAR, digits);
            case "m" -> parts.month = claimed(MONTH, digits);
            case "d" -> parts.day = claimed(DAY, digits);
            case "h" -> parts.hour = claimed(HOUR, digits);
            case "mm" -> parts.minute = claimed(DateTimeParts.MINUTE, digits);
            case "s" -> {
                parts.claim(DateTimeParts.SECOND);
                parts.secondMicros = parts.micros(digits);
            }
            case "t" -> parts.readCompactTime(digits);
            case "j", "jd", "julian" -> {
                parts.setDate(DateTimes.FIRST_DATE + parts.integer(digits.split("\\.", -1)[0]));
                if (digits.contains("."))
                    parts.setTime((long) (parts.fraction(digits) * DAY_MICROS));
            }
            default -> throw parts.invalid();
        }
    }

    private int claimed(int part, String digits) {
        parts.claim(part);
        return parts.integer(digits);
    }

    private void readOffset(String offset) {
        String digits = offset.substring(1).replaceFirst("[.-].*", "");
        String[] numbers = (digits + ":0:0").split(":", -1);
        boolean compact =
                !digits.contains(":")
                        && digits.length() == offset.length() - 1
                        && digits.length() > 2;
        double first = Double.parseDouble("0" + numbers[0].replaceAll("\\D", ""));
        int hours = (int) (compact ? first / 100 : first);
        int minutes =
                (int)
                        (compact
                                ? first % 100
                                : Double.parseDouble("0" + numbers[1].replaceAll("\\D", "")));
        int seconds = (int) Double.parseDouble("0" + numbers[2].replaceAll("\\D", ""));
        if (hours > MAX_OFFSET_HOURS || minutes > 59 || seconds > 59)
            throw parts.error(
                    SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range");
        if (!offset.matches("[+-]\\d+(:\\d*){0,2}")) throw parts.invalid();
        setZone(
                ZoneOffset.ofTotalSeconds(
                        (offset.startsWith("-") ? -1 : 1)
                                * (hours * 3600 + minutes * 60 + seconds)));
    }

    private void readWord(String word, int index) {
        switch (word) {
            case "infinity" -> setSpecial(DateTimes.INFINITY);
            case "-infinity" -> setSpecial(DateTimes.MINUS_INFINITY);
            case "epoch" -> setSpecial(DateTimes.fromUnixMicros(0));
            case "now" -> setNow();
            case "today" -> forDates().setDate(today());
            case "tomorrow" -> forDates().setDate(today() + 1);
            case "yesterday" -> forDates().setDate(today() - 1);
            case "allballs" -> {
                parts.setTime(0);
                setZone(ZoneOffset.UTC);
            }
            case "am", "pm" ->
                    parts.afternoon = claimed(DateTimeParts.HALF_OF_DAY, word.equals("pm"));
            case "ad", "bc" -> parts.beforeChrist = claimed(DateTimeParts.ERA, word.equals("bc"));
            case "dst" -> addsHour = claimed(SUMMER_TIME, true);
            case "at", "on" -> {}
            case "y", "m", "d", "h", "mm", "s", "j", "jd", "julian" -> label = word;
            case "t" -> {
                boolean timeFollows =
                        index + 1 < tokens.size()
                                && DateTimeToken.isDigit(tokens.get(index + 1).text().charAt(0));
                if (!timeFollows || !(wantsTime || parts.has(DATE))) throw parts.invalid();
                label = word;
            }
            default -> readName(word);
        }
    }

    private boolean claimed(int part, boolean value) {
        parts.claim(part);
        return value;
    }

    private void readName(String word) {
        Optional<ZoneId> abbreviated = ZoneAbbreviations.find(word);
        if (abbreviated.isPresent()) {
            if (ZoneAbbreviations.isSummerTime(word)) parts.claim(SUMMER_TIME);
            setZone(abbreviated.get());
            zoneName = word;
        } else if (CalendarNames.numberOf(word, CalendarNames.MONTHS) != 0)
            forDates().setMonthByName(CalendarNames.numberOf(word, CalendarNames.MONTHS));
        else if (CalendarNames.numberOf(word, CalendarNames.WEEKDAYS) != 0)
            forDates().claim(DateTimeParts.WEEKDAY);
        else setRegion(TimeZones.find(word).orElseThrow(parts::invalid));
    }

    private DateTimeParts forDates() {
        if (wantsTime) throw parts.invalid();
        return parts;
    }

    private void setSpecial(long timestamp) {
        forDates().claim(DateTimeParts.SPECIAL);
        special = timestamp;
    }

    private void setNow() {
        long local = DateTimes.toLocal(now(), sessionZone);
        parts.setTime(DateTimes.timeOf(local));
        if (wantsTime) return;
        parts.setDate(DateTimes.dateOf(local));
        setZone(ZoneOffset.ofTotalSeconds(DateTimes.offsetSeconds(now(), sessionZone)));
    }

    private void setRegion(ZoneId region) {
        setZone(region);
        isRegion = true;
    }

    private void setZone(ZoneId found) {
        parts.claim(ZONE);
        zone = found;
    }

    private long now() {
        return DateTimes.fromUnixMicros(nowUnixMicros.getAsLong());
    }

    private long today() {
        return DateTimes.dateOf(DateTimes.toLocal(now(), sessionZone));
    }
}
