package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.error.SqlState;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Splits a client's bytes into messages. [#header] begins one; the caller then decides whether to
/// collect its body, and whatever it leaves unread at [#finishMessage] is skipped without being
/// stored. Only the methods named `await` wait.
final class MessageReader {
    /// A client has this long to send the rest of a message that it has begun.
    static final long MESSAGE_TIMEOUT_MILLIS = 60_000;

    /// A larger message needs credit, and is not handled on the event loop.
    static final int SMALL_BYTES = 16 << 10;

    /// No PostgreSQL client announces more, so a larger length is taken for garbage.
    private static final int MAX_ANNOUNCED_BYTES = 1 << 30;

    private static final int MAX_STARTUP_BYTES = 10_000;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /// Its type, its length and the empty name.
    private static final Bytes UNNAMED_EXECUTE = Bytes.wrap(new byte[] {'E', 0, 0, 0, 9, 0});

    private final ClientConnection connection;
    private Bytes input = Bytes.EMPTY;
    private int position;
    private int available;
    private ClientEncoding encoding = ClientEncoding.UTF8;
    private @Nullable MessageType type;
    private int unreadBodyBytes;
    private byte @Nullable [] smallBody;
    private @Nullable LargeBody largeBody;
    private @Nullable Object fields;

    MessageReader(ClientConnection connection) {
        this.connection = connection;
    }

    void use(ClientEncoding other) {
        encoding = other;
    }

    /// One of a connection's first messages, which have no type. Null until all of it is there.
    @Nullable MessageBody startupPacket() {
        return packetAfter(0);
    }

    @Nullable MessageBody saslResponse() {
        if (!has(1)) return null;
        if (input.at(position) != 'p') throw MessageBody.violation("expected a SASL response");
        return packetAfter(1);
    }

    private @Nullable MessageBody packetAfter(int typeBytes) {
        if (!has(typeBytes + Integer.BYTES)) return null;
        int length = input.intAt(position + typeBytes);
        if (length < 2 * Integer.BYTES || length > MAX_STARTUP_BYTES)
            throw new FatalError(
                    SqlState.PROTOCOL_VIOLATION,
                    "invalid length of startup packet; this port speaks PostgreSQL's protocol");
        if (!has(typeBytes + length)) return null;
        skip(typeBytes + Integer.BYTES);
        return new MessageBody(take(length - Integer.BYTES), encoding);
    }

    /// The type of the current message. Null until its header is there.
    @Nullable MessageType header() {
        if (type != null) return type;
        while (unreadBodyBytes > 0 && has(1)) takeBodyPiece();
        if (unreadBodyBytes > 0 || !has(1)) return null;
        MessageType announced = MessageType.of(input.at(position) & 0xff);
        if (!has(HEADER_BYTES)) return null;
        int length = input.intAt(position + 1);
        if (length < Integer.BYTES || length > MAX_ANNOUNCED_BYTES)
            throw new FatalError(SqlState.PROTOCOL_VIOLATION, "invalid message length");
        skip(HEADER_BYTES);
        unreadBodyBytes = length - Integer.BYTES;
        type = announced;
        return announced;
    }

    /// Takes what has arrived of the body, and returns whether [#body] can be called.
    boolean collectBody(boolean mayAwaitCredit) {
        if (smallBody != null) return true;
        if (largeBody == null && unreadBodyBytes <= SMALL_BYTES) {
            if (!has(unreadBodyBytes)) return false;
            smallBody = take(unreadBodyBytes);
            unreadBodyBytes = 0;
            return true;
        }
        if (largeBody == null) largeBody = new LargeBody(connection, unreadBodyBytes);
        largeBody.askForCredit(mayAwaitCredit);
        if (awaitsCredit()) return false;
        while (largeBody.needsMore() && has(1)) largeBody.add(takeBodyPiece());
        return !largeBody.needsMore();
    }

    boolean awaitsCredit() {
        return largeBody != null && largeBody.awaitsCredit();
    }

    int unreadBodyBytes() {
        return unreadBodyBytes;
    }

    boolean isBodyLarge() {
        return largeBody != null;
    }

    /// Reads the collected body from its start. Throws if it was refused.
    MessageBody body() {
        return new MessageBody(
                largeBody == null ? Objects.requireNonNull(smallBody) : largeBody.bytes(),
                encoding);
    }

    /// The collected body, which only the first call decodes.
    @SuppressWarnings("unchecked") // Each type of message has one decoder.
    <T> T fields(Function<MessageBody, T> decoder) {
        if (fields == null) fields = decoder.apply(body());
        return (T) fields;
    }

    void finishMessage() {
        if (largeBody != null) largeBody.release();
        largeBody = null;
        smallBody = null;
        fields = null;
        type = null;
    }

    /// Finishes the current message and waits for the next header.
    MessageType awaitHeader(long timeoutMillis) {
        finishMessage();
        while (true) {
            MessageType next = header();
            if (next != null) return next;
            append(connection.awaitRead(timeoutMillis));
        }
    }

    MessageBody awaitBody() {
        while (!collectBody(false)) append(connection.awaitRead(MESSAGE_TIMEOUT_MILLIS));
        return body();
    }

    /// The next piece of a body that is not collected; empty at its end.
    Bytes awaitBodyPiece() {
        if (unreadBodyBytes > 0 && available == 0)
            append(connection.awaitRead(MESSAGE_TIMEOUT_MILLIS));
        return takeBodyPiece();
    }

    /// Whether anything has arrived behind what was read.
    boolean hasMoreBytes() {
        return has(1);
    }

    /// Whether a Sync has already arrived behind the collected body.
    boolean isSyncNext() {
        return unreadBodyBytes == 0 && available > 0 && input.at(position) == 'S';
    }

    /// Whether an Execute of the unnamed portal has already arrived behind the collected body.
    boolean isUnnamedExecuteNext() {
        return unreadBodyBytes == 0
                && input.slice(position, input.length()).startsWith(UNNAMED_EXECUTE);
    }

    /// Whether no byte of the next message has been seen.
    boolean isBetweenMessages() {
        return type == null && unreadBodyBytes == 0 && available == 0;
    }

    private Bytes takeBodyPiece() {
        int count = Math.min(unreadBodyBytes, available);
        unreadBodyBytes -= count;
        skip(count);
        return input.slice(position - count, position);
    }

    private byte[] take(int count) {
        skip(count);
        return input.toArray(position - count, position);
    }

    private void skip(int count) {
        position += count;
        available -= count;
    }

    private boolean has(int count) {
        while (available < count) {
            Bytes more = connection.read();
            append(more);
            if (more.isEmpty()) return false;
        }
        return true;
    }

    /// Also drops what has been read, so that an idle session keeps no input.
    private void append(Bytes more) {
        input = available == 0 ? more : input.slice(position, input.length()).concat(more);
        position = 0;
        available = input.length();
    }
}
