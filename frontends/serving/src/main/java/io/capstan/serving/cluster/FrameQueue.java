package io.capstan.serving.cluster;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.serving.session.ClientConnection;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// The connections of a node that wait for memory for a large frame. They are not read meanwhile,
/// and get it in the order of their arrival.
public final class FrameQueue {
    /// Nobody says when the node's other users of memory return some. Those who wait must also keep
    /// their sessions alive.
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// If none gets memory for so long, those who wait are closed, and can try another node.
    private static final Duration MAX_STANDSTILL = Duration.ofMinutes(1);

    /// What a frame can take in memory once it is decoded, for each of its bytes.
    private static final int CREDIT_PER_BYTE = 4;

    private final GatewayLoop loop;
    private final SequencedSet<ClientConnection> waiting = new LinkedHashSet<>();
    private long movedNanos;
    private boolean isRetryScheduled;

    public FrameQueue(GatewayLoop loop) {
        this.loop = loop;
    }

    /// If not, the connection is woken to ask again. Throws [MalformedDataException].
    boolean reserve(ClientConnection connection, int frameBytes) {
        if (frameBytes <= FrameReader.FREE_BYTES) return true;
        if (waiting.isEmpty()) movedNanos = loop.monotonicNanos();
        waiting.add(connection);
        if (!waiting.getFirst().equals(connection)) return false;
        if (connection.reserve(CREDIT_PER_BYTE * frameBytes)) {
            movedNanos = loop.monotonicNanos();
            leave(connection);
            return true;
        }
        if (loop.monotonicNanos() - movedNanos > MAX_STANDSTILL.toNanos())
            throw new MalformedDataException(
                    "the node has had no memory for a large request for a minute; raise memory_budget");
        retryLater();
        return false;
    }

    /// The connection is done with a frame of this length.
    public void release(ClientConnection connection, int frameBytes) {
        if (frameBytes <= FrameReader.FREE_BYTES) return;
        connection.release(CREDIT_PER_BYTE * frameBytes);
        wakeFirst();
    }

    private void retryLater() {
        if (isRetryScheduled) return;
        isRetryScheduled = true;
        var _ =
                loop.schedule(
                        RETRY_DELAY,
                        () -> {
                            isRetryScheduled = false;
                            waiting.forEach(ClientConnection::wake);
                        });
    }

    public void leave(ClientConnection connection) {
        if (waiting.remove(connection)) wakeFirst();
    }

    private void wakeFirst() {
        if (!waiting.isEmpty()) waiting.getFirst().wake();
    }
}
