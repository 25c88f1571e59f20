package io.capstan.sql.type.time;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds time zones by name, in any letter case. The rules come from the JDK's zone database.
public final class TimeZones {
    private static final int MAX_OFFSET_SECONDS = 18 * 3600;
    private static final Pattern HOURS = Pattern.compile("[+-]?\\d{1,2}(\\.\\d{1,6})?");

    /// In this form, as in `UTC+3`, positive offsets are *west* of Greenwich.
    private static final Pattern POSIX =
            Pattern.compile(
                    "(?:[a-zA-Z]*+|<[^>]*+>)([+-]?)(\\d{1,2})(?::([0-5]\\d))?(?::([0-5]\\d))?");

    private static final List<String> REGIONS =
            ZoneId.getAvailableZoneIds().stream().sorted(String.CASE_INSENSITIVE_ORDER).toList();

    private TimeZones() {}

    /// Reads the setting `TimeZone`, where a plain number counts hours east of Greenwich.
    public static ZoneId parse(String setting) {
        Optional<ZoneId> zone =
                HOURS.matcher(setting).matches()
                        ? fixed((int) (Double.parseDouble(setting) * 3600))
                        : region(setting).or(() -> find(setting));
        return zone.orElseThrow(() ->
                new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "invalid value for parameter \"TimeZone\": \"" + setting + "\""));
    }

    /// Reads the zone of `AT TIME ZONE` or of a literal.
    public static ZoneId named(String name) {
        return find(name)
                .orElseThrow(() ->
                        new SqlException(
                                SqlState.INVALID_PARAMETER_VALUE,
                                "time zone \"" + name + "\" not recognized"));
    }

    static Optional<ZoneId> find(String name) {
        return abbreviation(name).or(() -> region(name)).or(() -> posix(name));
    }

    private static Optional<ZoneId> region(String name) {
        int index = Collections.binarySearch(REGIONS, name, String.CASE_INSENSITIVE_ORDER);
        return index < 0 ? Optional.empty() : Optional.of(ZoneId.of(REGIONS.get(index)));
    }

    private static Optional<ZoneId> posix(String name) {
        Matcher matcher = POSIX.matcher(name);
        if (!matcher.matches()) return Optional.empty();
        int seconds = 0;
        for (int group = 2; group <= 4; group++)
            seconds =
                    seconds * 60
                            + (matcher.group(group) == null
                                    ? 0
                                    : Integer.parseInt(matcher.group(group)));
        return fixed(matcher.group(1).equals("-") ? seconds : -seconds);
    }

    private static Optional<ZoneId> abbreviation(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "hst" -> hours(-10);
            case "akst" -> hours(-9);
            case "pst", "akdt" -> hours(-8);
            case "mst", "pdt" -> hours(-7);
            case "cst", "mdt" -> hours(-6);
            case "est", "cdt" -> hours(-5);
            case "ast", "edt" -> hours(-4);
            case "z", "zulu", "ut", "utc", "gmt", "wet" -> hours(0);
            case "cet", "met", "bst" -> hours(1);
            case "cest", "eet", "sast" -> hours(2);
            case "eest", "eat" -> hours(3);
            case "hkt", "awst" -> hours(8);
            case "jst", "kst" -> hours(9);
            case "aest" -> hours(10);
            case "aedt" -> hours(11);
            case "nzst" -> hours(12);
            case "nzdt" -> hours(13);
            default -> Optional.empty();
        };
    }

    private static Optional<ZoneId> hours(int hours) {
        return fixed(hours * 3600);
    }

    private static Optional<ZoneId> fixed(int seconds) {
        return Math.abs(seconds) > MAX_OFFSET_SECONDS
                ? Optional.empty()
                : Optional.of(ZoneOffset.ofTotalSeconds(seconds));
    }
}
