package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.sql.type.time.Interval;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The hash by which PostgreSQL assigns a row to a hash partition. A dump loads rows straight into
/// their partitions, so both systems must agree on it. Never change it.
public final class PartitionHash {
    private static final long SEED = 0x7A5B22367996DCFDL;
    private static final long COMBINE = 0x49a0f4dd15e5a8e3L;
    private static final long MICROS_PER_DAY = 86_400_000_000L;
    private static final int GROUP_DIGITS = 4;

    private PartitionHash() {}

    public static boolean supports(SqlType type) {
        if (type.isArray()) return supports(type.element());
        return switch (type.kind()) {
            case BOOL,
                    ENUM,
                    CITEXT,
                    INT2,
                    INT4,
                    INT8,
                    OID,
                    NUMERIC,
                    FLOAT4,
                    FLOAT8,
                    TEXT,
                    VARCHAR,
                    BPCHAR,
                    NAME,
                    BYTEA,
                    DATE,
                    TIME,
                    TIMESTAMP,
                    TIMESTAMPTZ,
                    INTERVAL,
                    UUID ->
                    true;
            default -> false;
        };
    }

    /// Nulls do not count. The result has no sign.
    public static long of(List<SqlType> types, List<@Nullable Object> values) {
        long hash = 0;
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            if (value != null)
                hash ^= of(types.get(i), value) + COMBINE + (hash << 54) + (hash >>> 7);
        }
        return hash;
    }

    private static long of(SqlType type, Object value) {
        if (value instanceof ArrayValue array) {
            long hash = 1;
            for (Object element : array.elements())
                hash = 31 * hash + (element == null ? 0 : of(type.element(), element));
            return hash;
        }
        if (type.representation() == Representation.COLLATED) {
            Object key = Values.hashKey(type, value);
            return of(key instanceof Bytes ? SqlType.BYTEA : SqlType.TEXT, key);
        }
        return switch (type.kind()) {
            case BOOL -> ofInt((Boolean) value ? 1 : 0);
            case OID -> ofInt(((Long) value).intValue());
            case DATE -> ofInt(Math.clamp((Long) value, Integer.MIN_VALUE, Integer.MAX_VALUE));
            case NUMERIC -> value instanceof BigDecimal finite ? ofDecimal(finite) : SEED;
            case FLOAT4, FLOAT8 -> ofDouble(((Number) value).doubleValue());
            case BPCHAR -> ofText(((String) value).replaceFirst(" ++\\z", ""));
            case TEXT, VARCHAR, NAME -> ofText((String) value);
            case BYTEA, ENUM -> Lookup3.hash(((Bytes) value).toArray(), SEED);
            case INTERVAL -> ofInterval((Interval) value);
            case UUID ->
                    Lookup3.hash(
                            ByteBuffer.allocate(2 * Long.BYTES)
                                    .putLong(((UUID) value).getMostSignificantBits())
                                    .putLong(((UUID) value).getLeastSignificantBits())
                                    .array(),
                            SEED);
            default -> ofLong((Long) value);
        };
    }

    private static long ofInt(int value) {
        return Lookup3.hash(littleEndian(Integer.BYTES).putInt(value).array(), SEED);
    }

    /// Equal integers of all widths have the same hash.
    private static long ofLong(long value) {
        int high = (int) (value >> Integer.SIZE);
        return ofInt((int) value ^ (value >= 0 ? high : ~high));
    }

    private static long ofDouble(double value) {
        return value == 0
                ? SEED
                : Lookup3.hash(
                        littleEndian(Long.BYTES).putLong(Double.doubleToLongBits(value)).array(),
                        SEED);
    }

    private static long ofText(String text) {
        return Lookup3.hash(text.getBytes(StandardCharsets.UTF_8), SEED);
    }

    private static long ofInterval(Interval interval) {
        return ofLong(
                ((long) interval.months() * Interval.MONTH_DAYS + interval.days()) * MICROS_PER_DAY
                        + interval.micros());
    }

    /// Of the digits in base 10,000, without zeros at either end, and the weight of the first.
    private static long ofDecimal(BigDecimal value) {
        if (value.signum() == 0) return SEED - 1;
        BigDecimal plain = value.abs().stripTrailingZeros();
        int fractionGroups = Math.ceilDiv(plain.scale(), GROUP_DIGITS);
        String digits =
                plain.setScale(fractionGroups * GROUP_DIGITS, RoundingMode.UNNECESSARY)
                        .unscaledValue()
                        .toString();
        int groups = Math.ceilDiv(digits.length(), GROUP_DIGITS);
        String padded = "0".repeat(groups * GROUP_DIGITS - digits.length()) + digits;
        ByteBuffer out = ByteBuffer.allocate(groups * Short.BYTES);
        out.order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < padded.length(); i += GROUP_DIGITS)
            out.putShort(Short.parseShort(padded.substring(i, i + GROUP_DIGITS)));
        return Lookup3.hash(out.array(), SEED) ^ (groups - fractionGroups - 1);
    }

    private static ByteBuffer littleEndian(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
