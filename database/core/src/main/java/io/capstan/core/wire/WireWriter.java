package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Writes data into a growing buffer. Fixed-width numbers are big-endian; lengths are varints.
public final class WireWriter {
    private static final byte[] NO_BYTES = {};
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] buffer;
    private int size;

    public WireWriter() {
        this(256);
    }

    public WireWriter(int capacity) {
        buffer = new byte[capacity];
    }

    public int size() {
        return size;
    }

    /// Empties the buffer. Later writes overwrite bytes returned by [#view], but not those returned
    /// by [#bytes].
    public void clear() {
        size = 0;
    }

    public WireWriter u8(int value) {
        if (size == buffer.length) ensureCapacity(1);
        buffer[size++] = (byte) value;
        return this;
    }

    public WireWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    public WireWriter i32(int value) {
        ensureCapacity(4);
        INT.set(buffer, size, value);
        size += 4;
        return this;
    }

    public WireWriter i64(long value) {
        ensureCapacity(8);
        LONG.set(buffer, size, value);
        size += 8;
        return this;
    }

    /// Writes the lowest `count` bytes of the number, at most eight.
    public WireWriter lowBytes(long value, int count) {
        ensureCapacity(Long.BYTES);
        LONG.set(buffer, size, value << (Long.SIZE - Byte.SIZE * count));
        size += count;
        return this;
    }

    /// Writes a non-negative number in groups of seven bits, least significant first: one byte
    /// below 128, at most nine.
    public WireWriter varint(long value) {
        if ((value & ~0x7fL) == 0) return u8((int) value);
        Invariant.check(value >= 0, "a varint of %s", value);
        ensureCapacity(9);
        long rest = value;
        while (rest > 0x7f) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
        return this;
    }

    /// Writes the length, then the bytes.
    public WireWriter bytes(Bytes value) {
        varint(value.length());
        return raw(value);
    }

    /// Writes the bytes without their length.
    public WireWriter raw(Bytes value) {
        ensureCapacity(value.length());
        value.copyTo(buffer, size);
        size += value.length();
        return this;
    }

    public WireWriter text(String value) {
        return bytes(Bytes.utf8(value));
    }

    /// Overwrites four bytes that were written before, for lengths and checksums that are known
    /// only later.
    public void patchI32(int at, int value) {
        Invariant.check(at >= 0 && at + 4 <= size, "patch at %s of %s", at, size);
        INT.set(buffer, at, value);
    }

    /// A copy of everything written.
    public Bytes bytes() {
        return Bytes.wrap(Arrays.copyOf(buffer, size));
    }

    /// Everything written, without a copy. Afterwards the writer is empty and uses a new buffer.
    public Bytes take() {
        Bytes all = Bytes.wrap(buffer, 0, size);
        buffer = NO_BYTES;
        size = 0;
        return all;
    }

    /// The bytes from `from` on, without a copy; valid until the next write.
    public Bytes view(int from) {
        return Bytes.wrap(buffer, from, size - from);
    }

    private void ensureCapacity(int more) {
        if (buffer.length - size < more)
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, size + more));
    }
}
