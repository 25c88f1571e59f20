package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.INTERVAL;
import static io.capstan.sql.type.SqlType.TEXT;

import io.capstan.sql.type.Texts;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.TimeZones;
import io.capstan.sql.type.time.ZoneAbbreviations;
import java.time.ZoneId;
import java.util.List;

/// `pg_timezone_names` and `pg_timezone_abbrevs`, as of the start of the transaction.
final class TimeZoneViews {
    private record Zone(String name, ZoneId id, long instant) {
        Interval offset() {
            return new Interval(
                    0, 0, DateTimes.offsetSeconds(instant, id) * DateTimes.SECOND_MICROS);
        }

        boolean isSummerTime() {
            return id.getRules().isDaylightSavings(DateTimes.javaInstant(instant));
        }
    }

    private TimeZoneViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                SystemTable.<Zone>inPgCatalog(
                                "pg_timezone_names",
                                12_122,
                                objects ->
                                        TimeZones.regions().stream()
                                                .map(name ->
                                                        new Zone(
                                                                name,
                                                                ZoneId.of(name),
                                                                now(objects))))
                        .column("name", TEXT, Zone::name)
                        .column("abbrev", TEXT, zone -> ZoneAbbreviations.at(zone.instant, zone.id))
                        .column("utc_offset", INTERVAL, Zone::offset)
                        .column("is_dst", BOOL, Zone::isSummerTime)
                        .build(),
                SystemTable.<Zone>inPgCatalog(
                                "pg_timezone_abbrevs",
                                12_118,
                                objects ->
                                        ZoneAbbreviations.names().stream()
                                                .map(name ->
                                                        new Zone(
                                                                name,
                                                                TimeZones.forInstant(
                                                                        name, now(objects)),
                                                                now(objects))))
                        .column("abbrev", TEXT, zone -> Texts.upper(zone.name))
                        .column("utc_offset", INTERVAL, Zone::offset)
                        .column(
                                "is_dst",
                                BOOL,
                                zone ->
                                        zone.isSummerTime()
                                                || ZoneAbbreviations.isSummerTime(zone.name))
                        .build());
    }

    private static long now(CatalogObjects objects) {
        return DateTimes.fromUnixMicros(objects.session().transactionUnixMicros());
    }
}
