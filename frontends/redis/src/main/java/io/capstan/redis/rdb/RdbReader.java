package io.capstan.redis.rdb;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.RequestReader;
import java.util.function.LongConsumer;

/// Reads the numbers and strings of a saved value. It trusts nothing, and throws [RedisError].
public final class RdbReader {
    private static final int FOOTER_BYTES = 10;

    /// Three compressed bytes stand for at most 264.
    private static final int MAX_EXPANSION = 88;

    private final Bytes input;
    private final LongConsumer beforeAllocating;
    private int at;

    private RdbReader(Bytes input, LongConsumer beforeAllocating) {
        this.input = input;
        this.beforeAllocating = beforeAllocating;
    }

    /// Takes every version of the format, since a new form of a value has a new type.
    /// `beforeAllocating` hears of the bytes that unpacking takes, and may throw.
    public static RdbReader ofPayload(Bytes payload, LongConsumer beforeAllocating) {
        int sumAt = payload.length() - Long.BYTES;
        if (payload.length() < FOOTER_BYTES
                || RdbWriter.checksum(payload.slice(0, sumAt))
                        != Long.reverseBytes(payload.longAt(sumAt)))
            throw RedisError.of("DUMP payload version or checksum are wrong");
        return new RdbReader(payload.slice(0, payload.length() - FOOTER_BYTES), beforeAllocating);
    }

    public static void require(boolean holds) {
        if (!holds) throw malformed();
    }

    public static RedisError malformed() {
        return RedisError.of("Bad data format");
    }

    public boolean isAtEnd() {
        return at == input.length();
    }

    int position() {
        return at;
    }

    void allocate(long bytes) {
        beforeAllocating.accept(bytes);
    }

    public int u8() {
        require(!isAtEnd());
        return input.at(at++) & 0xff;
    }

    public Bytes raw(long length) {
        require(length >= 0 && length <= input.length() - at);
        int from = at;
        at += (int) length;
        return input.slice(from, at);
    }

    /// With its sign.
    public long littleEndian(int bytes) {
        long value = 0;
        for (int i = 0; i < bytes; i++) value = value >>> 8 | (long) u8() << 56;
        return value >> (64 - 8 * bytes);
    }

    public long length() {
        return length(u8());
    }

    /// A length that is not negative.
    public long count() {
        long count = length();
        require(count >= 0);
        return count;
    }

    long length(int first) {
        if (first < 0x40) return first;
        if (first < 0x80) return (first & 63L) << 8 | u8();
        require(first <= 0x81);
        return first == 0x80 ? Integer.toUnsignedLong(raw(4).intAt(0)) : raw(8).longAt(0);
    }

    public Bytes string() {
        int first = u8();
        return switch (first) {
            case 0xc0, 0xc1, 0xc2 -> Numbers.print(littleEndian(1 << (first & 3)));
            case 0xc3 -> decompress(length(), length());
            default -> raw(length(first));
        };
    }

    /// A reader of the next string.
    RdbReader nested() {
        return new RdbReader(string(), beforeAllocating);
    }

    /// LZF: runs of literal bytes, and references to earlier output.
    private Bytes decompress(long packedBytes, long bytes) {
        RdbReader packed = new RdbReader(raw(packedBytes), beforeAllocating);
        require(
                bytes >= 0
                        && bytes
                                <= Math.min(
                                        packedBytes * MAX_EXPANSION, RequestReader.MAX_BULK_BYTES));
        allocate(bytes);
        byte[] out = new byte[(int) bytes];
        int size = 0;
        while (!packed.isAtEnd()) {
            int code = packed.u8();
            int run = code < 32 ? code + 1 : 2 + (code >> 5) + (code >> 5 == 7 ? packed.u8() : 0);
            int distance = code < 32 ? 0 : ((code & 31) << 8 | packed.u8()) + 1;
            require(run <= bytes - size && distance <= size);
            for (int end = size + run; size < end; size++)
                out[size] = distance == 0 ? (byte) packed.u8() : out[size - distance];
        }
        require(size == bytes);
        return Bytes.wrap(out);
    }
}
