package io.capstan.cql.binary;

import static io.capstan.cql.error.CqlException.invalid;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.core.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the notation of the native protocol (section 3 of its specification) to a growing array.
public final class BodyWriter {
    private static final int MAX_STRING_BYTES = 0xFFFF;

    /// Whatever would be larger, such as a result without pages, is refused.
    public static final int MAX_BYTES = 64 << 20;

    private byte[] array;
    private int length;

    public BodyWriter() {
        this(64);
    }

    public BodyWriter(int capacity) {
        array = new byte[capacity];
    }

    public int length() {
        return length;
    }

    public BodyWriter int8(int value) {
        makeRoom(1);
        array[length++] = (byte) value;
        return this;
    }

    public BodyWriter int16(int value) {
        return int8(value >> 8).int8(value);
    }

    public BodyWriter int32(int value) {
        makeRoom(4);
        length += 4;
        setInt32(length - 4, value);
        return this;
    }

    public BodyWriter int64(long value) {
        return int32((int) (value >> 32)).int32((int) value);
    }

    public void setInt32(int at, int value) {
        array[at] = (byte) (value >> 24);
        array[at + 1] = (byte) (value >> 16);
        array[at + 2] = (byte) (value >> 8);
        array[at + 3] = (byte) value;
    }

    public BodyWriter raw(Bytes bytes) {
        makeRoom(bytes.length());
        bytes.copyTo(array, length);
        length += bytes.length();
        return this;
    }

    /// Four bytes of length, which is -1 for null, and the bytes.
    public BodyWriter value(@Nullable Bytes bytes) {
        return bytes == null ? int32(-1) : int32(bytes.length()).raw(bytes);
    }

    public BodyWriter shortBytes(Bytes bytes) {
        return int16(bytes.length()).raw(bytes);
    }

    /// A text that is too long for its two bytes of length is cut between two characters.
    public BodyWriter string(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        int end = Math.min(bytes.length, MAX_STRING_BYTES);
        while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) end--;
        return shortBytes(Bytes.wrap(bytes, 0, end));
    }

    public BodyWriter strings(List<String> texts) {
        int16(texts.size());
        texts.forEach(this::string);
        return this;
    }

    /// The first byte has as many leading ones as bytes follow it.
    public BodyWriter unsignedVint(long value) {
        int extra = Math.min(8, (63 - Long.numberOfLeadingZeros(value | 1)) / 7);
        int8(extra == 8 ? 0xFF : (int) (value >>> (8 * extra)) | (0xFF00 >> extra));
        for (int i = extra - 1; i >= 0; i--) int8((int) (value >>> (8 * i)));
        return this;
    }

    public BodyWriter vint(long value) {
        return unsignedVint((value << 1) ^ (value >> 63));
    }

    /// Flips every bit that was written since the writer had this length.
    public void invertFrom(int from) {
        for (int i = from; i < length; i++) array[i] = (byte) ~array[i];
    }

    public Bytes toBytes() {
        return Bytes.wrap(array, 0, length);
    }

    private void makeRoom(int bytes) {
        if (length + bytes <= array.length) return;
        if (bytes > MAX_BYTES - length)
            throw invalid(
                    "The result is larger than {} MiB; ask for pages, or for fewer rows",
                    MAX_BYTES >> 20);
        array = Arrays.copyOf(array, Math.clamp(2L * array.length, length + bytes, MAX_BYTES));
    }
}
