package io.capstan.core;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.Checksum;
import javax.crypto.Mac;

/// An immutable byte string, ordered as unsigned bytes from left to right. Used for keys, values
/// and encoded records.
///
/// A slice shares the array of the original. After passing an array to [#wrap], the caller must not
/// write to it again.
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] array;
    private final int offset;
    private final int length;
    private int hash;

    private Bytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    /// Wraps the array without copying it.
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
    }

    /// Wraps `length` bytes of the array, starting at `offset`, without copying them.
    public static Bytes wrap(byte[] array, int offset, int length) {
        Invariant.check(
                offset >= 0 && length >= 0 && offset <= array.length - length,
                "slice of %s at %s",
                length,
                offset);
        return length == 0 ? EMPTY : new Bytes(array, offset, length);
    }

    public static Bytes copyOf(byte[] array) {
        return wrap(array.clone());
    }

    /// The UTF-8 form of `text`.
    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Eight bytes, most significant first.
    public static Bytes ofLong(long value) {
        byte[] array = new byte[Long.BYTES];
        LONG.set(array, 0, value);
        return wrap(array);
    }

    public int length() {
        return length;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    public byte at(int index) {
        checkRange(index, 1);
        return array[offset + index];
    }

    /// The eight bytes from `index`, most significant first.
    public long longAt(int index) {
        checkRange(index, Long.BYTES);
        return (long) LONG.get(array, offset + index);
    }

    /// The four bytes from `index`, most significant first.
    public int intAt(int index) {
        checkRange(index, Integer.BYTES);
        return (int) INT.get(array, offset + index);
    }

    /// Separate, so that its callers are short enough to be inlined into loops.
    private void checkRange(int index, int count) {
        if (index < 0 || index > length - count) throw outOfRange(index, count);
    }

    private Invariant.Violation outOfRange(int index, int count) {
        return Invariant.violation("%s bytes at %s of %s", count, index, length);
    }

    public Bytes slice(int from, int until) {
        Invariant.check(from >= 0 && from <= until && until <= length, "slice %s..%s", from, until);
        return from == until ? EMPTY : new Bytes(array, offset + from, until - from);
    }

    /// These bytes, copied if they are less than half of their array. Call it before keeping a
    /// slice for long: it keeps its whole array in memory.
    public Bytes compact() {
        return length < array.length / 2 ? wrap(toArray()) : this;
    }

    public Bytes concat(Bytes tail) {
        byte[] whole = new byte[length + tail.length];
        copyTo(whole, 0);
        tail.copyTo(whole, length);
        return wrap(whole);
    }

    public boolean startsWith(Bytes prefix) {
        return prefix.length <= length
                && Arrays.equals(
                        array,
                        offset,
                        offset + prefix.length,
                        prefix.array,
                        prefix.offset,
                        prefix.offset + prefix.length);
    }

    /// The smallest byte string greater than every string with this prefix, or [#EMPTY] if there is
    /// none (all bytes are 0xff). As an upper bound, [#EMPTY] means "no bound".
    public Bytes prefixEnd() {
        byte[] end = toArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (end[i] != (byte) 0xff) {
                end[i]++;
                return wrap(Arrays.copyOf(end, i + 1));
            }
        }
        return EMPTY;
    }

    /// A copy of the bytes.
    public byte[] toArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    public void copyTo(byte[] target, int at) {
        System.arraycopy(array, offset, target, at, length);
    }

    /// Adds the bytes to a checksum, without copying them.
    public void addTo(Checksum checksum) {
        checksum.update(array, offset, length);
    }

    @Internal
    public void addTo(MessageDigest digest) {
        digest.update(array, offset, length);
    }

    @Internal
    public void addTo(Mac mac) {
        mac.update(array, offset, length);
    }

    /// A read-only view, big-endian, positioned at the first byte.
    public ByteBuffer asBuffer() {
        return ByteBuffer.wrap(array, offset, length).slice().asReadOnlyBuffer();
    }

    /// Decodes the bytes as UTF-8; malformed bytes become U+FFFD.
    public String utf8() {
        return new String(array, offset, length, StandardCharsets.UTF_8);
    }

    public String hex() {
        return HexFormat.of().formatHex(array, offset, offset + length);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(
                array,
                offset,
                offset + length,
                other.array,
                other.offset,
                other.offset + other.length);
    }

    @Override
    public boolean equals(Object other) {
        if (this == other) return true;
        return other instanceof Bytes that
                && length == that.length
                && Arrays.equals(
                        array,
                        offset,
                        offset + length,
                        that.array,
                        that.offset,
                        that.offset + that.length);
    }

    /// It takes eight bytes at a time, and the last eight again if some remain. With the usual
    /// factor of 31, a million consecutive integer keys would have only 20,000 hashes.
    @Override
    public int hashCode() {
        if (hash == 0) hash = computeHash();
        return hash;
    }

    private int computeHash() {
        long sum = length;
        int last = offset + length - Long.BYTES;
        if (length < Long.BYTES)
            for (int i = offset; i < offset + length; i++)
                sum = (sum << Byte.SIZE) | (array[i] & 0xff);
        else {
            for (int i = offset; i < last; i += Long.BYTES)
                sum =
                        Long.rotateLeft(
                                (sum ^ (long) LONG.get(array, i)) * HASH_FACTOR, Integer.SIZE);
            sum ^= (long) LONG.get(array, last);
        }
        sum = (sum ^ (sum >>> Integer.SIZE)) * HASH_FACTOR;
        return (int) (sum >>> Integer.SIZE);
    }

    /// The text if all bytes are printable ASCII, otherwise hexadecimal with a leading `0x`. Cut
    /// after 64 bytes.
    @Override
    public String toString() {
        int shown = Math.min(length, 64);
        String tail = shown < length ? "…(" + length + " bytes)" : "";
        for (int i = 0; i < shown; i++) {
            byte b = array[offset + i];
            if (b < 0x20 || b > 0x7e) return "0x" + slice(0, shown).hex() + tail;
        }
        return new String(array, offset, shown, StandardCharsets.US_ASCII) + tail;
    }

    /// A copy of the bytes between these positions.
    @Internal
    public byte[] toArray(int from, int until) {
        checkRange(from, until - from);
        return Arrays.copyOfRange(array, offset + from, offset + until);
    }

    @Internal
    public void copyTo(ByteBuffer target) {
        target.put(array, offset, length);
    }

    /// Whether the array has these bytes from `from` until `until`.
    @Internal
    public boolean isIn(byte[] other, int from, int until) {
        return Arrays.equals(array, offset, offset + length, other, from, until);
    }
}
