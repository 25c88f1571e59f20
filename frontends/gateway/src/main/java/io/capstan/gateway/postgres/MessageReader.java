package io.capstan.gateway.postgres;

import io.capstan.core.Bytes;
import io.capstan.gateway.session.ClientConnection;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// Splits a client's bytes into messages. [#next] reads a header; the caller then decides whether
/// to read the body, and whatever it leaves unread is skipped without being stored.
final class MessageReader {
    /// A larger message is skipped and answered with 54000. `COPY` data is exempt: it is read in
    /// pieces.
    static final int MAX_MESSAGE_BYTES = 32 << 20;

    /// A client has this long to send the rest of a message that it has begun.
    static final long MESSAGE_TIMEOUT_MILLIS = 60_000;

    /// No PostgreSQL client announces more, so a larger length is taken for garbage.
    private static final int MAX_ANNOUNCED_BYTES = 1 << 30;

    private static final int MAX_STARTUP_BYTES = 10_000;

    /// Messages up to this size need no credit.
    private static final int BUFFER_BYTES = 16 << 10;

    /// Its type, its length and the empty name.
    private static final Bytes UNNAMED_EXECUTE = Bytes.wrap(new byte[] {'E', 0, 0, 0, 9, 0});

    private final ClientConnection connection;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private int unreadBodyBytes;
    private int reservedBytes;
    private boolean betweenMessages;

    MessageReader(ClientConnection connection) {
        this.connection = connection;
    }

    /// Reads one of a connection's first messages, which have no type.
    MessageBody startupPacket() {
        int length = readInt();
        if (length < 2 * Integer.BYTES || length > MAX_STARTUP_BYTES)
            throw new FatalError(
                    SqlState.PROTOCOL_VIOLATION,
                    "invalid length of startup packet; this port speaks PostgreSQL's protocol");
        unreadBodyBytes = length - Integer.BYTES;
        return body();
    }

    MessageBody saslResponse() {
        if (readByte() != 'p') throw MessageBody.violation("expected a SASL response");
        return startupPacket();
    }

    /// Reads the next header, waiting at most `idleTimeoutMillis` for its first byte.
    MessageType next(long idleTimeoutMillis) {
        finishMessage();
        betweenMessages = true;
        if (!hasBufferedBytes()) connection.setReadDeadline(idleTimeoutMillis);
        MessageType type = MessageType.of(readByte());
        betweenMessages = false;
        connection.setReadDeadline(MESSAGE_TIMEOUT_MILLIS);
        int length = readInt();
        if (length < Integer.BYTES || length > MAX_ANNOUNCED_BYTES)
            throw new FatalError(SqlState.PROTOCOL_VIOLATION, "invalid message length");
        unreadBodyBytes = length - Integer.BYTES;
        return type;
    }

    /// Reads the whole body. Its credit is held until the next message.
    MessageBody body() {
        if (unreadBodyBytes > BUFFER_BYTES) reserve(unreadBodyBytes);
        return new MessageBody(readBodyBytes(unreadBodyBytes));
    }

    /// Reads the next piece of the body; empty at its end.
    Bytes bodyPiece() {
        connection.setReadDeadline(MESSAGE_TIMEOUT_MILLIS);
        return readBodyBytes(Math.min(unreadBodyBytes, BUFFER_BYTES));
    }

    boolean hasBufferedBytes() {
        return position < limit;
    }

    /// Whether a Sync has already arrived behind the body just read.
    boolean isSyncNext() {
        return hasBufferedBytes() && buffer[position] == 'S';
    }

    /// Whether an Execute of the unnamed portal has already arrived behind the body just read.
    boolean isUnnamedExecuteNext() {
        return Bytes.wrap(buffer, position, limit - position).startsWith(UNNAMED_EXECUTE);
    }

    boolean isBetweenMessages() {
        return betweenMessages;
    }

    private void reserve(int bytes) {
        if (bytes > MAX_MESSAGE_BYTES)
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "a message of "
                                    + bytes
                                    + " bytes exceeds the limit of "
                                    + MAX_MESSAGE_BYTES)
                    .withHint("Send several smaller statements, or use COPY.");
        if (!connection.reserve(bytes))
            throw new SqlException(
                            SqlState.OUT_OF_MEMORY,
                            "the node has no memory left for a message of " + bytes + " bytes")
                    .withHint("Retry when other large statements have ended.");
        reservedBytes = bytes;
    }

    private void finishMessage() {
        if (reservedBytes > 0) connection.release(reservedBytes);
        reservedBytes = 0;
        while (unreadBodyBytes > 0) {
            int count = Math.min(unreadBodyBytes, fill());
            position += count;
            unreadBodyBytes -= count;
        }
    }

    private Bytes readBodyBytes(int length) {
        byte[] body = new byte[length];
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, fill());
            System.arraycopy(buffer, position, body, done, count);
            position += count;
            done += count;
        }
        unreadBodyBytes -= length;
        return Bytes.wrap(body);
    }

    private int readInt() {
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) value = (value << 8) | readByte();
        return value;
    }

    private int readByte() {
        fill();
        return buffer[position++] & 0xff;
    }

    /// Waits until the buffer holds something, and returns how much.
    private int fill() {
        if (!hasBufferedBytes()) {
            limit = connection.read(buffer, 0, buffer.length);
            position = 0;
        }
        return limit - position;
    }
}
