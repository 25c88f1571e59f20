package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.type.Values;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigDecimal;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One key of a hash table as bytes, in a buffer that the next key replaces. Two keys with the same
/// types have the same bytes exactly if no value is distinct from the other's, and the bytes of one
/// never begin those of another.
final class KeyBytes {
    static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// The first byte of a value. Any lower one is the number of bytes that follow.
    private static final int MANY_BYTES = 252;

    private static final int FLOATING = 253;
    private static final int INTEGER = 254;
    private static final int NULL = 255;

    /// A `numeric` with so many digits fits into a `long`.
    private static final int LONG_DIGITS = 18;

    byte[] buffer = new byte[32];
    int length;
    private boolean hasNull;

    /// The values of the expressions for the row that is in the slots.
    KeyBytes of(List<Expression> keys, Execution execution) {
        clear();
        for (int i = 0; i < keys.size(); i++) add(keys.get(i), keys.get(i).evaluate(execution));
        return this;
    }

    /// Values of the expressions, which begin at `offset`.
    KeyBytes of(List<Expression> keys, @Nullable Object[] values, int offset) {
        clear();
        for (int i = 0; i < keys.size(); i++) add(keys.get(i), values[offset + i]);
        return this;
    }

    /// A result of `Expressions.hashKey`.
    KeyBytes of(List<@Nullable Object> hashKey) {
        clear();
        for (Object part : hashKey) addHashKey(part);
        return this;
    }

    boolean hasNull() {
        return hasNull;
    }

    private void clear() {
        length = 0;
        hasNull = false;
    }

    private void add(Expression key, @Nullable Object value) {
        if (value instanceof Long number) addLong(INTEGER, number);
        else addHashKey(Values.hashKey(key.type(), value));
    }

    @SuppressWarnings("IfChainToSwitch") // A switch on types is several times slower.
    private void addHashKey(@Nullable Object part) {
        if (part instanceof String text) addBytes(text.getBytes(StandardCharsets.UTF_8));
        else if (part instanceof Long number) addLong(INTEGER, number);
        else if (part instanceof BigDecimal number) addDecimal(number);
        else if (part instanceof Boolean truth) addLong(INTEGER, truth ? 1 : 0);
        else if (part instanceof Double number) addLong(FLOATING, Double.doubleToLongBits(number));
        else if (part instanceof Bytes bytes) addBytes(bytes.toArray());
        else if (part instanceof UUID id) {
            addLong(INTEGER, id.getMostSignificantBits());
            addLong(INTEGER, id.getLeastSignificantBits());
        } else {
            Invariant.check(part == null || part instanceof Enum, "a hash key has a %s", part);
            hasNull = true;
            begin(NULL, 0);
        }
    }

    private void addDecimal(BigDecimal number) {
        addLong(INTEGER, number.scale());
        if (number.precision() <= LONG_DIGITS) addLong(INTEGER, number.unscaledValue().longValue());
        else addBytes(number.unscaledValue().toByteArray());
    }

    private void addLong(int kind, long value) {
        begin(kind, Long.BYTES);
        LONG.set(buffer, length, value);
        length += Long.BYTES;
    }

    private void addBytes(byte[] bytes) {
        if (bytes.length >= MANY_BYTES) addLong(MANY_BYTES, bytes.length);
        begin(Math.min(bytes.length, MANY_BYTES), bytes.length);
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
    }

    /// Leaves room for a word after the value, which [#hash] reads.
    private void begin(int kind, int valueBytes) {
        int needed = length + 1 + valueBytes + Long.BYTES;
        if (needed > buffer.length) buffer = Arrays.copyOf(buffer, Math.max(needed, 2 * length));
        buffer[length++] = (byte) kind;
    }

    /// Whether the array continues with these bytes. It must be long enough.
    boolean isAt(byte[] array, int from) {
        int at = 0;
        for (; at + Long.BYTES <= length; at += Long.BYTES)
            if ((long) LONG.get(buffer, at) != (long) LONG.get(array, from + at)) return false;
        for (; at < length; at++) if (buffer[at] != array[from + at]) return false;
        return true;
    }

    int hash() {
        LONG.set(buffer, length, 0L);
        long hash = length;
        for (int at = 0; at < length; at += Long.BYTES) {
            hash = (hash ^ (long) LONG.get(buffer, at)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return (int) ((hash * 0xBF58476D1CE4E5B9L) >>> 32);
    }
}
