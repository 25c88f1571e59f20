package io.capstan.cql.protocol;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.serving.session.ClientConnection;
import org.jspecify.annotations.Nullable;

/// Cuts a connection's input into frames. A frame that came in one piece is not copied.
public final class FrameReader {
    /// A longer body needs credit from the memory that all connections share.
    private static final int FREE_BODY_BYTES = 16 << 10;

    /// What the input holds next.
    public sealed interface Next {}

    /// `credit` must be released when the request has ended.
    public record Whole(Frame frame, int credit) implements Next {}

    /// If `fatal`, the following bytes cannot be understood.
    public record Refused(int stream, CqlException error, boolean fatal) implements Next {}

    private final ClientConnection connection;
    private Bytes input = Bytes.EMPTY;
    private @Nullable Frame head;
    private int bodyBytes;
    private int credit;
    private @Nullable BodyWriter body;
    private int bytesToSkip;

    public FrameReader(ClientConnection connection) {
        this.connection = connection;
    }

    public boolean holdsCredit() {
        return head != null && credit > 0;
    }

    /// Null until more input arrives. Throws [ConnectionEnded].
    public @Nullable Next next() {
        while (true) {
            if (bytesToSkip > 0)
                bytesToSkip -= take(Math.min(bytesToSkip, input.length())).length();
            if (head == null && bytesToSkip == 0 && hasHeader()) {
                Refused refused = readHeader();
                if (refused != null) return refused;
            }
            Whole whole = head == null ? null : readBody(head);
            if (whole != null) return whole;
            Bytes more = connection.read();
            if (more.isEmpty()) return null;
            input = input.isEmpty() ? more : input.concat(more);
        }
    }

    /// The headers of versions 1 and 2 are shorter.
    private boolean hasHeader() {
        return input.length() >= Frame.HEADER_BYTES
                || (!input.isEmpty() && (input.at(0) & 0x7F) < 3);
    }

    private @Nullable Refused readHeader() {
        int version = input.at(0) & 0xFF;
        int stream = input.length() < 4 ? 0 : (short) input.intAt(0);
        if (version != Frame.VERSION) {
            return new Refused(
                    stream,
                    CqlException.protocol(
                            "Invalid or unsupported protocol version ({}); supported versions are (4/v4)",
                            version),
                    true);
        }
        Bytes header = take(Frame.HEADER_BYTES);
        bodyBytes = header.intAt(5);
        if (bodyBytes < 0 || stream < 0)
            return new Refused(
                    Math.max(stream, 0),
                    CqlException.protocol(
                            "Invalid header: stream {} with a body of {} bytes", stream, bodyBytes),
                    true);
        credit = bodyBytes > FREE_BODY_BYTES ? bodyBytes : 0;
        if (bodyBytes > Frame.MAX_BODY_BYTES)
            return skip(
                    stream,
                    invalid(
                            "Request is too big: length {} exceeds maximum allowed length {}.",
                            bodyBytes,
                            Frame.MAX_BODY_BYTES));
        if (credit > 0 && !connection.reserve(credit))
            return skip(
                    stream,
                    new CqlException(
                            ErrorKind.OVERLOADED,
                            "the node has no memory left for large requests; retry later"));
        head = new Frame(version, header.at(1), stream, header.at(4) & 0xFF, Bytes.EMPTY);
        return null;
    }

    private Refused skip(int stream, CqlException error) {
        bytesToSkip = bodyBytes;
        return new Refused(stream, error, false);
    }

    private @Nullable Whole readBody(Frame frame) {
        Bytes whole;
        if (body == null && input.length() >= bodyBytes) {
            whole = take(bodyBytes);
        } else {
            if (body == null) body = new BodyWriter(bodyBytes);
            body.raw(take(Math.min(input.length(), bodyBytes - body.length())));
            if (body.length() < bodyBytes) return null;
            whole = body.toBytes();
        }
        head = null;
        body = null;
        return new Whole(
                new Frame(frame.version(), frame.flags(), frame.stream(), frame.opcode(), whole),
                credit);
    }

    private Bytes take(int count) {
        Bytes taken = input.slice(0, count);
        input = count == input.length() ? Bytes.EMPTY : input.slice(count, input.length());
        return taken;
    }
}
