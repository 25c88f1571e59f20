package io.capstan.cql.protocol;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;

/// The compressions in which clients may send their requests. Answers are never compressed, which
/// the protocol allows frame by frame.
public enum Compression {
    LZ4,
    SNAPPY;

    /// Neither format can make its input more than this many times longer.
    private static final int MAX_RATIO = 256;

    /// The bytes that have been restored so far.
    private static final class Output {
        final byte[] bytes;
        int length;

        Output(long size, Bytes compressed) {
            require(
                    size >= 0
                            && size
                                    <= Math.min(
                                            Frame.MAX_BODY_BYTES,
                                            (long) MAX_RATIO * compressed.length()));
            bytes = new byte[(int) size];
        }

        void literal(Bytes literal) {
            require(literal.length() <= bytes.length - length);
            literal.copyTo(bytes, length);
            length += literal.length();
        }

        void repeat(int distance, int count) {
            require(
                    distance > 0
                            && distance <= length
                            && count >= 0
                            && count <= bytes.length - length);
            for (int end = length + count; length < end; length++)
                bytes[length] = bytes[length - distance];
        }
    }

    Bytes decompress(Bytes compressed) {
        var in = new BodyReader(compressed, ErrorKind.PROTOCOL, "compressed message");
        var out = new Output(this == LZ4 ? in.int32() : varint(in), compressed);
        while (in.remaining() > 0) {
            if (this == LZ4) lz4Sequence(in, out);
            else snappyElement(in, out);
        }
        require(out.length == out.bytes.length);
        return Bytes.wrap(out.bytes);
    }

    private static void lz4Sequence(BodyReader in, Output out) {
        int token = in.int8();
        out.literal(in.raw(lz4Length(in, token >> 4)));
        if (in.remaining() > 0) out.repeat(littleEndian(in, 2), lz4Length(in, token & 15) + 4);
    }

    private static int lz4Length(BodyReader in, int nibble) {
        int length = nibble;
        for (int more = nibble == 15 ? 255 : 0; more == 255; length += more) more = in.int8();
        return length;
    }

    private static void snappyElement(BodyReader in, Output out) {
        int tag = in.int8();
        int rest = tag >> 2;
        switch (tag & 3) {
            case 0 -> out.literal(in.raw(1 + (rest < 60 ? rest : littleEndian(in, rest - 59))));
            case 1 -> out.repeat((rest >> 3) << 8 | in.int8(), 4 + (rest & 7));
            default -> out.repeat(littleEndian(in, (tag & 3) == 2 ? 2 : 4), rest + 1);
        }
    }

    private static long varint(BodyReader in) {
        long value = 0;
        for (int shift = 0, each = 0x80; each >= 0x80 && shift < 35; shift += 7) {
            each = in.int8();
            value |= (each & 0x7FL) << shift;
        }
        return value;
    }

    private static int littleEndian(BodyReader in, int bytes) {
        int value = 0;
        for (int i = 0; i < bytes; i++) value |= in.int8() << (8 * i);
        return value;
    }

    private static void require(boolean condition) {
        if (!condition)
            throw CqlException.protocol(
                    "The compressed message is malformed, or longer than {} bytes",
                    Frame.MAX_BODY_BYTES);
    }
}
