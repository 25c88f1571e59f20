package io.capstan.cql.type;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.ErrorKind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Encodes values so that their bytes sort as Cassandra sorts the values. This is a stored format:
/// clustering keys and the keys of collections' cells have it.
///
/// Invariants
/// 1. No encoding begins with another one. So they can be concatenated, and inverted for `DESC`.
/// 2. Equal values have one encoding. A decimal therefore loses its trailing zeros.
/// 3. Null fields at the end are left out, so that a user type can gain fields.
public final class OrderedBytes {
    private static final int END = 0;
    private static final int NULL = 1;
    private static final int EMPTY = 2;
    private static final int VALUE = 3;
    private static final long BYTE_SIGNS = 0x8080808080808080L;

    /// A whole decimal with up to this many zeros at its end is decoded with scale 0.
    private static final int MAX_RESTORED_ZEROS = 30;

    private final BodyReader in;
    private int mask;

    /// A reader of concatenated encodings.
    public OrderedBytes(Bytes encoded) {
        in = new BodyReader(encoded, ErrorKind.PROTOCOL, "key");
    }

    public static Bytes of(CqlType type, @Nullable Bytes value) {
        var out = new BodyWriter(32);
        write(out, type, value);
        return out.toBytes();
    }

    public static int compare(CqlType type, Bytes left, Bytes right) {
        return of(type, left).compareTo(of(type, right));
    }

    public static void write(BodyWriter out, CqlType type, Bytes value, boolean descending) {
        int from = out.length();
        write(out, type, value);
        if (descending) out.invertFrom(from);
    }

    private static void write(BodyWriter out, CqlType type, @Nullable Bytes value) {
        if (value == null || value.isEmpty()) {
            out.int8(value == null ? NULL : EMPTY);
            return;
        }
        out.int8(VALUE);
        if (type instanceof Scalar scalar) {
            writeScalar(out, scalar, value);
            return;
        }
        List<@Nullable Bytes> elements = Elements.split(type, value);
        while (!elements.isEmpty() && elements.getLast() == null) elements.removeLast();
        for (int i = 0; i < elements.size(); i++) write(out, type.partAt(i), elements.get(i));
        out.int8(END);
    }

    private static void writeScalar(BodyWriter out, Scalar type, Bytes value) {
        switch (type) {
            case ASCII, TEXT, BLOB, INET, DURATION -> {
                for (int i = 0; i < value.length(); i++) {
                    out.int8(value.at(i));
                    if (value.at(i) == 0) out.int8(0xFF);
                }
                out.int16(0);
            }
            case TINYINT, SMALLINT, INT, BIGINT, COUNTER, TIMESTAMP ->
                    out.int8(value.at(0) ^ 0x80).raw(value.slice(1, value.length()));
            case DATE, TIME -> out.raw(value);
            case BOOLEAN -> out.int8(value.at(0) == 0 ? 0 : 1);
            case FLOAT -> {
                int bits = Float.floatToIntBits(Float.intBitsToFloat(value.intAt(0)));
                out.int32(bits ^ (bits >> 31 | Integer.MIN_VALUE));
            }
            case DOUBLE -> {
                long bits = Double.doubleToLongBits(Double.longBitsToDouble(value.longAt(0)));
                out.int64(bits ^ (bits >> 63 | Long.MIN_VALUE));
            }
            case UUID, TIMEUUID -> {
                int version = Uuids.version(value);
                out.int8(version)
                        .int64(version == 1 ? Uuids.ticks(value.longAt(0)) : value.longAt(0));
                out.int64(value.longAt(8) ^ (type == Scalar.TIMEUUID ? BYTE_SIGNS : 0));
            }
            case VARINT -> {
                byte[] shortest = new BigInteger(value.toArray()).toByteArray();
                out.int16(0x8000 + (shortest[0] < 0 ? -shortest.length : shortest.length))
                        .raw(Bytes.wrap(shortest));
            }
            case DECIMAL -> writeDecimal(out, Numbers.decimal(value));
        }
    }

    /// The sign, the exponent, the digits without trailing zeros, and a zero byte.
    private static void writeDecimal(BodyWriter out, BigDecimal value) {
        out.int8(value.signum() + 1);
        if (value.signum() == 0) return;
        int from = out.length();
        String digits = value.unscaledValue().abs().toString();
        int end = digits.length();
        while (digits.charAt(end - 1) == '0') end--;
        out.int64(((long) digits.length() - value.scale()) ^ Long.MIN_VALUE)
                .raw(Bytes.utf8(digits.substring(0, end)))
                .int8(0);
        if (value.signum() < 0) out.invertFrom(from);
    }

    public Bytes read(CqlType type, boolean descending) {
        mask = descending ? 0xFF : 0;
        return next() == VALUE ? readValue(type) : Bytes.EMPTY;
    }

    private Bytes readValue(CqlType type) {
        if (type instanceof Scalar scalar) return readScalar(scalar);
        var elements = new ArrayList<@Nullable Bytes>();
        for (int marker = next(); marker != END; marker = next()) {
            elements.add(
                    marker == NULL
                            ? null
                            : marker == EMPTY
                                    ? Bytes.EMPTY
                                    : readValue(type.partAt(elements.size())));
        }
        while (!type.isCollection() && elements.size() < type.parts().size()) elements.add(null);
        return Elements.join(type, elements);
    }

    private Bytes readScalar(Scalar type) {
        int width = type.width();
        return switch (type) {
            case ASCII, TEXT, BLOB, INET, DURATION -> {
                var out = new BodyWriter();
                for (int each = next(); each != 0 || next() != 0; each = next()) out.int8(each);
                yield out.toBytes();
            }
            case TINYINT, SMALLINT, INT, BIGINT, COUNTER, TIMESTAMP ->
                    Numbers.ofWidth(next(width) ^ 1L << (8 * width - 1), width);
            case DATE, TIME, BOOLEAN -> Numbers.ofWidth(next(width), width);
            case FLOAT, DOUBLE -> {
                long sign = 1L << (8 * width - 1);
                long bits = next(width);
                yield Numbers.ofWidth((bits & sign) != 0 ? bits ^ sign : ~bits, width);
            }
            case UUID, TIMEUUID -> {
                long high = next() == 1 ? Uuids.high(next(8)) : next(8);
                yield Uuids.of(high, next(8) ^ (type == Scalar.TIMEUUID ? BYTE_SIGNS : 0));
            }
            case VARINT -> {
                var out = new BodyWriter();
                for (long left = Math.abs(next(2) - 0x8000); left > 0; left--) out.int8(next());
                yield out.toBytes();
            }
            case DECIMAL -> Numbers.ofDecimal(readDecimal());
        };
    }

    private BigDecimal readDecimal() {
        int sign = next() - 1;
        if (sign == 0) return BigDecimal.ZERO;
        int outerMask = mask;
        if (sign < 0) mask ^= 0xFF;
        long exponent = next(8) ^ Long.MIN_VALUE;
        var digits = new StringBuilder();
        for (int digit = next(); digit != 0; digit = next()) digits.append((char) digit);
        mask = outerMask;
        var value =
                new BigDecimal(
                        new BigInteger((sign < 0 ? "-" : "") + digits),
                        (int) (digits.length() - exponent));
        return value.scale() < 0 && value.scale() >= -MAX_RESTORED_ZEROS
                ? value.setScale(0)
                : value;
    }

    private int next() {
        return in.int8() ^ mask;
    }

    private long next(int width) {
        long value = 0;
        for (int i = 0; i < width; i++) value = value << 8 | next();
        return value;
    }
}
