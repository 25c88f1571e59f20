package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.time.Interval;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Orders, hashes and measures values. Two values compare as equal exactly if their hash keys are
/// equal, and exactly if [KeyEncoding] gives them the same bytes.
public final class Values {
    /// The hash key of NULL, which grouping treats as equal to itself.
    private enum NullKey {
        INSTANCE
    }

    private static final int OBJECT_BYTES = 24;
    private static final int LARGE_BYTES = 512;
    private static final int SMALL_LENGTH = 128;

    private Values() {}

    public static Comparator<Object> comparator(SqlType type) {
        return (a, b) -> compare(type, a, b);
    }

    public static int compare(SqlType type, Object a, Object b) {
        return switch (type.representation()) {
            case LONG -> Long.compare((Long) a, (Long) b);
            case BOOLEAN -> Boolean.compare((Boolean) a, (Boolean) b);
            case DECIMAL -> Numerics.compare((Number) a, (Number) b);
            case FLOAT, DOUBLE -> Double.compare(withoutNegativeZero(a), withoutNegativeZero(b));
            case STRING -> Texts.compare((String) a, (String) b);
            case PADDED_STRING -> Texts.compareUnpadded((String) a, (String) b);
            case COLLATED -> CollatedText.compare(type, (String) a, (String) b);
            case BYTES -> ((Bytes) a).compareTo((Bytes) b);
            case INTERVAL -> ((Interval) a).compareLength((Interval) b);
            case UUID -> compareUuids((UUID) a, (UUID) b);
            case JSON -> KeyEncoding.encode(type, a).compareTo(KeyEncoding.encode(type, b));
            case HANDLED -> type.kind().handler().compare(type, a, b);
            case ARRAY -> compareArrays(type.element(), (ArrayValue) a, (ArrayValue) b);
            case RECORD -> compareRecords((RecordValue) a, (RecordValue) b, type.collation());
        };
    }

    /// Compares as elements of arrays are compared: NULL equals NULL and follows all values.
    public static int compareNullsLast(SqlType type, @Nullable Object a, @Nullable Object b) {
        requireComparable(type);
        if (a == null || b == null) return Boolean.compare(a == null, b == null);
        return compare(type, a, b);
    }

    /// An object whose `equals` and `hashCode` follow SQL's `IS NOT DISTINCT FROM`.
    public static Object hashKey(SqlType type, @Nullable Object value) {
        if (value == null) return NullKey.INSTANCE;
        return switch (type.representation()) {
            case LONG, BOOLEAN, STRING, UUID -> value;
            case BYTES -> type.kind() == TypeKind.TID ? Tids.requireKnown((Bytes) value) : value;
            case DECIMAL ->
                    value instanceof BigDecimal finite ? finite.stripTrailingZeros() : value;
            case FLOAT, DOUBLE -> withoutNegativeZero(value);
            case PADDED_STRING -> Texts.unpad((String) value);
            case COLLATED -> CollatedText.hashKey(type, (String) value);
            case INTERVAL, JSON, HANDLED, ARRAY, RECORD -> KeyEncoding.encode(type, value);
        };
    }

    /// Whether work on the value takes so long that the deadline should be checked first.
    public static boolean isLarge(@Nullable Object value) {
        if (isSmall(value)) return false;
        return value instanceof ArrayValue
                || value instanceof RecordValue
                || sizeBytes(value) > LARGE_BYTES;
    }

    /// A quick test for the most common values that are not [large][#isLarge].
    public static boolean isSmall(@Nullable Object value) {
        if (value instanceof Long || value == null) return true;
        if (value instanceof BigDecimal number)
            return number.scale() <= SMALL_LENGTH && number.precision() <= SMALL_LENGTH;
        return value instanceof String text
                ? text.length() <= SMALL_LENGTH
                : value instanceof Number;
    }

    /// An estimate of the heap that the value occupies.
    public static long sizeBytes(@Nullable Object value) {
        // The most common values come before the switch, which is slow.
        if (value instanceof Long) return OBJECT_BYTES;
        if (value instanceof String text) return sizeOf(text);
        return value instanceof BigDecimal number ? sizeOf(number) : sizeBytes(value, 0);
    }

    private static long sizeOf(String text) {
        return 2 * OBJECT_BYTES + 2L * text.length();
    }

    private static long sizeOf(BigDecimal number) {
        return 2L * OBJECT_BYTES + Math.max(number.precision(), number.scale());
    }

    private static long sizeBytes(@Nullable Object value, int depth) {
        return switch (value) {
            case null -> Long.BYTES;
            case Long _ -> OBJECT_BYTES;
            case String text -> sizeOf(text);
            case Bytes bytes -> 2L * OBJECT_BYTES + bytes.length();
            case BigDecimal number -> sizeOf(number);
            case Json json -> json.sizeBytes();
            case LargeValue _ -> LARGE_BYTES;
            case UnreadValue unread -> sizeBytes(unread.bytes(), depth);
            case ArrayValue array -> sizeOfAll(array.elements(), depth + 1);
            case RecordValue row -> sizeOfAll(row.values(), depth + 1);
            default -> TypeHandlers.sizeBytes(value, OBJECT_BYTES);
        };
    }

    static long sizeOfAll(List<@Nullable Object> values, int depth) {
        ValueLimits.checkNesting(depth);
        long bytes = 2L * OBJECT_BYTES;
        for (Object value : values) {
            bytes += sizeBytes(value, depth);
            if (bytes > ValueLimits.MAX_RECORD_HEAP_BYTES) break;
        }
        return bytes;
    }

    static double withoutNegativeZero(Object number) {
        return ((Number) number).doubleValue() + 0.0;
    }

    public static void requireComparable(SqlType type) {
        if (!type.isComparable())
            throw new SqlException(
                    SqlState.UNDEFINED_FUNCTION,
                    "could not identify an equality operator for type " + type.displayName());
    }

    private static int compareUuids(UUID a, UUID b) {
        int order = Long.compareUnsigned(a.getMostSignificantBits(), b.getMostSignificantBits());
        return order != 0
                ? order
                : Long.compareUnsigned(a.getLeastSignificantBits(), b.getLeastSignificantBits());
    }

    private static int compareArrays(SqlType element, ArrayValue a, ArrayValue b) {
        for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
            int order = compareNullsLast(element, a.elements().get(i), b.elements().get(i));
            if (order != 0) return order;
        }
        return a.size() != b.size()
                ? Integer.compare(a.size(), b.size())
                : Arrays.compare(shape(a), shape(b));
    }

    /// What orders arrays with equal elements: the number of dimensions, their lengths, their lower
    /// bounds.
    static int[] shape(ArrayValue array) {
        int count = array.dimensions().size();
        int[] shape = new int[1 + 2 * count];
        shape[0] = count;
        for (int i = 0; i < count; i++) {
            shape[1 + i] = array.dimensions().get(i).length();
            shape[1 + count + i] = array.dimensions().get(i).lower();
        }
        return shape;
    }

    private static int compareRecords(RecordValue a, RecordValue b, @Nullable Collation ofJson) {
        if (a.fields().size() != b.fields().size())
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    "cannot compare record types with different numbers of columns");
        for (int i = 0; i < a.fields().size(); i++) {
            SqlType type = a.fields().get(i).type();
            SqlType other = b.fields().get(i).type();
            if (!type.is(other))
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        "cannot compare dissimilar column types "
                                + type.displayName()
                                + " and "
                                + other.displayName()
                                + " at record column "
                                + (i + 1));
            int order =
                    compareNullsLast(
                            ofJson != null && type.containsJsonb()
                                    ? type.withStoredCollation(ofJson)
                                    : type,
                            a.values().get(i),
                            b.values().get(i));
            if (order != 0) return order;
        }
        return 0;
    }

    /// The number, or the end of a `numeric` type that it exceeds.
    public static BigDecimal clamp(SqlType type, BigDecimal number) {
        return type.typmod() == SqlType.NO_TYPMOD ? number : Typmods.clamp(type.typmod(), number);
    }

    /// The digits after the point that all values of the type have.
    public static OptionalInt fixedScale(SqlType type) {
        if (type.isInteger()) return OptionalInt.of(0);
        return type.kind() == TypeKind.NUMERIC && type.typmod() != SqlType.NO_TYPMOD
                ? OptionalInt.of(Typmods.scale(type.typmod()))
                : OptionalInt.empty();
    }
}
