package io.capstan.kernel.port;

import io.capstan.core.Bytes;

/// The key or value of one row after the other, so that a long scan creates no object for a row. It
/// shows a part of immutable [Bytes], or has the content in a buffer that the next row overwrites.
public final class ReusedBytes {
    private static final byte[] NO_BUFFER = new byte[0];

    private byte[] buffer = NO_BUFFER;
    private Bytes backing = Bytes.EMPTY;
    private boolean isInBuffer;
    private int start;
    private int length;

    public void set(Bytes bytes) {
        set(bytes, 0, bytes.length());
    }

    public void set(Bytes bytes, int from, int until) {
        backing = bytes;
        isInBuffer = false;
        start = from;
        length = until - from;
    }

    /// The caller writes the new content to the beginning of this array.
    public byte[] overwrite(int newLength) {
        if (!isInBuffer || newLength > buffer.length) useBuffer(newLength);
        start = 0;
        length = newLength;
        return buffer;
    }

    private void useBuffer(int leastLength) {
        if (leastLength > buffer.length) buffer = new byte[leastLength + leastLength / 4];
        backing = Bytes.wrap(buffer);
        isInBuffer = true;
    }

    public void dropFirst(int count) {
        start = position(count, 0);
        length -= count;
    }

    public int length() {
        return length;
    }

    public byte at(int index) {
        return backing.at(position(index, 1));
    }

    public long longAt(int index) {
        return backing.longAt(position(index, Long.BYTES));
    }

    private int position(int index, int count) {
        if (index < 0 || index > length - count) throw new IndexOutOfBoundsException(index);
        return start + index;
    }

    /// The content, which the caller may keep.
    public Bytes keep() {
        return keep(0, length);
    }

    public Bytes keep(int from, int until) {
        int first = position(from, until - from);
        if (isInBuffer) return Bytes.wrap(backing.toArray(first, start + until));
        return until - from == backing.length() ? backing : backing.slice(first, start + until);
    }

    /// Has the content from [#start] on. Neither it nor a slice of it may be kept.
    public Bytes backing() {
        return backing;
    }

    public int start() {
        return start;
    }
}
