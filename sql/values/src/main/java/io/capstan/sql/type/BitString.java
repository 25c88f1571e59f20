package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.function.IntPredicate;

/// A value of `bit` or `varbit`. Bit 0 is the highest of the first byte, and the unused bits of the
/// last byte are zero.
public record BitString(int length, Bytes bytes) {
    /// PostgreSQL's limit on a declared length. A longer value fails with 54000.
    public static final int MAX_LENGTH = 80 << 20;

    /// The operations on two strings of equal length.
    public enum Operation {
        AND,
        OR,
        XOR
    }

    public static BitString of(long length, IntPredicate isSet) {
        if (length > MAX_LENGTH)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "bit string length exceeds the maximum allowed (%s)",
                    MAX_LENGTH);
        byte[] bytes = new byte[Math.ceilDiv((int) length, Byte.SIZE)];
        for (int i = 0; i < length; i++) {
            if (isSet.test(i)) bytes[i >> 3] |= (byte) (0x80 >> (i & 7));
        }
        return new BitString((int) length, Bytes.wrap(bytes));
    }

    /// The lowest bits of a number, with its sign repeated if it has too few.
    static BitString ofInteger(long value, int length) {
        return of(length, i -> ((value >> Math.min(length - 1 - i, Long.SIZE - 1)) & 1) != 0);
    }

    /// False outside the string.
    public boolean isSet(long index) {
        return index >= 0
                && index < length
                && (bytes.at((int) (index >> 3)) & (0x80 >> (index & 7))) != 0;
    }

    /// The bits from `from` up to but not including `until`, as far as they exist.
    public BitString slice(long from, long until) {
        int first = Math.clamp(from, 0, length);
        return of(Math.clamp(until, first, length) - first, i -> isSet(first + i));
    }

    public BitString concat(BitString tail) {
        return of(length + tail.length, i -> i < length ? isSet(i) : tail.isSet(i - length));
    }

    public BitString shiftLeft(long count) {
        return of(length, i -> isSet(i + count));
    }

    public BitString combine(Operation operation, BitString other) {
        if (length != other.length)
            throw SqlErrors.of(
                    SqlState.STRING_DATA_LENGTH_MISMATCH,
                    "cannot %s bit strings of different sizes",
                    operation);
        return of(
                length,
                i ->
                        switch (operation) {
                            case AND -> isSet(i) && other.isSet(i);
                            case OR -> isSet(i) || other.isSet(i);
                            case XOR -> isSet(i) != other.isSet(i);
                        });
    }

    @Override
    public String toString() {
        var out = new StringBuilder(length);
        for (int i = 0; i < length; i++) out.append(isSet(i) ? '1' : '0');
        return out.toString();
    }
}
