package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.ValueEstimates;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Integers;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.time.DateTimeParser;
import io.capstan.sql.type.time.DateTimeText;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.IntervalParser;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/// Values as text: in literals, in casts, and in the text format of the wire protocol.
public final class TextFormat {
    private static final Pattern UUID_DIGITS =
            Pattern.compile("\\p{XDigit}{4}(-?\\p{XDigit}{4}){7}");

    private TextFormat() {}

    public static String format(SqlType type, Object value, TypeContext context) {
        if (type.isArray()) return CompositeText.array(type.element(), (ArrayValue) value, context);
        return switch (type.kind()) {
            case BOOL -> (Boolean) value ? "t" : "f";
            case INT2, INT4, INT8, OID, XID, UUID -> value.toString();
            case TEXT,
                    CITEXT,
                    VARCHAR,
                    BPCHAR,
                    NAME,
                    CHAR,
                    JSON,
                    PG_NODE_TREE,
                    ACLITEM,
                    REFCURSOR,
                    VOID,
                    TRIGGER,
                    UNKNOWN ->
                    (String) value;
            case NUMERIC -> Numerics.format((Number) value);
            case FLOAT4, FLOAT8 -> context.style().format((Number) value);
            case TID -> Tids.format((Bytes) value, context);
            case BYTEA -> context.style().format((Bytes) value);
            case DATE -> context.style().dates().date((Long) value);
            case TIME -> DateTimeText.time((Long) value);
            case TIMESTAMP -> context.style().dates().timestamp((Long) value, null);
            case TIMESTAMPTZ -> context.style().dates().timestamp((Long) value, context.timeZone());
            case INTERVAL -> context.style().intervals().format((Interval) value);
            case JSONB -> JsonText.format((Json) value);
            case REGCLASS,
                    REGTYPE,
                    REGPROC,
                    REGPROCEDURE,
                    REGOPER,
                    REGOPERATOR,
                    REGNAMESPACE,
                    REGCONFIG,
                    REGDICTIONARY,
                    REGROLE ->
                    objectName(type.kind(), (Long) value, context);
            case INT2VECTOR, OIDVECTOR -> CompositeText.vector((ArrayValue) value);
            case RECORD -> CompositeText.record((RecordValue) value, context);
            case ENUM ->
                    type.definition() instanceof EnumType labels
                            ? labels.format((Bytes) value)
                            : ((Bytes) value).hex();
            case ARRAY_DOMAIN -> format(type.base(), value, context);
            default -> type.kind().handler().format(type, value, context);
        };
    }

    /// The UTF-8 of [#format].
    public static Bytes encode(SqlType type, Object value, TypeContext context) {
        return value instanceof Bytes bytes
                        && type.kind() == TypeKind.BYTEA
                        && !context.style().escapesBytes()
                ? ByteaText.formatHex(bytes)
                : Bytes.utf8(format(type, value, context));
    }

    /// Reads a value and fits it to the type's modifiers as an assignment does.
    public static Object parse(SqlType type, String text, TypeContext context) {
        return Domains.check(
                type, Typmods.apply(type, parseUnfitted(type, text, context), false), context);
    }

    static Object parseUnfitted(SqlType type, String text, TypeContext context) {
        if (type.isDomain()) return parseUnfitted(type.base(), text, context);
        // A byte takes two characters or more.
        if (type.isArray() || type.kind() != TypeKind.BYTEA) ValueLimits.checkLength(text.length());
        if (type.isArray() || type.is(SqlType.JSON) || type.is(SqlType.JSONB))
            context.reserveValue(ValueEstimates.ofParsed(text));
        if (type.isArray())
            return parseElements(
                    type.element(), ArrayParser.parse(text, type.kind().delimiter()), context);
        return switch (type.kind()) {
            case BOOL -> parseBoolean(text);
            case INT2 -> Integers.parse(text, Short.MIN_VALUE, Short.MAX_VALUE, "smallint");
            case INT4 -> Integers.parse(text, Integer.MIN_VALUE, Integer.MAX_VALUE, "integer");
            case INT8 -> Integers.parse(text, Long.MIN_VALUE, Long.MAX_VALUE, "bigint");
            case OID, XID -> Integers.parseOid(text);
            case NUMERIC -> Numerics.parse(text);
            case FLOAT4 -> Floats.parseFloat(text);
            case FLOAT8 -> Floats.parseDouble(text);
            case ACLITEM -> context.aclItem(text);
            case TEXT, CITEXT, VARCHAR, BPCHAR, PG_NODE_TREE, REFCURSOR, UNKNOWN -> text;
            case NAME -> Texts.truncateToName(text);
            case CHAR -> SingleBytes.parse(text);
            case VOID -> "";
            case TRIGGER ->
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot accept a value of type trigger");
            case TID -> Tids.parse(text, context);
            case BYTEA -> ByteaText.parse(text);
            case DATE -> dateTime(text, "date", context).date();
            case TIME -> dateTime(text, "time", context).time();
            case TIMESTAMP -> dateTime(text, "timestamp", context).timestamp();
            case TIMESTAMPTZ -> dateTime(text, type.displayName(), context).instant();
            case INTERVAL ->
                    IntervalParser.parse(
                            text,
                            Typmods.intervalFields(type.typmod()),
                            () -> context.style().intervals());
            case UUID -> parseUuid(text);
            case JSON -> JsonParser.validate(text);
            case JSONB -> JsonParser.parse(text);
            case REGCLASS,
                    REGTYPE,
                    REGPROC,
                    REGPROCEDURE,
                    REGOPER,
                    REGOPERATOR,
                    REGNAMESPACE,
                    REGCONFIG,
                    REGDICTIONARY,
                    REGROLE ->
                    objectId(type.kind(), text, context);
            case INT2VECTOR, OIDVECTOR -> parseElements(type.element(), splitVector(text), context);
            case RECORD -> CompositeValues.parse(type, text, context);
            case ENUM, ARRAY_DOMAIN -> {
                if (type.definition() instanceof EnumType labels) yield labels.parse(text);
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cannot accept a value of type " + type.displayName());
            }
            default -> type.kind().handler().parse(type, text, context);
        };
    }

    static SqlException recordInput() {
        return new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                "input of anonymous composite types is not implemented");
    }

    private static ArrayValue parseElements(
            SqlType element, ArrayValue texts, TypeContext context) {
        return texts.map(text -> {
            context.checkInterrupt();
            return parseUnfitted(element, (String) text, context);
        });
    }

    private static ArrayValue splitVector(String text) {
        if (text.isBlank()) return ArrayValue.EMPTY;
        return ArrayValue.vector(
                List.of(text.strip().split("\\s+", ValueLimits.MAX_ARRAY_ELEMENTS + 1)));
    }

    static DateTimeParser dateTime(String text, String typeName, TypeContext context) {
        return new DateTimeParser(
                text,
                typeName,
                context.style().dates().order(),
                context.timeZone(),
                context::transactionUnixMicros);
    }

    private static boolean parseBoolean(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
            case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
            default -> throw invalid(SqlType.BOOL, text);
        };
    }

    private static UUID parseUuid(String text) {
        String bare =
                text.startsWith("{") && text.endsWith("}")
                        ? text.substring(1, text.length() - 1)
                        : text;
        if (!UUID_DIGITS.matcher(bare).matches()) throw invalid(SqlType.UUID, text);
        String digits = bare.replace("-", "");
        return new UUID(
                HexFormat.fromHexDigitsToLong(digits, 0, 16),
                HexFormat.fromHexDigitsToLong(digits, 16, 32));
    }

    private static String objectName(TypeKind kind, long oid, TypeContext context) {
        if (oid == 0) return kind == TypeKind.REGOPER || kind == TypeKind.REGOPERATOR ? "0" : "-";
        if (kind != TypeKind.REGTYPE) return context.objectName(kind, oid);
        return SqlType.byOid(oid)
                .map(SqlType::displayName)
                .orElseGet(() -> context.objectName(kind, oid));
    }

    private static long objectId(TypeKind kind, String name, TypeContext context) {
        if (name.equals("-") && kind != TypeKind.REGOPER) return 0;
        if (name.matches("\\d+")) return Integers.parseOid(name);
        if (kind != TypeKind.REGTYPE) return context.objectId(kind, name);
        SqlType builtIn;
        try {
            builtIn = TypeNames.parse(name);
        } catch (SqlException _) {
            return context.objectId(kind, name);
        }
        return builtIn.kind().isLaterBuiltIn() ? context.objectId(kind, name) : builtIn.oid();
    }

    static SqlException invalid(SqlType type, String text) {
        return new SqlException(
                SqlState.INVALID_TEXT_REPRESENTATION,
                "invalid input syntax for type " + type.displayName() + ": \"" + text + "\"");
    }
}
