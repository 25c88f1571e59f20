package io.capstan.serving.cluster;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.session.ClientConnection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Cuts a connection's input into frames that begin with their length in four bytes. One that came
/// in one piece is not copied.
public final class FrameReader {

    /// A longer frame needs a login, and memory from the [FrameQueue], which the caller releases.
    public static final int FREE_BYTES = 16 << 10;

    private final ClientConnection connection;
    private final FrameQueue queue;
    private final String remedy;
    private Bytes input = Bytes.EMPTY;
    private @Nullable WireWriter begun;
    private int length;
    private boolean awaitsMemory;

    /// `remedy` says what to do about a request that is too long.
    public FrameReader(ClientConnection connection, FrameQueue queue, String remedy) {
        this.remedy = remedy;
        this.connection = connection;
        this.queue = queue;
    }

    /// Whether the next frame, and all behind it, stay unread for now.
    public boolean awaitsMemory() {
        return awaitsMemory;
    }

    /// Whether a frame has begun to arrive, and holds memory.
    public boolean isWithinFrame() {
        return begun != null;
    }

    /// The first four bytes, if they are a word such as `ruok` instead of a length.
    public Optional<String> word() {
        return begun == null && has(Integer.BYTES)
                ? Optional.of(input.slice(0, Integer.BYTES).utf8())
                        .filter(text -> text.matches("[a-z]{4}"))
                : Optional.empty();
    }

    /// Null until more arrives, or there is memory for it. Throws [ConnectionEnded] and
    /// [MalformedDataException].
    public @Nullable Bytes next(int maxBytes) {
        WireWriter frame = begun;
        if (frame == null) {
            if (!has(Integer.BYTES)) return null;
            length = input.intAt(0);
            if (length < 0 || length > maxBytes)
                throw new MalformedDataException(
                        "a request is longer than "
                                + maxBytes
                                + " bytes; "
                                + (maxBytes > FREE_BYTES ? remedy : "log in first"));
            awaitsMemory = !queue.reserve(connection, length);
            if (awaitsMemory) return null;
            var _ = take(Integer.BYTES);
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
