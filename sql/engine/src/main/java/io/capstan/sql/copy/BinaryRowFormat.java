package io.capstan.sql.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The binary format of `COPY`: a file header, then for each row the number of fields and each
/// field after its length, then a trailer.
final class BinaryRowFormat implements RowFormat {
    private static final Bytes SIGNATURE = Bytes.wrap("PGCOPY\n\377\r\n\0".getBytes(ISO_8859_1));
    private static final int TRAILER = 0xffff;
    private static final int NULL_LENGTH = -1;

    static void readFileHeader(CopyInput in) {
        for (byte expected : SIGNATURE.toArray())
            if (!in.skip(expected & 0xff))
                throw CopyInput.malformed("COPY file signature not recognized");
        int flags = readNumber(in, Integer.BYTES);
        if (flags >>> 16 != 0)
            throw CopyInput.malformed("unrecognized critical flags in COPY file header");
        int extensionLength = readNumber(in, Integer.BYTES);
        readBytes(in, extensionLength);
    }

    static void writeFileHeader(WireWriter out) {
        out.raw(SIGNATURE).i32(0).i32(0);
    }

    static void writeTrailer(WireWriter out) {
        writeCount(TRAILER, out);
    }

    @Override
    public @Nullable List<@Nullable Bytes> read(CopyInput in) {
        int count = in.peek() == CopyInput.END ? TRAILER : readNumber(in, Short.BYTES);
        if (count == TRAILER) {
            if (in.peek() != CopyInput.END)
                throw CopyInput.malformed("received copy data after EOF marker");
            return null;
        }
        List<@Nullable Bytes> fields = new ArrayList<>();
        while (fields.size() < count) {
            int length = readNumber(in, Integer.BYTES);
            fields.add(length == NULL_LENGTH ? null : readBytes(in, length));
        }
        return fields;
    }

    @Override
    public void write(List<@Nullable Bytes> fields, boolean isHeader, WireWriter out) {
        writeCount(fields.size(), out);
        for (Bytes field : fields) {
            if (field == null) out.i32(NULL_LENGTH);
            else out.i32(field.length()).raw(field);
        }
    }

    private static void writeCount(int count, WireWriter out) {
        out.u8(count >>> 8).u8(count);
    }

    private static Bytes readBytes(CopyInput in, int length) {
        if (length < 0) throw CopyInput.malformed("invalid field size");
        // Grows with the data, so that a wrong length allocates nothing.
        WireWriter bytes = new WireWriter(Long.BYTES);
        while (bytes.size() < length) bytes.u8(readNumber(in, 1));
        return bytes.view(0);
    }

    private static int readNumber(CopyInput in, int width) {
        int number = 0;
        for (int i = 0; i < width; i++) {
            int next = in.read();
            if (next == CopyInput.END) throw CopyInput.malformed("unexpected EOF in COPY data");
            number = (number << 8) | next;
        }
        return number;
    }
}
