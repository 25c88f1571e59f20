package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A sequence of puts and deletions, copied into a few arrays. As objects, five for each put, the
/// changes that wait for the store made up most of the garbage collector's pauses.
///
/// A change is the lengths of its key and value, and then their bytes.
@SuppressWarnings("ByteBufferBackingArray") // it allocates its chunks itself
final class PackedChanges {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int DELETED = -1;

    /// Chunks grow with the sequence. The collector treats larger arrays as a special case.
    private static final int MIN_CHUNK_BYTES = 4 << 10;

    private static final int MAX_CHUNK_BYTES = 256 << 10;

    /// The place of a change.
    record Position(int chunk, int offset) {
        static final Position FIRST = new Position(0, 0);
    }

    private final List<ByteBuffer> chunks = new ArrayList<>(List.of(ByteBuffer.allocate(0)));
    private long bytes;

    /// The batch must not delete a range.
    void append(KvBatch batch) {
        bytes += batch.bytes();
        for (KvBatch.Change change : batch.changes())
            if (change instanceof KvBatch.Change.Put put)
                append(put.key(), put.value(), put.value().length());
            else append(BatchSorter.keyOf(change), Bytes.EMPTY, DELETED);
    }

    private void append(Bytes key, Bytes value, int valueLength) {
        int size = HEADER_BYTES + key.length() + value.length();
        if (chunks.getLast().remaining() < size)
            chunks.add(
                    ByteBuffer.allocate(
                            Math.max(size, Math.clamp(bytes, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES))));
        ByteBuffer chunk = chunks.getLast().putInt(key.length()).putInt(valueLength);
        key.copyTo(chunk.array(), chunk.position());
        value.copyTo(chunk.array(), chunk.position() + key.length());
        chunk.position(chunk.position() + key.length() + value.length());
    }

    /// Those of keys and values.
    long bytes() {
        return bytes;
    }

    /// Where the next change will be.
    Position end() {
        return new Position(chunks.size() - 1, chunks.getLast().position());
    }

    /// The changes from this one on. Their keys and values keep a whole chunk in memory.
    KvBatch unpack(Position from) {
        KvBatch batch = new KvBatch();
        for (int index = from.chunk; index < chunks.size(); index++)
            unpack(chunks.get(index), index == from.chunk ? from.offset : 0, batch);
        return batch;
    }

    private static void unpack(ByteBuffer chunk, int from, KvBatch batch) {
        for (int at = from; at < chunk.position(); ) {
            Bytes key = Bytes.wrap(chunk.array(), at + HEADER_BYTES, chunk.getInt(at));
            int valueLength = chunk.getInt(at + Integer.BYTES);
            at += HEADER_BYTES + key.length();
            if (valueLength == DELETED) {
                batch.delete(key);
            } else {
                batch.put(key, Bytes.wrap(chunk.array(), at, valueLength));
                at += valueLength;
            }
        }
    }
}
