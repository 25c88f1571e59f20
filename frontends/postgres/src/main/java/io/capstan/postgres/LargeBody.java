package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of a message that needs credit. The event loop collects it in blocks, because to
/// allocate it in one piece would take milliseconds; a thread of the pool joins them.
final class LargeBody {
    /// A larger message is skipped and answered with 54000. `COPY` data is exempt: it is read in
    /// pieces.
    static final int MAX_MESSAGE_BYTES = 2 * ValueLimits.MAX_LENGTH + (1 << 20);

    /// A larger message also needs credit for a copy. It waits until the node has room for its
    /// statement too, since only a few such statements fit at once.
    private static final int HUGE_BYTES = 16 << 20;

    private static final int MAX_STATEMENT_ROOM_BYTES = 128 << 20;

    /// The connection's timer makes an attempt every 100 ms. The last asks only for the credit.
    private static final int MAX_ATTEMPTS = 200;

    private static final int BLOCK_BYTES = 32 << 10;

    private final ClientConnection connection;
    private final int length;
    private @Nullable SqlException refusal;
    private int creditBytes;
    private int attempts;
    private final List<byte[]> blocks = new ArrayList<>();
    private int collected;

    LargeBody(ClientConnection connection, int length) {
        this.connection = connection;
        this.length = length;
        if (length > MAX_MESSAGE_BYTES)
            refusal =
                    new SqlException(
                                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                                    "a message of "
                                            + length
                                            + " bytes exceeds the limit of "
                                            + MAX_MESSAGE_BYTES)
                            .withHint(
                                    "A value has at most "
                                            + (ValueLimits.MAX_LENGTH >> 20)
                                            + " MiB. Send several smaller statements, or use COPY.");
    }

    boolean awaitsCredit() {
        return refusal == null && creditBytes == 0;
    }

    void askForCredit(boolean mayWait) {
        if (!awaitsCredit()) return;
        int needed = length > HUGE_BYTES ? 2 * length : length;
        boolean isLast =
                !mayWait
                        || length <= HUGE_BYTES
                        || ++attempts == MAX_ATTEMPTS
                        || connection.isCancelled()
                        || connection.endReason() != null;
        int room = isLast ? 0 : Math.min(4 * length, MAX_STATEMENT_ROOM_BYTES);
        if (connection.reserve(needed + room)) {
            creditBytes = needed;
            connection.release(room);
        } else if (isLast) {
            refusal =
                    new SqlException(
                                    SqlState.OUT_OF_MEMORY,
                                    "the node has no memory left for a message of "
                                            + length
                                            + " bytes")
                            .withHint(
                                    "Retry when other large statements have ended, or raise the node's memory_budget.");
        }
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

    byte[] bytes() {
        if (refusal != null) throw refusal;
        if (blocks.size() > 1) {
            byte[] whole = new byte[length];
            for (int i = 0; i < blocks.size(); i++)
                Bytes.wrap(blocks.get(i)).copyTo(whole, i * BLOCK_BYTES);
            blocks.clear();
            blocks.add(whole);
        }
        return blocks.getFirst();
    }

    void release() {
        connection.release(creditBytes);
    }
}
