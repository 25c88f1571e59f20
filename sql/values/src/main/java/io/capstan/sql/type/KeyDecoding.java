package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Finds a value with a given [key][KeyEncoding], to show the key to people. It may differ from the
/// equal value that was encoded: `1.00` comes back as `1`.
///
/// Invariant: [#first] returns a value only if it encodes to the same bytes. So any bytes may be
/// passed.
public final class KeyDecoding {
    /// A value, and the number of bytes that it takes in the key.
    public record Part(@Nullable Object value, int length) {}

    /// No stored number has a larger decimal exponent.
    private static final int MAX_EXPONENT = 1 << 17;

    private final WireReader in;
    private int inversion;

    private KeyDecoding(WireReader in, boolean descending) {
        this.in = in;
        inversion = descending ? 0xff : 0;
    }

    /// The value at the start of `key`. Empty if that is cut short or is no value of the type, and
    /// for intervals, JSON, arrays and records.
    public static Optional<Part> first(
            Bytes key, SqlType type, boolean descending, boolean nullsFirst) {
        try {
            var decoding = new KeyDecoding(new WireReader(key), descending);
            Object value = decoding.in.u8() == KeyEncoding.PRESENT ? decoding.value(type) : null;
            var again = new WireWriter();
            KeyEncoding.write(again, type, value, descending, nullsFirst);
            Bytes encoded = again.take();
            return key.startsWith(encoded)
                    ? Optional.of(new Part(value, encoded.length()))
                    : Optional.empty();
        } catch (MalformedDataException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /// Whether a key gives back the very value of a column of this type. It does not keep the sign
    /// of a zero, nor a scale or a padding that the type does not fix.
    public static boolean isExact(SqlType type) {
        return switch (type.representation()) {
            case BOOLEAN, LONG, STRING, BYTES, UUID -> true;
            case DECIMAL, PADDED_STRING -> type.typmod() != SqlType.NO_TYPMOD;
            case FLOAT, DOUBLE, INTERVAL, COLLATED, JSON, HANDLED, ARRAY, RECORD -> false;
        };
    }

    /// The next value of a stored key, whose type [#isExact].
    public static @Nullable Object read(WireReader in, SqlType type, boolean descending) {
        Object value =
                in.u8() == KeyEncoding.PRESENT ? new KeyDecoding(in, descending).value(type) : null;
        return value == null ? null : Typmods.apply(type, value, true);
    }

    private @Nullable Object value(SqlType type) {
        return switch (type.representation()) {
            case BOOLEAN -> next() == 1;
            case LONG -> integer();
            case DECIMAL -> numeric();
            case FLOAT -> (float) floatingPoint();
            case DOUBLE -> floatingPoint();
            case STRING, PADDED_STRING -> bytes().utf8();
            case BYTES -> bytes();
            case UUID -> new UUID(fixed(0, Long.BYTES), fixed(0, Long.BYTES));
            case INTERVAL, COLLATED, JSON, HANDLED, ARRAY, RECORD -> null;
        };
    }

    private int next() {
        return in.u8() ^ inversion;
    }

    private long fixed(long high, int length) {
        long value = high;
        for (int i = 0; i < length; i++) value = (value << Byte.SIZE) | next();
        return value;
    }

    private long integer() {
        int length = next() - KeyEncoding.INTEGER_ZERO;
        return length < 0 ? fixed(-1, -length - 1) : fixed(0, length);
    }

    private double floatingPoint() {
        long bits = fixed(0, Long.BYTES);
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    }

    private Number numeric() {
        return switch (next()) {
            case KeyEncoding.MINUS_INFINITY -> Double.NEGATIVE_INFINITY;
            case KeyEncoding.NEGATIVE -> {
                inversion ^= 0xff;
                yield magnitude().negate();
            }
            case KeyEncoding.ZERO -> BigDecimal.ZERO;
            case KeyEncoding.POSITIVE -> magnitude();
            case KeyEncoding.INFINITY -> Double.POSITIVE_INFINITY;
            default -> Double.NaN;
        };
    }

    private BigDecimal magnitude() {
        int exponent = Math.clamp(integer(), -MAX_EXPONENT, MAX_EXPONENT);
        var digits = new StringBuilder("0.");
        for (int pair = next() - 1; pair >= 0; pair = next() - 1)
            digits.append(pair / 10).append(pair % 10);
        return new BigDecimal(digits.toString()).stripTrailingZeros().movePointRight(exponent);
    }

    private Bytes bytes() {
        var out = new WireWriter();
        for (int each = next(); each != 0; each = next())
            out.u8(each == 1 ? (next() - 1) & 0xff : each);
        return out.take();
    }
}
