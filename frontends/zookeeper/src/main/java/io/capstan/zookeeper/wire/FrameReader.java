package io.capstan.zookeeper.wire;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.session.ClientConnection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Cuts a connection's input into frames. One that came in one piece is not copied.
public final class FrameReader {
    /// ZooKeeper's default for `jute.maxbuffer`. A longer frame closes its connection.
    public static final int MAX_BYTES = (1 << 20) - 1;

    /// A longer frame needs a login, and credit from the memory that all connections share.
    public static final int FREE_BYTES = 16 << 10;

    /// What a frame can take in memory once it is decoded, for each of its bytes.
    private static final int CREDIT_PER_BYTE = 4;

    private final ClientConnection connection;
    private Bytes input = Bytes.EMPTY;
    private @Nullable WireWriter begun;
    private int length;

    public FrameReader(ClientConnection connection) {
        this.connection = connection;
    }

    /// What the caller releases when it is done with a frame of this length.
    public static int creditFor(int bytes) {
        return bytes > FREE_BYTES ? CREDIT_PER_BYTE * bytes : 0;
    }

    /// The first four bytes, if they are a word such as `ruok` instead of a length.
    public Optional<String> word() {
        return begun == null && has(Integer.BYTES)
                ? Optional.of(input.slice(0, Integer.BYTES).utf8())
                        .filter(text -> text.matches("[a-z]{4}"))
                : Optional.empty();
    }

    /// Null until more arrives. Throws [ConnectionEnded] and [MalformedDataException].
    public @Nullable Bytes next(int maxBytes) {
        WireWriter frame = begun;
        if (frame == null) {
            if (!has(Integer.BYTES)) return null;
            length = take(Integer.BYTES).intAt(0);
            if (length < 0 || length > maxBytes)
                throw new MalformedDataException("a frame is longer than " + maxBytes + " bytes");
            if (length > FREE_BYTES && !connection.reserve(creditFor(length)))
                throw new MalformedDataException("the node has no memory for a large frame now");
            if (input.length() >= length) return take(length);
            begun = frame = new WireWriter(length);
        }
        while (frame.size() < length && has(1))
            frame.raw(take(Math.min(input.length(), length - frame.size())));
        if (frame.size() < length) return null;
        begun = null;
        return frame.take();
    }

    private boolean has(int bytes) {
        while (input.length() < bytes) {
            Bytes more = connection.read();
            if (more.isEmpty()) return false;
            input = input.isEmpty() ? more : input.concat(more);
        }
        return true;
    }

    private Bytes take(int bytes) {
        Bytes taken = input.slice(0, bytes);
        input = input.slice(bytes, input.length());
        return taken;
    }
}
