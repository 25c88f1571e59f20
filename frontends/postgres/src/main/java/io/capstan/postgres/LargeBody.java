package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of a message that needs credit. The event loop collects it in blocks, because to
/// allocate it in one piece would take milliseconds; a thread of the pool joins them.
final class LargeBody {
    /// A larger message is skipped and answered with 54000. `COPY` data is exempt: it is read in
    /// pieces.
    static final int MAX_MESSAGE_BYTES = 32 << 20;

    private static final int BLOCK_BYTES = 32 << 10;

    private final ClientConnection connection;
    private final int length;
    private final @Nullable SqlException refusal;
    private final List<byte[]> blocks = new ArrayList<>();
    private int collected;

    LargeBody(ClientConnection connection, int length) {
        this.connection = connection;
        this.length = length;
        refusal = reserve(connection, length);
    }

    private static @Nullable SqlException reserve(ClientConnection connection, int bytes) {
        if (bytes > MAX_MESSAGE_BYTES)
            return new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "a message of "
                                    + bytes
                                    + " bytes exceeds the limit of "
                                    + MAX_MESSAGE_BYTES)
                    .withHint("Send several smaller statements, or use COPY.");
        if (connection.reserve(bytes)) return null;
        return new SqlException(
                        SqlState.OUT_OF_MEMORY,
                        "the node has no memory left for a message of " + bytes + " bytes")
                .withHint("Retry when other large statements have ended.");
    }

    boolean needsMore() {
        return refusal == null && collected < length;
    }

    void add(Bytes piece) {
        for (int done = 0; done < piece.length(); ) {
            int at = collected % BLOCK_BYTES;
            if (at == 0) blocks.add(new byte[Math.min(BLOCK_BYTES, length - collected)]);
            int count = Math.min(piece.length() - done, BLOCK_BYTES - at);
            piece.slice(done, done + count).copyTo(blocks.getLast(), at);
            done += count;
            collected += count;
        }
    }

    Bytes bytes() {
        if (refusal != null) throw refusal;
        if (blocks.size() > 1) {
            byte[] whole = new byte[length];
            for (int i = 0; i < blocks.size(); i++)
                Bytes.wrap(blocks.get(i)).copyTo(whole, i * BLOCK_BYTES);
            blocks.clear();
            blocks.add(whole);
        }
        return Bytes.wrap(blocks.getFirst());
    }

    void release() {
        if (refusal == null) connection.release(length);
    }
}
