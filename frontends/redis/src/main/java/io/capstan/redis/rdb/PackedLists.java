package io.capstan.redis.rdb;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// The forms in which Redis packs a few elements into one string. An integer is read as its digits.
public final class PackedLists {
    private static final int END = 0xff;
    private static final int LISTPACK_HEADER_BYTES = 6;
    private static final int ZIPLIST_HEADER_BYTES = 10;
    private static final int UNKNOWN_COUNT = 0xffff;

    /// What an unpacked element takes in memory.
    private static final int ELEMENT_BYTES = 64;

    private PackedLists() {}

    public static List<Bytes> readIntegerSet(RdbReader outer) {
        RdbReader in = outer.nested();
        int width = (int) in.littleEndian(4);
        RdbReader.require(width == 2 || width == 4 || width == 8);
        List<Bytes> elements = new ArrayList<>();
        for (long left = in.littleEndian(4); left > 0; left--) {
            in.allocate(ELEMENT_BYTES);
            elements.add(Numbers.print(in.littleEndian(width)));
        }
        RdbReader.require(in.isAtEnd());
        return elements;
    }

    /// The form before Redis 7. Each element begins with the length of the previous one.
    public static List<Bytes> readZiplist(RdbReader outer) {
        RdbReader in = outer.nested();
        in.raw(ZIPLIST_HEADER_BYTES);
        List<Bytes> elements = new ArrayList<>();
        for (int previous = in.u8(); previous != END; previous = in.u8()) {
            if (previous == 0xfe) in.raw(4);
            in.allocate(ELEMENT_BYTES);
            elements.add(ziplistElement(in.u8(), in));
        }
        RdbReader.require(in.isAtEnd());
        return elements;
    }

    private static Bytes ziplistElement(int code, RdbReader in) {
        if (code <= 0x80) return in.raw(in.length(code));
        if (code > 0xf0 && code < 0xfe) return Numbers.print(code - 0xf1L);
        int width =
                switch (code) {
                    case 0xfe -> 1;
                    case 0xc0 -> 2;
                    case 0xf0 -> 3;
                    case 0xd0 -> 4;
                    case 0xe0 -> 8;
                    default -> throw RdbReader.malformed();
                };
        return Numbers.print(in.littleEndian(width));
    }

    /// Each element ends with its own length.
    public static List<Bytes> readListpack(RdbReader outer) {
        RdbReader in = outer.nested();
        in.raw(LISTPACK_HEADER_BYTES);
        List<Bytes> elements = new ArrayList<>();
        for (int code = in.u8(); code != END; code = in.u8()) {
            int start = in.position() - 1;
            in.allocate(ELEMENT_BYTES);
            elements.add(listpackElement(code, in));
            // Some servers write a leading zero before a length whose bits are all set.
            if (in.raw(trailerBytes(in.position() - start)).at(0) == 0) in.raw(1);
        }
        RdbReader.require(in.isAtEnd());
        return elements;
    }

    private static Bytes listpackElement(int code, RdbReader in) {
        if (code < 0x80) return Numbers.print((long) code);
        if (code < 0xc0) return in.raw(code & 63);
        if (code < 0xe0) return Numbers.print((long) ((code << 8 | in.u8()) << 19 >> 19));
        if (code < 0xf0) return in.raw((code & 15) << 8 | in.u8());
        if (code == 0xf0) return in.raw(in.littleEndian(4));
        RdbReader.require(code <= 0xf4);
        return Numbers.print(in.littleEndian(code == 0xf4 ? 8 : code - 0xef));
    }

    /// A length has seven bits in each byte.
    private static int trailerBytes(int length) {
        return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), 7);
    }

    public static Bytes listpack(List<Bytes> elements) {
        RdbWriter body = new RdbWriter();
        for (Bytes element : elements) {
            int start = body.size();
            writeElement(element, body);
            int length = body.size() - start;
            int last = trailerBytes(length) - 1;
            for (int i = last; i >= 0; i--)
                body.littleEndian(((length >> (7 * i)) & 127) | (i == last ? 0 : 128), 1);
        }
        body.littleEndian(END, 1);
        return new RdbWriter()
                .littleEndian((long) LISTPACK_HEADER_BYTES + body.size(), 4)
                .littleEndian(Math.min(elements.size(), UNKNOWN_COUNT), 2)
                .raw(body.take())
                .take();
    }

    private static void writeElement(Bytes element, RdbWriter out) {
        OptionalLong number = Numbers.integer(element);
        if (number.isPresent() && number.getAsLong() >>> 7 == 0)
            out.littleEndian(number.getAsLong(), 1);
        else if (number.isPresent()) out.littleEndian(0xf4, 1).littleEndian(number.getAsLong(), 8);
        else if (element.length() < 64) out.littleEndian(0x80 | element.length(), 1).raw(element);
        else out.littleEndian(0xf0, 1).littleEndian(element.length(), 4).raw(element);
    }
}
