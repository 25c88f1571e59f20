package io.capstan.sql.copy;

import io.capstan.core.Bytes;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.ValueLimits;
import org.jspecify.annotations.Nullable;

/// The client's `COPY` data as one stream of bytes, however it was cut into pieces.
final class CopyInput {
    static final int END = -1;

    /// A longer row, which an unclosed quote can cause, is the error 54000.
    static final int MAX_ROW_BYTES = 2 * ValueLimits.MAX_ROW_BYTES + (1 << 20);

    /// The node is charged whenever a row has grown by this much.
    static final int CHARGE_STEP_BYTES = 1 << 20;

    /// A field is held as written, without its escapes, and as a value.
    private static final int COPIES = 3;

    /// More fields than a table can have columns; a longer row is refused before it is complete.
    static final int MAX_FIELDS = 2_000;

    private final SqlClient client;
    private final TypeContext context;
    private byte[] piece = new byte[0];
    private int position;
    private int rowBytes;
    private int chargedRowBytes = CHARGE_STEP_BYTES;
    private long bytesBeforePiece;
    private boolean ended;

    CopyInput(SqlClient client, TypeContext context) {
        this.context = context;
        this.client = client;
    }

    static SqlException malformed(String message) {
        return new SqlException(SqlState.BAD_COPY_FILE_FORMAT, message);
    }

    long bytesRead() {
        return bytesBeforePiece + position;
    }

    void beginRow() {
        rowBytes = 0;
    }

    /// The next byte, or [#END], without consuming it.
    int peek() {
        while (position == piece.length) if (!fetch()) return END;
        return piece[position] & 0xff;
    }

    int read() {
        int next = peek();
        if (next == END) return END;
        if (++rowBytes > chargedRowBytes) chargeRow();
        position++;
        return next;
    }

    private void chargeRow() {
        checkRowBytes(rowBytes);
        chargedRowBytes += CHARGE_STEP_BYTES;
        context.reserveValue((long) COPIES * chargedRowBytes);
    }

    static void checkRowBytes(long bytes) {
        if (bytes > MAX_ROW_BYTES)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a row of COPY data exceeds the limit of " + MAX_ROW_BYTES + " bytes");
    }

    /// Consumes a field and returns it without a copy, if it ends in this piece and lacks the
    /// `special` byte. Otherwise null.
    @Nullable Bytes plainField(int delimiter, int special) {
        int limit = (int) Math.min(piece.length, (long) position + chargedRowBytes - rowBytes);
        for (int end = position; end < limit; end++) {
            int next = piece[end] & 0xff;
            if (next == special) return null;
            if (next != delimiter && next != '\n' && next != '\r') continue;
            Bytes field = Bytes.wrap(piece, position, end - position);
            rowBytes += field.length();
            position = end;
            return field;
        }
        return null;
    }

    /// Consumes the next byte if it is this one.
    boolean skip(int expected) {
        return peek() == expected && read() == expected;
    }

    boolean isAtLineEnd() {
        int next = peek();
        return next == '\n' || next == '\r' || next == END;
    }

    void skipLineEnd() {
        skip('\r');
        skip('\n');
    }

    /// Discards what the client sends after an end-of-data marker.
    void skipRest() {
        while (peek() != END) position = piece.length;
    }

    private boolean fetch() {
        Bytes next = ended ? null : client.readCopyData();
        ended = next == null;
        if (next == null) return false;
        bytesBeforePiece += piece.length;
        piece = next.toArray();
        position = 0;
        return true;
    }
}
