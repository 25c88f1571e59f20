package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import io.capstan.sql.type.json.JsonObject;
import io.capstan.sql.type.time.Interval;
import java.math.BigDecimal;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Encodes values for the keys of rows and indexes. These bytes are stored: never change them.
///
/// Invariants
/// 1. The order of the bytes is the order of the values, and equal values have equal bytes. So the
///    encoding cannot be reversed: `1.0` and `1.00` give the same key.
/// 2. No encoding is a prefix of another of the same type. So columns can be concatenated, and
///    inverting the bytes reverses the order.
/// 3. Integers of all widths encode alike, and so do `real` and `double precision`.
public final class KeyEncoding {
    private static final int NULL_FIRST = 0;
    static final int PRESENT = 1;
    private static final int NULL_LAST = 2;
    private static final int END = 0;

    /// The first byte of the integer 0. Others add or subtract the number of bytes that follow.
    static final int INTEGER_ZERO = 0x80;

    static final int MINUS_INFINITY = 1;
    static final int NEGATIVE = 2;
    static final int ZERO = 3;
    static final int POSITIVE = 4;
    static final int INFINITY = 5;
    private static final int NAN = 6;

    /// PostgreSQL sorts the document `[]` before all others.
    private static final int JSON_EMPTY_DOCUMENT = 0;

    private static final int JSON_NULL = 1;
    private static final int JSON_STRING = 2;
    private static final int JSON_NUMBER = 3;
    private static final int JSON_BOOLEAN = 4;
    private static final int JSON_ARRAY = 5;
    private static final int JSON_OBJECT = 6;

    private KeyEncoding() {}

    public static boolean supports(SqlType type) {
        return type.isStorable() && type.isComparable();
    }

    public static Bytes encode(SqlType type, @Nullable Object value) {
        var out = new WireWriter(16);
        write(out, type, value);
        return out.take();
    }

    /// Writes in SQL's default order: ascending, with NULL last.
    public static void write(WireWriter out, SqlType type, @Nullable Object value) {
        write(out, type, value, false, false);
    }

    public static void write(
            WireWriter out,
            SqlType type,
            @Nullable Object value,
            boolean descending,
            boolean nullsFirst) {
        Values.requireComparable(type);
        if (value == null) out.u8(nullsFirst ? NULL_FIRST : NULL_LAST);
        else if (descending) inverted(out.u8(PRESENT), ascending(new WireWriter(16), type, value));
        else ascending(out.u8(PRESENT), type, value);
    }

    private static WireWriter ascending(WireWriter out, SqlType type, Object value) {
        return switch (type.representation()) {
            case BOOLEAN -> out.bool((Boolean) value);
            case LONG -> integer(out, (Long) value);
            case DECIMAL -> numeric(out, (Number) value);
            case FLOAT, DOUBLE -> floatingPoint(out, Values.withoutNegativeZero(value));
            case STRING -> text(out, (String) value);
            case PADDED_STRING -> text(out, Texts.unpad((String) value));
            case COLLATED -> CollatedText.writeKey(out, type, (String) value);
            case BYTES -> bytes(out, (Bytes) value);
            case INTERVAL ->
                    integer(
                            integer(out, ((Interval) value).wholeDays()),
                            ((Interval) value).microsBeyondDays());
            case UUID ->
                    out.i64(((UUID) value).getMostSignificantBits())
                            .i64(((UUID) value).getLeastSignificantBits());
            case JSON ->
                    value instanceof JsonArray array && array.items().isEmpty()
                            ? out.u8(JSON_EMPTY_DOCUMENT)
                            : json(out, (Json) value, type.collation());
            case HANDLED -> TypeHandlers.writeKey(out, type, value);
            case ARRAY -> array(out, type.element(), (ArrayValue) value);
            case RECORD -> record(out, (RecordValue) value);
        };
    }

    private static WireWriter inverted(WireWriter out, WireWriter ascending) {
        Bytes bytes = ascending.take();
        for (int i = 0; i < bytes.length(); i++) out.u8(~bytes.at(i) & 0xff);
        return out;
    }

    static WireWriter integer(WireWriter out, long value) {
        int length = Long.BYTES - Long.numberOfLeadingZeros(value < 0 ? ~value : value) / Byte.SIZE;
        out.u8(value < 0 ? INTEGER_ZERO - 1 - length : INTEGER_ZERO + length);
        for (int i = length - 1; i >= 0; i--) out.u8((int) (value >> (i * Byte.SIZE)) & 0xff);
        return out;
    }

    private static WireWriter floatingPoint(WireWriter out, double value) {
        long bits = Double.doubleToLongBits(value);
        return out.i64(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
    }

    private static WireWriter numeric(WireWriter out, Number value) {
        if (!(value instanceof BigDecimal number)) {
            double special = value.doubleValue();
            return out.u8(Double.isNaN(special) ? NAN : special > 0 ? INFINITY : MINUS_INFINITY);
        }
        if (number.signum() == 0) return out.u8(ZERO);
        if (number.signum() > 0) return magnitude(out.u8(POSITIVE), number);
        return inverted(out.u8(NEGATIVE), magnitude(new WireWriter(16), number.negate()));
    }

    /// The decimal exponent, then each pair of significant digits plus one.
    private static WireWriter magnitude(WireWriter out, BigDecimal number) {
        integer(out, (long) number.precision() - number.scale());
        String digits = number.stripTrailingZeros().unscaledValue() + "0";
        for (int i = 0; i + 1 < digits.length(); i += 2)
            out.u8(Integer.parseInt(digits, i, i + 2, 10) + 1);
        return out.u8(END);
    }

    private static WireWriter text(WireWriter out, String text) {
        return bytes(out, Bytes.utf8(text));
    }

    /// The bytes 0 and 1 become 1 1 and 1 2, which leaves 0 for the end.
    static WireWriter bytes(WireWriter out, Bytes bytes) {
        for (int i = 0; i < bytes.length(); i++) {
            int next = bytes.at(i) & 0xff;
            if (next <= 1) out.u8(1).u8(next + 1);
            else out.u8(next);
        }
        return out.u8(END);
    }

    private static WireWriter array(WireWriter out, SqlType element, ArrayValue array) {
        for (Object value : array.elements()) write(out, element, value);
        out.u8(END);
        for (int number : Values.shape(array)) integer(out, number);
        return out;
    }

    private static WireWriter record(WireWriter out, RecordValue row) {
        for (int i = 0; i < row.fields().size(); i++)
            write(out, row.fields().get(i).type(), row.values().get(i));
        return out.u8(END);
    }

    private static WireWriter jsonText(WireWriter out, String text, @Nullable Collation collation) {
        return collation == null
                ? text(out, text)
                : CollatedText.writeKey(out, SqlType.TEXT.withCollation(collation), text);
    }

    /// Only sorts have a collation here, and no stored key.
    private static WireWriter json(WireWriter out, Json json, @Nullable Collation collation) {
        switch (json) {
            case Json.Null _ -> out.u8(JSON_NULL);
            case Json.Text(String value) -> jsonText(out.u8(JSON_STRING), value, collation);
            case Json.Numeric(BigDecimal value) -> numeric(out.u8(JSON_NUMBER), value);
            case Json.Bool(boolean value) -> out.u8(JSON_BOOLEAN).bool(value);
            case JsonArray array -> {
                integer(out.u8(JSON_ARRAY), array.items().size());
                for (Json item : array.items()) json(out, item, collation);
            }
            case JsonObject object -> {
                integer(out.u8(JSON_OBJECT), object.members().size());
                object.members()
                        .forEach((key, value) ->
                                json(jsonText(out, key, collation), value, collation));
            }
        }
        return out;
    }
}
