package io.capstan.cql.type;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses and prints timestamps, dates and times. A timestamp without a zone is in UTC.
public final class Temporals {
    public static final long MILLIS_PER_DAY = 86_400_000;

    /// A date is an unsigned count of days, in whose middle lies 1970-01-01.
    private static final long EPOCH_DAY = 1L << 31;

    private static final Pattern WHOLE = Pattern.compile("-?\\d+");
    private static final Pattern TIMESTAMP =
            Pattern.compile(
                    "([+-]?\\d{1,9})-(\\d\\d?)-(\\d\\d?)(?:[ T](\\d\\d?):(\\d\\d?)(?::(\\d\\d?)(?:\\.(\\d{1,9}))?)?)? ?([A-Za-z+-].*)?");
    private static final Pattern TIME = Pattern.compile("(\\d+):(\\d+):(\\d+)(?:\\.(\\d{1,9}))?");

    private Temporals() {}

    public static long epochDay(Bytes date) {
        return Integer.toUnsignedLong(date.intAt(0)) - EPOCH_DAY;
    }

    public static Bytes date(long epochDay) {
        return Numbers.ofInt((int) (epochDay + EPOCH_DAY));
    }

    static long parseTimestamp(String text) {
        try {
            if (WHOLE.matcher(text).matches()) return Long.parseLong(text);
            Matcher match = TIMESTAMP.matcher(text);
            check(match.matches(), "Unable to parse a date/time from '{}'", text);
            var local =
                    LocalDateTime.of(
                            field(match, 1),
                            field(match, 2),
                            field(match, 3),
                            field(match, 4),
                            field(match, 5),
                            field(match, 6),
                            fraction(match.group(7)));
            ZoneId zone =
                    match.group(8) == null
                            ? ZoneOffset.UTC
                            : ZoneId.of(match.group(8), ZoneId.SHORT_IDS);
            return local.atZone(zone).toInstant().toEpochMilli();
        } catch (NumberFormatException _) {
            throw invalid("Unable to make long (for date) from: '{}'", text);
        } catch (DateTimeException | ArithmeticException _) {
            throw invalid("Unable to parse a date/time from '{}'", text);
        }
    }

    static Bytes parseDate(String text) {
        if (WHOLE.matcher(text).matches()) {
            check(
                    text.length() < 12 && Long.parseLong(text) >>> 32 == 0,
                    "Unable to make unsigned int (for date) from: '{}'",
                    text);
            return Numbers.ofWidth(Long.parseLong(text), 4);
        }
        try {
            long day = LocalDate.parse(text).toEpochDay();
            check(
                    day >= -EPOCH_DAY,
                    "Input date {} is less than min supported date -5877641-06-23",
                    text);
            check(
                    day < EPOCH_DAY,
                    "Input date {} is greater than max supported date +5881580-07-11",
                    text);
            return date(day);
        } catch (DateTimeException _) {
            throw invalid("Unable to coerce '{}' to a formatted date (long)", text);
        }
    }

    static long parseTime(String text) {
        try {
            if (WHOLE.matcher(text).matches())
                return LocalTime.ofNanoOfDay(Long.parseLong(text)).toNanoOfDay();
            Matcher match = TIME.matcher(text.strip());
            if (match.matches())
                return LocalTime.of(
                                field(match, 1),
                                field(match, 2),
                                field(match, 3),
                                fraction(match.group(4)))
                        .toNanoOfDay();
        } catch (DateTimeException | NumberFormatException _) {
            if (WHOLE.matcher(text).matches())
                throw invalid("Unable to make long (for time) from: '{}'", text);
        }
        throw invalid("(TimeType) Unable to coerce '{}' to a formatted time (long)", text);
    }

    static String timestampText(long millis) {
        return DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                .format(Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
    }

    static String timeText(long nanos) {
        long seconds = nanos / 1_000_000_000;
        return String.format(
                Locale.ROOT,
                "%02d:%02d:%02d.%09d",
                seconds / 3600,
                seconds / 60 % 60,
                seconds % 60,
                nanos % 1_000_000_000);
    }

    private static int field(Matcher match, int group) {
        return match.group(group) == null ? 0 : Integer.parseInt(match.group(group));
    }

    private static int fraction(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt((digits + "00000000").substring(0, 9));
    }
}
