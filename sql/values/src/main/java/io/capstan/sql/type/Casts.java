package io.capstan.sql.type;

import static io.capstan.sql.type.CastContext.ASSIGNMENT;
import static io.capstan.sql.type.CastContext.EXPLICIT;
import static io.capstan.sql.type.CastContext.IMPLICIT;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import java.math.BigDecimal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides which types can be cast to which, and in which context, as PostgreSQL's `pg_cast` does.
/// Without a conversion of their own, types can still be cast to and from text.
public final class Casts {
    private Casts() {}

    public static Optional<Cast> find(SqlType from, SqlType to, CastContext context) {
        Conversion conversion = conversion(from, to);
        if (conversion == null || conversion.context().compareTo(context) > 0)
            return Optional.empty();
        boolean fitsAlready =
                from.is(to)
                        && from.typmod() == to.typmod()
                        && (to.domain() == null || to.domain().equals(from.domain()));
        return Optional.of(
                new Cast(
                        conversion,
                        fitsAlready ? to.withoutDomains().withoutTypmod() : to,
                        context == EXPLICIT));
    }

    public static boolean isImplicit(SqlType from, SqlType to) {
        if (from.is(to) || from.isUnknown()) return true;
        Conversion conversion = conversion(from, to);
        return conversion != null && conversion.context() == IMPLICIT;
    }

    private static @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (from.isDomain() || to.isDomain()) return conversion(from.base(), to.base());
        if (from.is(to)) return Conversion.relabel(IMPLICIT);
        if (from.isUnknown()) return parsing(IMPLICIT, to);
        if (from.hasElements() && to.isArray()) {
            Conversion element = conversion(from.element(), to.element());
            return element == null ? null : element.forElements();
        }
        if (to.kind() == TypeKind.HSTORE && from.is(SqlType.TEXT.array()))
            return Conversion.immutable(EXPLICIT, array -> Hstore.of((ArrayValue) array));
        Conversion own = TypeHandlers.conversion(from, to);
        if (own != null) return own;
        if (from.is(SqlType.RECORD) && from.definition() == null && to.is(SqlType.RECORD))
            return new Conversion(
                    IMPLICIT,
                    false,
                    true,
                    (row, session) -> CompositeValues.convert((RecordValue) row, to, session));
        if (from.isText()) return fromText(from, to);
        if (to.isText()) return toText(from, to);
        if (from.isArray() || to.isArray() || from.kind().hasHandler() || to.kind().hasHandler())
            return null;
        if (from.category() == 'N' && to.category() == 'N')
            return NumberCasts.find(from.kind(), to.kind());
        // For pg_current_xact_id(), which is a bigint here.
        if (from.is(SqlType.INT8) && to.is(SqlType.XID))
            return Conversion.immutable(EXPLICIT, value -> RowVersions.ofNumber((Long) value));
        if (from.is(SqlType.INT4) && to.is(SqlType.CHAR))
            return Conversion.immutable(EXPLICIT, value -> SingleBytes.ofInteger((Long) value));
        return switch (from.kind()) {
            case BOOL ->
                    to.is(SqlType.INT4)
                            ? Conversion.immutable(EXPLICIT, value -> (Boolean) value ? 1L : 0L)
                            : null;
            case INT4 ->
                    to.is(SqlType.BOOL)
                            ? Conversion.immutable(EXPLICIT, value -> (Long) value != 0)
                            : null;
            case CHAR ->
                    to.is(SqlType.INT4)
                            ? Conversion.immutable(
                                    EXPLICIT, value -> (long) SingleBytes.toByte((String) value))
                            : null;
            case JSON -> to.is(SqlType.JSONB) ? parsing(ASSIGNMENT, to) : null;
            case JSONB -> fromJsonb(to);
            case DATE -> fromDate(to.kind());
            case TIMESTAMP -> fromTimestamp(to.kind());
            case TIMESTAMPTZ -> fromTimestampWithZone(to.kind());
            case TIME ->
                    to.is(SqlType.INTERVAL)
                            ? Conversion.immutable(
                                    IMPLICIT, value -> new Interval(0, 0, (Long) value))
                            : null;
            case INTERVAL ->
                    to.is(SqlType.TIME)
                            ? Conversion.immutable(
                                    ASSIGNMENT, value -> ((Interval) value).microsBeyondDays())
                            : null;
            default -> null;
        };
    }

    private static Conversion fromText(SqlType from, SqlType to) {
        if (to.kind() == TypeKind.CITEXT)
            return Conversion.immutable(
                    ASSIGNMENT,
                    value -> from.is(SqlType.BPCHAR) ? Texts.unpad((String) value) : value);
        if (from.kind() == TypeKind.CITEXT && to.isText())
            return parsing(
                    to.is(SqlType.TEXT) || to.is(SqlType.VARCHAR) ? IMPLICIT : ASSIGNMENT, to);
        if (to.is(SqlType.CHAR)) return parsing(ASSIGNMENT, to);
        if (to.is(SqlType.REGCLASS) && (from.is(SqlType.TEXT) || from.is(SqlType.VARCHAR)))
            return parsing(IMPLICIT, to);
        if (!to.isText()) return parsing(EXPLICIT, to.withoutTypmod());
        if (from.is(SqlType.BPCHAR))
            return Conversion.immutable(IMPLICIT, value -> asText(to, Texts.unpad((String) value)));
        CastContext context = from.is(SqlType.NAME) && !to.is(SqlType.TEXT) ? ASSIGNMENT : IMPLICIT;
        return to.is(SqlType.NAME) || to.is(SqlType.BPCHAR)
                ? parsing(context, to)
                : Conversion.relabel(context);
    }

    private static Conversion toText(SqlType from, SqlType to) {
        if (from.is(SqlType.BOOL) && !to.is(SqlType.NAME))
            return Conversion.immutable(ASSIGNMENT, Object::toString);
        if (to.is(SqlType.TEXT) && (from.is(SqlType.CHAR) || from.is(SqlType.PG_NODE_TREE)))
            return Conversion.relabel(IMPLICIT);
        return new Conversion(
                ASSIGNMENT,
                false,
                (hasImmutableText(from) && from.kind() != TypeKind.INTERVAL)
                        || from.is(SqlType.TIME),
                (value, session) -> asText(to, TextFormat.format(from, value, session)));
    }

    private static Object asText(SqlType type, String text) {
        return TextFormat.parseUnfitted(type, text, TypeContext.UTC);
    }

    private static Conversion parsing(CastContext context, SqlType to) {
        return new Conversion(
                context,
                false,
                hasImmutableText(to),
                (text, session) -> TextFormat.parseUnfitted(to, (String) text, session));
    }

    private static boolean hasImmutableText(SqlType type) {
        if (type.kind().hasHandler()) return type.kind().handler().hasImmutableText(type);
        if (type.kind() == TypeKind.ARRAY_DOMAIN) return hasImmutableText(type.element());
        return type.kind().category != 'D'
                && type.kind() != TypeKind.RECORD
                && type.kind() != TypeKind.ENUM
                && !type.kind().isObjectReference();
    }

    private static @Nullable Conversion fromJsonb(SqlType to) {
        if (to.is(SqlType.JSON))
            return Conversion.immutable(ASSIGNMENT, value -> JsonText.format((Json) value));
        boolean toBoolean = to.is(SqlType.BOOL);
        if (!toBoolean && !NumberCasts.isNumber(to.kind())) return null;
        return Conversion.immutable(
                EXPLICIT,
                json ->
                        switch (json) {
                            case Json.Bool(boolean value) when toBoolean -> value;
                            case Json.Numeric(BigDecimal value) when !toBoolean ->
                                    NumberCasts.convert(value, TypeKind.NUMERIC, to.kind());
                            default ->
                                    throw new SqlException(
                                            SqlState.INVALID_PARAMETER_VALUE,
                                            "cannot cast jsonb "
                                                    + ((Json) json).typeName()
                                                    + " to type "
                                                    + to.displayName());
                        });
    }

    private static @Nullable Conversion fromDate(TypeKind to) {
        return switch (to) {
            case TIMESTAMP ->
                    Conversion.immutable(IMPLICIT, value -> DateTimes.startOfDay((Long) value));
            case TIMESTAMPTZ ->
                    Conversion.stable(
                            IMPLICIT,
                            (value, session) ->
                                    DateTimes.toInstant(
                                            DateTimes.startOfDay((Long) value),
                                            session.timeZone()));
            default -> null;
        };
    }

    private static @Nullable Conversion fromTimestamp(TypeKind to) {
        return switch (to) {
            case DATE -> Conversion.immutable(ASSIGNMENT, value -> DateTimes.dateOf((Long) value));
            case TIME ->
                    Conversion.immutable(
                            ASSIGNMENT,
                            value -> DateTimes.timeOf(DateTimes.checkTimestamp((Long) value)));
            case TIMESTAMPTZ ->
                    Conversion.stable(
                            IMPLICIT,
                            (value, session) ->
                                    DateTimes.toInstant((Long) value, session.timeZone()));
            default -> null;
        };
    }

    private static @Nullable Conversion fromTimestampWithZone(TypeKind to) {
        Conversion fromLocal =
                to == TypeKind.TIMESTAMP ? Conversion.relabel(ASSIGNMENT) : fromTimestamp(to);
        if (fromLocal == null) return null;
        return Conversion.stable(
                ASSIGNMENT,
                (value, session) ->
                        fromLocal
                                .function()
                                .apply(
                                        DateTimes.toLocal((Long) value, session.timeZone()),
                                        session));
    }
}
