package io.capstan.sql.type.time;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Integers;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.util.EnumSet;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The setting `DateStyle`: how dates are printed, and in which order `01/02/03` is read.
public record DateStyle(Layout layout, Order order) {
    public static final DateStyle DEFAULT = new DateStyle(Layout.ISO, Order.MDY);

    /// `2024-12-17`, `12/17/2024`, `12-17-2024` and `17.12.2024`.
    public enum Layout {
        ISO,
        SQL,
        POSTGRES,
        GERMAN
    }

    /// The order of year, month and day.
    public enum Order {
        MDY,
        DMY,
        YMD
    }

    /// The style after a `SET`, which may name only one of its halves.
    public DateStyle with(String setting) {
        var layouts = EnumSet.noneOf(Layout.class);
        var orders = EnumSet.noneOf(Order.class);
        DateStyle base = this;
        for (String item : setting.isBlank() ? new String[0] : setting.split(",", -1)) {
            String word = item.strip().replace("\"", "").toUpperCase(Locale.ROOT);
            switch (word.replaceFirst("^(POSTGRES|EURO|NONEURO).*", "$1")) {
                case "ISO", "SQL", "GERMAN" -> layouts.add(Layout.valueOf(word));
                case "POSTGRES" -> layouts.add(Layout.POSTGRES);
                case "YMD" -> orders.add(Order.YMD);
                case "DMY", "EURO" -> orders.add(Order.DMY);
                case "MDY", "US", "NONEURO" -> orders.add(Order.MDY);
                case "DEFAULT" -> base = DEFAULT;
                default ->
                        throw invalid(
                                setting,
                                "Unrecognized key word: \""
                                        + word.toLowerCase(Locale.ROOT)
                                        + "\".");
            }
        }
        if (layouts.size() > 1 || orders.size() > 1)
            throw invalid(setting, "Conflicting \"datestyle\" specifications.");
        return new DateStyle(
                layouts.stream().findFirst().orElse(base.layout),
                orders.stream()
                        .findFirst()
                        .orElse(layouts.contains(Layout.GERMAN) ? Order.DMY : base.order));
    }

    public String date(long date) {
        if (layout == Layout.ISO || !DateTimes.isFinite(date)) return DateTimeText.date(date);
        LocalDate day = DateTimes.calendarDate(date);
        return numericDate(day) + era(day);
    }

    /// An instant as it is seen in the zone, or a local timestamp if there is no zone.
    public String timestamp(long timestamp, @Nullable ZoneId zone) {
        if (layout == Layout.ISO || !DateTimes.isFinite(timestamp))
            return DateTimeText.timestamp(timestamp, zone);
        long local =
                timestamp
                        + (zone == null
                                ? 0
                                : DateTimes.offsetSeconds(timestamp, zone)
                                        * DateTimes.SECOND_MICROS);
        LocalDate day = DateTimes.calendarDate(DateTimes.dateOf(local));
        String time = DateTimeText.time(DateTimes.timeOf(local));
        return (layout == Layout.POSTGRES
                        ? dayInWords(day) + " " + time + " " + year(day)
                        : numericDate(day) + " " + time)
                + (zone == null ? "" : " " + ZoneAbbreviations.at(timestamp, zone))
                + era(day);
    }

    private String numericDate(LocalDate date) {
        String mark = layout == Layout.GERMAN ? "." : layout == Layout.SQL ? "/" : "-";
        String day = Integers.padded(date.getDayOfMonth(), 2);
        String month = Integers.padded(date.getMonthValue(), 2);
        return (layout == Layout.GERMAN || order == Order.DMY
                        ? day + mark + month
                        : month + mark + day)
                + mark
                + year(date);
    }

    private String dayInWords(LocalDate date) {
        String day = Integers.padded(date.getDayOfMonth(), 2);
        String month = CalendarNames.MONTHS.get(date.getMonthValue() - 1).substring(0, 3);
        return CalendarNames.WEEKDAYS.get(date.getDayOfWeek().getValue() - 1).substring(0, 3)
                + " "
                + (order == Order.DMY ? day + " " + month : month + " " + day);
    }

    private static String year(LocalDate date) {
        return Integers.padded(date.get(ChronoField.YEAR_OF_ERA), 4);
    }

    private static String era(LocalDate date) {
        return date.getYear() > 0 ? "" : " BC";
    }

    private static SqlException invalid(String setting, String detail) {
        return new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "invalid value for parameter \"DateStyle\": \"" + setting + "\"")
                .withDetail(detail);
    }

    @Override
    public String toString() {
        return (layout == Layout.POSTGRES
                        ? "Postgres"
                        : layout == Layout.GERMAN ? "German" : layout.name())
                + ", "
                + order;
    }
}
