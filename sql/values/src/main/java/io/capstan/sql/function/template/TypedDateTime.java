package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.time.DateTimeText;
import io.capstan.sql.type.time.ZonedTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Pattern;

/// A date or time whose type follows from the fields of its template, as `.datetime()` of a JSON
/// path reads it. The text must fit the template exactly.
///
/// @param offset that of the text, which a `timestamptz` is printed with again
public record TypedDateTime(SqlType type, Object value, ZoneOffset offset) {
    private static final Pattern TIME_FIELD =
            Pattern.compile("HH.*|MI|SS+|[MU]S|FF.|[AP]\\.?M\\.?");
    private static final Pattern ZONE_FIELD = Pattern.compile("TZ.*|OF");
    private static final SqlType TIMETZ = SqlType.of(TypeKind.TIMETZ);

    public static void checkTemplate(String template) {
        for (TemplatePart part : TemplatePart.ofDateTime(template)) {
            if (part.field().isEmpty() && !part.quoted() && !"-./,':; ".contains(part.text()))
                throw invalid("invalid datetime format separator: \"" + part.text() + "\"");
        }
    }

    public static TypedDateTime read(String text, String template) {
        List<TemplatePart> parts = TemplatePart.ofDateTime(template);
        DateTimeFields fields = DateTimeReader.readStrictly(text, parts);
        boolean dated = false;
        boolean timed = false;
        boolean zoned = false;
        for (TemplatePart part : parts) {
            if (TIME_FIELD.matcher(part.field()).matches()) timed = true;
            else if (ZONE_FIELD.matcher(part.field()).matches()) zoned = true;
            else dated |= !part.field().isEmpty() && !part.field().equals("FX");
        }
        if (!dated && !timed) throw invalid("datetime format is not dated and not timed");
        if (zoned && !timed) throw invalid("datetime format is zoned but not timed");
        ZoneOffset offset = fields.offset();
        if (!timed) return new TypedDateTime(SqlType.DATE, fields.date(), offset);
        if (dated)
            return new TypedDateTime(
                    zoned ? SqlType.TIMESTAMPTZ : SqlType.TIMESTAMP,
                    fields.instant(offset),
                    offset);
        long time = fields.roundedTime();
        return zoned
                ? new TypedDateTime(TIMETZ, new ZonedTime(time, offset.getTotalSeconds()), offset)
                : new TypedDateTime(SqlType.TIME, time, offset);
    }

    public boolean hasDate() {
        return !type.is(SqlType.TIME) && !type.is(TIMETZ);
    }

    public boolean isZoned() {
        return type.is(SqlType.TIMESTAMPTZ) || type.is(TIMETZ);
    }

    public String isoText() {
        if (value instanceof ZonedTime time)
            return DateTimeText.time(time.micros())
                    + DateTimeText.offset(time.offsetSeconds(), true);
        if (type.is(SqlType.TIME)) return DateTimeText.time((Long) value);
        return type.is(SqlType.DATE)
                ? DateTimeText.date((Long) value)
                : DateTimeText.isoTimestamp((Long) value, isZoned() ? offset : null);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_DATETIME_FORMAT, message);
    }
}
