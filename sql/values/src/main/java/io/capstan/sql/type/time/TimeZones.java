package io.capstan.sql.type.time;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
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

    /// Such as `CET-1CEST,M3.5.0,M10.5.0/3`.
    private static final Pattern OWN_RULES =
            Pattern.compile("[a-zA-Z]{3,}+[+-]?\\d[\\d:]*+[a-zA-Z]{3,}+[-+\\d:]*+(,.*)?");

    private static final List<String> REGIONS =
            ZoneId.getAvailableZoneIds().stream().sorted(String.CASE_INSENSITIVE_ORDER).toList();

    private TimeZones() {}

    public static List<String> regions() {
        return REGIONS.stream().filter(name -> !name.startsWith("SystemV/")).toList();
    }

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

    /// Reads the zone of `AT TIME ZONE` or of a literal, to convert this instant. `MSK` is Moscow's
    /// time without its summer time, for which the JDK has no zone.
    public static ZoneId forInstant(String name, long instant) {
        ZoneId zone = named(name);
        if (!name.equalsIgnoreCase("msk") || !DateTimes.isFinite(instant)) return zone;
        int seconds =
                zone.getRules().getStandardOffset(DateTimes.javaInstant(instant)).getTotalSeconds();
        return ZoneOffset.ofHours(seconds == 4 * 3600 ? 4 : 3);
    }

    /// Like [#forInstant], to convert a local time.
    public static ZoneId forLocal(String name, long local) {
        return name.equalsIgnoreCase("msk")
                ? forInstant(name, DateTimes.toInstant(local, named(name)))
                : named(name);
    }

    static ZoneId named(String name) {
        return find(name)
                .orElseThrow(() ->
                        new SqlException(
                                SqlState.INVALID_PARAMETER_VALUE,
                                "time zone \"" + name + "\" not recognized"));
    }

    static Optional<ZoneId> find(String name) {
        return ZoneAbbreviations.find(name).or(() -> region(name)).or(() -> posix(name));
    }

    private static Optional<ZoneId> region(String name) {
        int index = Collections.binarySearch(REGIONS, name, String.CASE_INSENSITIVE_ORDER);
        return index < 0 ? Optional.empty() : Optional.of(ZoneId.of(REGIONS.get(index)));
    }

    private static Optional<ZoneId> posix(String name) {
        Matcher matcher = POSIX.matcher(name);
        if (OWN_RULES.matcher(name).matches())
            throw SqlException.unsupported("a time zone with its own rules for summer time");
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

    private static Optional<ZoneId> fixed(int seconds) {
        return Math.abs(seconds) > MAX_OFFSET_SECONDS
                ? Optional.empty()
                : Optional.of(ZoneOffset.ofTotalSeconds(seconds));
    }
}
