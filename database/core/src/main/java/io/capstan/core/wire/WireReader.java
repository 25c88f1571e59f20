package io.capstan.core.wire;

import io.capstan.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// Reads data written by a [WireWriter]. Every method throws [MalformedDataException] if the bytes
/// end early or are invalid.
public final class WireReader {
    private final Bytes bytes;
    private int at;

    public WireReader(Bytes bytes) {
        this.bytes = bytes;
    }

    public int remaining() {
        return bytes.length() - at;
    }

    public int u8() {
        requireRemaining(1);
        return bytes.at(at++) & 0xff;
    }

    public boolean bool() {
        return switch (u8()) {
            case 0 -> false;
            case 1 -> true;
            default -> throw new MalformedDataException("a boolean is neither 0 nor 1");
        };
    }

    public int i32() {
        requireRemaining(4);
        int value = bytes.intAt(at);
        at += 4;
        return value;
    }

    public long i64() {
        requireRemaining(8);
        long value = bytes.longAt(at);
        at += 8;
        return value;
    }

    /// Reads a number written by [WireWriter#varint]. Longer encodings of the same number are
    /// refused, so that a value has only one encoding.
    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 63; shift += 7) {
            int next = u8();
            value |= (long) (next & 0x7f) << shift;
            if (next == 0 && shift > 0)
                throw new MalformedDataException("a varint has unnecessary bytes");
            if (next < 0x80) return value;
        }
        throw new MalformedDataException("a varint has more than nine bytes");
    }

    /// Reads a varint that must fit into an int.
    public int varintAsInt() {
        long value = varint();
        if (value > Integer.MAX_VALUE)
            throw new MalformedDataException("the number " + value + " is too large");
        return (int) value;
    }

    /// Reads the count of elements that each take at least one byte. It can never exceed the
    /// remaining bytes, so a forged count allocates nothing.
    public int count() {
        long count = varint();
        if (count > remaining())
            throw new MalformedDataException(
                    "a count of " + count + " does not fit into " + remaining() + " bytes");
        return (int) count;
    }

    /// Reads a byte string with its length, as a slice of the input without a copy.
    public Bytes bytes() {
        return raw(count());
    }

    public Bytes raw(int length) {
        requireRemaining(length);
        Bytes value = bytes.slice(at, at + length);
        at += length;
        return value;
    }

    /// What is left to read, which stays unread.
    Bytes rest() {
        return bytes.slice(at, bytes.length());
    }

    void skip(int length) {
        requireRemaining(length);
        at += length;
    }

    public String text() {
        ByteBuffer encoded = bytes().asBuffer();
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(encoded).toString();
        } catch (CharacterCodingException e) {
            throw new MalformedDataException("a text is not valid UTF-8");
        }
    }

    /// Checks that nothing is left to read.
    public void requireEnd() {
        if (remaining() != 0)
            throw new MalformedDataException(remaining() + " unexpected bytes at the end");
    }

    private void requireRemaining(int length) {
        if (length < 0 || length > remaining())
            throw new MalformedDataException(
                    "expected " + length + " more bytes, found " + remaining());
    }
}
