package io.capstan.cql.type;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;

/// Converts between Java's numbers and the values of CQL's numeric types.
public final class Numbers {
    private Numbers() {}

    public static Bytes ofInt(int value) {
        return ofWidth(value, 4);
    }

    public static Bytes ofBoolean(boolean value) {
        return ofWidth(value ? 1 : 0, 1);
    }

    /// The lowest `width` bytes.
    public static Bytes ofWidth(long value, int width) {
        return Bytes.ofLong(value).slice(8 - width, 8);
    }

    public static Bytes ofDecimal(BigDecimal value) {
        return ofInt(value.scale()).concat(Bytes.wrap(value.unscaledValue().toByteArray()));
    }

    /// Narrows as Java's casts do.
    public static Bytes of(Scalar type, Number value) {
        if (type == Scalar.FLOAT) return ofInt(Float.floatToIntBits(value.floatValue()));
        if (type == Scalar.DOUBLE)
            return Bytes.ofLong(Double.doubleToLongBits(value.doubleValue()));
        if (type == Scalar.DECIMAL) return ofDecimal(exact(value));
        if (type == Scalar.VARINT)
            return Validation.validate(type, Bytes.wrap(whole(value).toByteArray()));
        return ofWidth(type.width() == 8 ? value.longValue() : value.intValue(), type.width());
    }

    public static Number read(Scalar type, Bytes value) {
        if (type == Scalar.FLOAT) return Float.intBitsToFloat(value.intAt(0));
        if (type == Scalar.DOUBLE) return Double.longBitsToDouble(value.longAt(0));
        if (type == Scalar.DECIMAL) return decimal(value);
        if (type == Scalar.VARINT) return new BigInteger(value.toArray());
        return signed(value);
    }

    /// A whole number of up to eight bytes.
    public static long signed(Bytes value) {
        long number = value.at(0);
        for (int i = 1; i < value.length(); i++) number = number << 8 | (value.at(i) & 0xFF);
        return number;
    }

    public static BigDecimal decimal(Bytes value) {
        return new BigDecimal(
                new BigInteger(value.slice(4, value.length()).toArray()), value.intAt(0));
    }

    public static BigDecimal exact(Number value) {
        if (value instanceof BigDecimal decimal) return decimal;
        if (value instanceof BigInteger whole) return new BigDecimal(whole);
        if (value instanceof Long whole) return BigDecimal.valueOf(whole);
        check(Double.isFinite(value.doubleValue()), "{} cannot be converted into a decimal", value);
        return new BigDecimal(value.toString());
    }

    private static BigInteger whole(Number value) {
        if (value instanceof BigInteger whole) return whole;
        return value instanceof BigDecimal decimal
                ? bounded(decimal).toBigInteger()
                : BigInteger.valueOf(value.longValue());
    }

    /// Arithmetic refuses larger exponents: writing out their digits would stall the node.
    private static final int MAX_SCALE = 10_000;

    public static BigDecimal bounded(BigDecimal value) {
        check(
                Math.abs((long) value.scale()) <= MAX_SCALE,
                "The exponent of {} is too large to compute with; the limit is {}",
                value,
                MAX_SCALE);
        return value;
    }
}
