package io.capstan.sql.function.datetime;

import static io.capstan.sql.type.time.DateTimes.DAY_MICROS;
import static io.capstan.sql.type.time.DateTimes.HOUR_MICROS;
import static io.capstan.sql.type.time.DateTimes.MINUTE_MICROS;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.time.CalendarUnit;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.ZonedTime;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `extract` and `date_part`: one field of a date, a time, a timestamp or an interval.
final class Extraction {
    private static final List<String> OTHER_FIELDS =
            List.of(
                    "epoch",
                    "dow",
                    "isodow",
                    "doy",
                    "isoyear",
                    "julian",
                    "timezone",
                    "timezone_hour",
                    "timezone_minute");

    /// The fields that are infinite, and not NULL, for an infinite value.
    private static final List<String> GROWING_FIELDS =
            List.of("epoch", "isoyear", "julian", "year", "decade", "century", "millennium");

    private static final long DAY_SECONDS = 86_400;
    private static final long YEAR_SECONDS = DAY_SECONDS * 1461 / 4;

    private final Arguments a;
    private final SqlType type;
    private final String field;

    private Extraction(Arguments a, SqlType type) {
        this.a = a;
        this.type = type;
        this.field =
                Texts.lower(CalendarUnit.find(a.text(0)).map(CalendarUnit::name).orElse(a.text(0)));
    }

    static void register(FunctionRegistry registry) {
        for (FunctionRegistry typed :
                List.of(
                        registry.forTypes("date", "time", "timetz", "timestamp", "interval"),
                        registry.stable().forTypes("timestamptz"))) {
            typed.scalar("extract(text, T) numeric", Extraction::extract);
            typed.scalar("date_part(text, T) float8", Extraction::datePart);
        }
    }

    static SqlException badUnit(Arguments a, boolean known) {
        return new SqlException(
                known ? SqlState.FEATURE_NOT_SUPPORTED : SqlState.INVALID_PARAMETER_VALUE,
                "unit \""
                        + Texts.lower(a.text(0))
                        + "\" not "
                        + (known ? "supported" : "recognized")
                        + " for type "
                        + a.type(1).displayName());
    }

    private static @Nullable Number extract(Arguments a) {
        Number value = new Extraction(a, a.type(1)).value();
        return value == null ? null : Numerics.of(value);
    }

    private static @Nullable Double datePart(Arguments a) {
        Number value =
                new Extraction(a, a.type(1).is(SqlType.DATE) ? SqlType.TIMESTAMP : a.type(1))
                        .value();
        return value == null ? null : value.doubleValue();
    }

    private @Nullable Number value() {
        if (type.is(SqlType.INTERVAL)) return ofInterval(a.interval(1));
        if (a.value(1) instanceof ZonedTime time) return ofZonedTime(time);
        long value = a.int8(1);
        if (type.is(SqlType.TIME)) return field.equals("epoch") ? seconds(value) : ofTime(value);
        if (DateTimes.isFinite(value))
            return type.is(SqlType.DATE)
                    ? ofDate(value)
                    : ofTimestamp(DateTimeFunctions.local(a, 1));
        if (!isKnown() || (type.is(SqlType.DATE) && isOfTime())) throw refusal();
        return GROWING_FIELDS.contains(field)
                ? Long.signum(value) * Double.POSITIVE_INFINITY
                : null;
    }

    private Number ofTimestamp(long local) {
        long date = DateTimes.dateOf(local);
        long time = DateTimes.timeOf(local);
        return switch (field) {
            case "epoch" ->
                    seconds(type.is(SqlType.TIMESTAMPTZ) ? a.int8(1) : local)
                            .subtract(seconds(DateTimes.fromUnixMicros(0)));
            case "julian" ->
                    Numerics.add(
                            Numerics.of(ofDate(date)),
                            Numerics.divide(Numerics.of(time), Numerics.of(DAY_MICROS)));
            case "timezone" -> offsetSeconds();
            case "timezone_hour" -> offsetSeconds() / 3600;
            case "timezone_minute" -> offsetSeconds() / 60 % 60;
            default -> isOfTime() ? ofTime(time) : ofDate(date);
        };
    }

    private long ofDate(long date) {
        LocalDate day = DateTimes.calendarDate(date);
        return switch (field) {
            case "day" -> day.getDayOfMonth();
            case "week" -> day.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case "month" -> day.getMonthValue();
            case "quarter" -> day.get(IsoFields.QUARTER_OF_YEAR);
            case "year" -> withoutZero(day.getYear());
            case "isoyear" -> withoutZero(day.get(IsoFields.WEEK_BASED_YEAR));
            case "decade" -> Math.floorDiv(day.getYear(), 10);
            case "century" -> withoutZero(Math.ceilDiv(day.getYear(), 100));
            case "millennium" -> withoutZero(Math.ceilDiv(day.getYear(), 1000));
            case "dow" -> day.getDayOfWeek().getValue() % 7;
            case "isodow" -> day.getDayOfWeek().getValue();
            case "doy" -> day.getDayOfYear();
            case "julian" -> date - DateTimes.FIRST_DATE;
            case "epoch" -> day.toEpochDay() * DAY_SECONDS;
            default -> throw refusal();
        };
    }

    private Number ofTime(long micros) {
        return switch (field) {
            case "microsecond" -> micros % MINUTE_MICROS;
            case "millisecond" -> BigDecimal.valueOf(micros % MINUTE_MICROS, 3);
            case "second" -> seconds(micros % MINUTE_MICROS);
            case "minute" -> micros / MINUTE_MICROS % 60;
            case "hour" -> micros / HOUR_MICROS;
            default -> throw refusal();
        };
    }

    private Number ofZonedTime(ZonedTime time) {
        return switch (field) {
            case "epoch" -> seconds(time.utcMicros());
            case "timezone" -> (long) time.offsetSeconds();
            case "timezone_hour" -> time.offsetSeconds() / 3600L;
            case "timezone_minute" -> time.offsetSeconds() / 60L % 60;
            default -> ofTime(time.micros());
        };
    }

    private Number ofInterval(Interval interval) {
        long years = interval.months() / 12;
        long months = interval.months() % 12;
        return switch (field) {
            case "day" -> (long) interval.days();
            case "month" -> months;
            case "quarter" -> months / 3 + 1;
            case "year" -> years;
            case "decade" -> years / 10;
            case "century" -> years / 100;
            case "millennium" -> years / 1000;
            case "epoch" -> {
                long days = months * Interval.MONTH_DAYS + interval.days();
                yield seconds(interval.micros())
                        .add(BigDecimal.valueOf(years * YEAR_SECONDS + days * DAY_SECONDS));
            }
            default -> ofTime(interval.micros());
        };
    }

    private long offsetSeconds() {
        if (!type.is(SqlType.TIMESTAMPTZ)) throw refusal();
        return DateTimes.offsetSeconds(a.int8(1), a.context().timeZone());
    }

    private boolean isOfTime() {
        return CalendarUnit.find(field).filter(CalendarUnit::isShorterThanDay).isPresent()
                || field.startsWith("timezone");
    }

    private boolean isKnown() {
        return OTHER_FIELDS.contains(field) || CalendarUnit.find(field).isPresent();
    }

    private SqlException refusal() {
        return badUnit(a, isKnown());
    }

    /// Years, centuries and millennia go from -1 to 1.
    private static int withoutZero(int number) {
        return number > 0 ? number : number - 1;
    }

    private static BigDecimal seconds(long micros) {
        return BigDecimal.valueOf(micros, 6);
    }
}
