package io.capstan.serving.http;

import io.capstan.core.Bytes;
import java.util.Arrays;

/// The parts of a request that have arrived so far. They are charged to the exchange, except for a
/// small request's.
final class PartBuffer {
    private static final int FREE_BYTES = 4 << 10;

    private final HttpExchange exchange;
    private byte[] bytes = new byte[0];
    private int length;
    private int reserved;

    PartBuffer(HttpExchange exchange) {
        this.exchange = exchange;
    }

    int length() {
        return length;
    }

    /// False if the node has no memory for it. The buffer does not grow beyond `maxBytes`.
    boolean add(Bytes part, int maxBytes) {
        int needed = length + part.length();
        if (needed > bytes.length) {
            int capacity = Math.max(needed, Math.min(maxBytes, 2 * bytes.length));
            if (capacity > FREE_BYTES) {
                if (!exchange.reserve(capacity - reserved)) return false;
                reserved = capacity;
            }
            bytes = Arrays.copyOf(bytes, capacity);
        }
        part.copyTo(bytes, length);
        length = needed;
        return true;
    }

    /// Empties the buffer. Its credit stays taken until [#release].
    Bytes take() {
        Bytes all = Bytes.wrap(bytes, 0, length);
        bytes = new byte[0];
        length = 0;
        return all;
    }

    void release() {
        exchange.release(reserved);
        reserved = 0;
    }
}
