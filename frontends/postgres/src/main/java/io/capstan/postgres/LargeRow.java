package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The body of a DataRow with a long text or `bytea`. Such a value is encoded piece by piece while
/// the client takes it, so sending needs no memory, and cannot fail after the statement's commit.
final class LargeRow {
    /// A longer value makes its row large.
    static final int PIECE_LENGTH = 128 << 10;

    private final List<Supplier<Bytes>> parts = new ArrayList<>();
    private long bytes;

    static boolean isLarge(@Nullable Object[] row) {
        for (Object value : row)
            if ((value instanceof String text && text.length() > PIECE_LENGTH)
                    || (value instanceof Bytes raw && raw.length() > PIECE_LENGTH)) return true;
        return false;
    }

    LargeRow(
            @Nullable Object[] row,
            List<ResultColumn> columns,
            FormatCodes formats,
            TypeContext context,
            ClientEncoding encoding) {
        add(int32(columns.size()).slice(Short.BYTES, Integer.BYTES));
        for (int i = 0; i < columns.size(); i++) {
            Object value = row[i];
            SqlType type = columns.get(i).type();
            int header = parts.size();
            add(int32(-1));
            if (value == null) continue;
            long start = bytes;
            if (value instanceof String text
                    && text.length() > PIECE_LENGTH
                    && (type.isText() || type.is(SqlType.JSON))) addText(text, encoding);
            else if (value instanceof Bytes raw
                    && type.is(SqlType.BYTEA)
                    && !formats.isBinary(i)
                    && !context.style().escapesBytes()) addHex(raw);
            else add(formats.encode(i, type, value, context, encoding));
            MessageWriter.checkRowBytes(bytes);
            Bytes length = int32((int) (bytes - start));
            parts.set(header, () -> length);
        }
    }

    private void add(Bytes part) {
        add(part.length(), () -> part);
    }

    private void add(int length, Supplier<Bytes> part) {
        parts.add(part);
        bytes += length;
    }

    private void addText(String text, ClientEncoding encoding) {
        for (int next = 0; next < text.length(); ) {
            int from = next;
            int end = Math.min(text.length(), from + PIECE_LENGTH);
            int until =
                    end < text.length() && Character.isLowSurrogate(text.charAt(end))
                            ? end + 1
                            : end;
            Supplier<Bytes> piece =
                    () -> encoding.fromUtf8(Bytes.utf8(text.substring(from, until)));
            add(piece.get().length(), piece);
            next = until;
        }
    }

    private void addHex(Bytes value) {
        add(Bytes.utf8("\\x"));
        for (int from = 0; from < value.length(); from += PIECE_LENGTH) {
            Bytes piece = value.slice(from, Math.min(value.length(), from + PIECE_LENGTH));
            add(2 * piece.length(), () -> Bytes.utf8(piece.hex()));
        }
    }

    static Bytes int32(int number) {
        return new WireWriter(Integer.BYTES).i32(number).take();
    }

    void sendTo(MessageBuffer out) {
        out.send('D', (int) bytes, parts.stream().map(Supplier::get));
    }
}
