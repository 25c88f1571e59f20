package io.capstan.replication.log;

import io.capstan.kernel.log.SnapshotChunk;
import java.util.ArrayDeque;

/// A snapshot that the leader is sending to one member.
///
/// `id` identifies the transfer. A new one is drawn whenever it starts again, so that the receiver
/// never mixes chunks of two snapshots.
///
/// The window of unanswered chunks begins at one, and grows with each answer. It shrinks when
/// chunks queue up on the way, because heartbeats wait behind them.
final class SnapshotStream {
    private static final int MAX_WINDOW = 16;

    final long id;

    /// The snapshot's index, once the first chunk was read.
    long index;

    boolean begun;

    /// The chunk to send next.
    int nextChunk;

    /// The ticket of the chunk being read, 0 for none.
    long fetching;

    /// When each of the unanswered chunks before `nextChunk` was sent.
    private final ArrayDeque<Long> sentNanos = new ArrayDeque<>();

    private int window = 1;
    private int lastBytes;
    private boolean hasSentLast;
    private long fastestNanos = Long.MAX_VALUE;

    SnapshotStream(long id) {
        this.id = id;
    }

    boolean hasRoom(int maxBytes) {
        return !hasSentLast
                && sentNanos.size() < window
                && (long) sentNanos.size() * lastBytes < maxBytes;
    }

    void sent(SnapshotChunk chunk, long nowNanos) {
        index = chunk.index();
        begun = true;
        nextChunk++;
        sentNanos.add(nowNanos);
        lastBytes = chunk.data().length();
        hasSentLast = chunk.last();
    }

    private int firstUnanswered() {
        return nextChunk - sentNanos.size();
    }

    /// The member has all chunks before `wanted`. If it says so again, one was lost or overtaken.
    void answered(int wanted, long nowNanos, long maxQueuedNanos) {
        if (wanted == firstUnanswered() && sentNanos.size() <= 1) return;
        if (wanted <= firstUnanswered() || wanted > nextChunk) continueAt(wanted);
        while (firstUnanswered() < wanted) {
            long nanos = nowNanos - sentNanos.remove();
            fastestNanos = Math.min(fastestNanos, nanos);
            window =
                    Math.clamp(
                            window + (nanos - fastestNanos > maxQueuedNanos ? -1L : 1L),
                            1,
                            MAX_WINDOW);
        }
    }

    void repeatIfSentBefore(long nanos) {
        if (!sentNanos.isEmpty() && sentNanos.element() - nanos < 0) continueAt(firstUnanswered());
    }

    private void continueAt(int chunk) {
        nextChunk = chunk;
        sentNanos.clear();
        window = 1;
        fetching = 0;
        hasSentLast = false;
    }

    @Override
    public String toString() {
        return index + "#" + nextChunk;
    }
}
