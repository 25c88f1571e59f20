package io.capstan.replication.log;

/// A snapshot that the leader is sending to one member.
///
/// `id` identifies the transfer. A new one is drawn whenever it starts again, so that the receiver
/// never mixes chunks of two snapshots. One chunk is in flight at a time.
final class SnapshotStream {
    final long id;

    /// The snapshot's index, once the first chunk was read.
    long index;

    boolean begun;

    /// The chunk to send next.
    int nextChunk;

    /// The ticket of the chunk being read, 0 for none.
    long fetching;

    /// A chunk was sent at `sentNanos` and is not answered yet.
    boolean awaiting;

    long sentNanos;

    SnapshotStream(long id) {
        this.id = id;
    }

    @Override
    public String toString() {
        return index + "#" + nextChunk;
    }
}
