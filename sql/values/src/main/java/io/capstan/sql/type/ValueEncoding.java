package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.time.Interval;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Encodes the values of stored rows. These bytes are stored: never change them.
///
/// A value is a varint, 0 for NULL and otherwise one more than the length of the content, followed
/// by the content. So a reader can skip a value without knowing its type. Integers of all widths
/// encode alike, and so do all kinds of text.
public final class ValueEncoding {
    /// The first byte of a stored row. The number and the value of each column follow.
    public static final int ROW_FORMAT = 1;

    /// In the place of a `numeric`'s scale plus one: a double follows.
    private static final int NOT_FINITE = 0;

    /// The first byte of a `jsonb`: its text follows. Other values are left for other layouts.
    private static final int JSON_AS_TEXT = 1;

    /// A byte holds more than two digits.
    private static final int MAX_NUMERIC_BYTES =
            (Numerics.MAX_INTEGER_DIGITS + Numerics.MAX_SCALE) / 2;

    private ValueEncoding() {}

    public static void write(WireWriter out, SqlType type, @Nullable Object value) {
        if (value == null) {
            out.varint(0);
            return;
        }
        if (type.representation() == Representation.LONG) {
            writeLong(out, (Long) value);
            return;
        }
        Bytes content = encode(type, value);
        out.varint(content.length() + 1L).raw(content);
    }

    private static void writeLong(WireWriter out, long value) {
        int length = lengthOf(value);
        out.u8(length + 1).lowBytes(value, length);
    }

    public static @Nullable Object read(WireReader in, SqlType type) {
        int header = in.varintAsInt();
        if (header == 0) return null;
        Bytes content = in.raw(header - 1);
        return decode(type, content, 0, content.length());
    }

    /// Decodes the content between these positions. The most common types need no slice.
    public static Object decode(SqlType type, Bytes bytes, int from, int until) {
        Representation representation = type.representation();
        if (representation == Representation.LONG) return decodeLong(bytes, from, until);
        if (representation == Representation.DECIMAL
                && from < until
                && until - from <= 1 + Long.BYTES) {
            int header = bytes.at(from);
            if (header > NOT_FINITE)
                return BigDecimal.valueOf(decodeLong(bytes, from + 1, until), header - 1);
        }
        return decode(type, until - from == bytes.length() ? bytes : bytes.slice(from, until));
    }

    /// Whether [#decodeLong] decodes its values.
    public static boolean isLong(SqlType type) {
        return type.representation() == Representation.LONG;
    }

    /// Whether a decoded value may refer to the bytes of its content.
    public static boolean sharesContent(SqlType type) {
        return switch (type.representation()) {
            case BOOLEAN, LONG, DECIMAL, FLOAT, DOUBLE, INTERVAL, UUID -> false;
            case STRING, PADDED_STRING, COLLATED, JSON -> false;
            case BYTES, HANDLED, ARRAY, RECORD -> true;
        };
    }

    public static void skip(WireReader in) {
        in.raw(Math.max(0, in.varintAsInt() - 1));
    }

    /// The content alone.
    public static Bytes encode(SqlType type, Object value) {
        return switch (type.representation()) {
            case BOOLEAN -> encodeLong((Boolean) value ? 1 : 0);
            case LONG -> encodeLong((Long) value);
            case DECIMAL -> encodeNumeric((Number) value);
            case FLOAT -> encodeLong(Float.floatToIntBits((Float) value));
            case DOUBLE -> encodeLong(Double.doubleToLongBits((Double) value));
            case STRING, PADDED_STRING, COLLATED -> Bytes.utf8((String) value);
            case BYTES -> (Bytes) value;
            case INTERVAL -> encodeInterval((Interval) value);
            case UUID ->
                    new WireWriter(16)
                            .i64(((UUID) value).getMostSignificantBits())
                            .i64(((UUID) value).getLeastSignificantBits())
                            .take();
            case JSON ->
                    new WireWriter()
                            .u8(JSON_AS_TEXT)
                            .raw(Bytes.utf8(JsonText.format((Json) value)))
                            .take();
            case HANDLED -> TypeHandlers.store(type, value);
            case ARRAY -> encodeArray(type.element(), (ArrayValue) value);
            case RECORD -> CompositeValues.encode(type, (RecordValue) value);
        };
    }

    private static Object decode(SqlType type, Bytes content) {
        return switch (type.representation()) {
            case BOOLEAN -> decodeLong(content) != 0;
            case LONG -> decodeLong(content);
            case DECIMAL -> decodeNumeric(new WireReader(content));
            case FLOAT -> Float.intBitsToFloat((int) decodeLong(content));
            case DOUBLE -> Double.longBitsToDouble(decodeLong(content));
            case STRING, PADDED_STRING, COLLATED -> content.utf8();
            case BYTES -> content;
            case INTERVAL -> new Interval(content.intAt(0), content.intAt(4), content.longAt(8));
            case UUID -> new UUID(content.longAt(0), content.longAt(8));
            case JSON -> decodeJson(new WireReader(content));
            case HANDLED -> TypeHandlers.load(type, content);
            case ARRAY -> decodeArray(type.element(), new WireReader(content));
            case RECORD -> CompositeValues.decode(type, new WireReader(content));
        };
    }

    /// The fewest bytes of two's complement, the highest first; none for 0.
    private static Bytes encodeLong(long value) {
        return Bytes.ofLong(value).slice(Long.BYTES - lengthOf(value), Long.BYTES);
    }

    private static int lengthOf(long value) {
        if (value == 0) return 0;
        int redundantBits = Long.numberOfLeadingZeros(value < 0 ? ~value : value) - 1;
        return Long.BYTES - redundantBits / Byte.SIZE;
    }

    private static long decodeLong(Bytes content) {
        return decodeLong(content, 0, content.length());
    }

    public static long decodeLong(Bytes bytes, int from, int until) {
        if (until - from > Long.BYTES)
            throw new MalformedDataException("an integer has more than eight bytes");
        // The eight bytes that end with the number, if the row has as many.
        if (until >= Long.BYTES && from < until) {
            int otherBits = Long.SIZE - Byte.SIZE * (until - from);
            return (bytes.longAt(until - Long.BYTES) << otherBits) >> otherBits;
        }
        long value = from == until ? 0 : bytes.at(from);
        for (int i = from + 1; i < until; i++) value = (value << Byte.SIZE) | (bytes.at(i) & 0xff);
        return value;
    }

    private static Bytes encodeNumeric(Number value) {
        var out = new WireWriter(24);
        if (value instanceof BigDecimal finite) {
            BigDecimal number = Numerics.check(finite);
            return out.varint(number.scale() + 1L)
                    .raw(Bytes.wrap(number.unscaledValue().toByteArray()))
                    .take();
        }
        return out.varint(NOT_FINITE).i64(Double.doubleToLongBits(value.doubleValue())).take();
    }

    private static Number decodeNumeric(WireReader in) {
        int header = in.varintAsInt();
        if (header == NOT_FINITE) return Double.longBitsToDouble(in.i64());
        Bytes unscaled = in.raw(in.remaining());
        if (header - 1 > Numerics.MAX_SCALE || unscaled.length() > MAX_NUMERIC_BYTES)
            throw new MalformedDataException("a numeric has too many digits");
        if (unscaled.length() <= Long.BYTES)
            return BigDecimal.valueOf(decodeLong(unscaled), header - 1);
        return new BigDecimal(new BigInteger(unscaled.toArray()), header - 1);
    }

    private static Bytes encodeInterval(Interval interval) {
        return new WireWriter(16)
                .i32(interval.months())
                .i32(interval.days())
                .i64(interval.micros())
                .take();
    }

    private static Json decodeJson(WireReader in) {
        if (in.u8() != JSON_AS_TEXT)
            throw new MalformedDataException("a jsonb value has an unknown layout");
        return JsonParser.parse(in.raw(in.remaining()).utf8());
    }

    private static Bytes encodeArray(SqlType element, ArrayValue array) {
        var out = new WireWriter().u8(array.dimensions().size());
        for (ArrayValue.Dimension dimension : array.dimensions())
            out.varint(Integer.toUnsignedLong(dimension.lower())).varint(dimension.length());
        for (Object value : array.elements()) write(out, element, value);
        return out.take();
    }

    private static ArrayValue decodeArray(SqlType element, WireReader in) {
        var dimensions = new ArrayList<ArrayValue.Dimension>();
        for (int left = in.u8(); left > 0; left--)
            dimensions.add(new ArrayValue.Dimension((int) in.varint(), in.count()));
        var elements = new ArrayList<@Nullable Object>();
        for (int left = ArrayValue.elementCount(dimensions); left > 0; left--)
            elements.add(read(in, element));
        in.requireEnd();
        return new ArrayValue(dimensions, elements);
    }
}
