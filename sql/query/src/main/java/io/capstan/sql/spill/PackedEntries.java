package io.capstan.sql.spill;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvPage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Keys with values in a few arrays, which are sorted without following a reference.
///
/// It sorts numbers that consist of five bytes of a key, how much of it is left, and the entry's
/// index. Keys that agree in those bytes are then sorted by their next five. For example, `apple1`,
/// `pear` and `apple0` give `apple+ 0`, `apple+ 2`, `pear 1`; the first two then give `0 2`, `1 0`.
@SuppressWarnings("ByteBufferBackingArray") // it allocates its chunks itself
final class PackedEntries {
    private static final int INDEX_BITS = 20;
    private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;
    private static final int LENGTH_BITS = 3;
    private static final int HEAD_BYTES = 5;

    /// The length that stands for a key which goes on after its head.
    private static final int LONGER = HEAD_BYTES + 1;

    /// The lengths of the key and the value.
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /// An entry's place and its number while it is sorted, with room for the growth of their array.
    private static final int BYTES_PER_ENTRY = 24;

    private static final int MIN_CHUNK_BYTES = 1 << 10;
    private static final int MAX_CHUNK_BYTES = 256 << 10;

    private final List<ByteBuffer> chunks = new ArrayList<>(List.of(ByteBuffer.allocate(0)));

    /// The chunk of each entry in the upper half, and its offset there in the lower.
    private long[] places = new long[0];

    private int count;
    private long chunkBytes;

    int count() {
        return count;
    }

    boolean isFull() {
        return count > INDEX_MASK;
    }

    long heapBytes() {
        return chunkBytes + (long) BYTES_PER_ENTRY * count;
    }

    void add(KvPage.Entry entry) {
        int size = HEADER_BYTES + entry.key().length() + entry.value().length();
        if (chunks.getLast().remaining() < size) {
            int usual = Math.clamp(chunkBytes / 4, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES);
            chunks.add(ByteBuffer.allocate(Math.max(size, usual)));
            chunkBytes += chunks.getLast().capacity();
        }
        ByteBuffer chunk = chunks.getLast();
        if (count == places.length) places = Arrays.copyOf(places, 2 * count + 1);
        places[count++] = (long) (chunks.size() - 1) << Integer.SIZE | chunk.position();
        chunk.putInt(entry.key().length()).putInt(entry.value().length());
        entry.key().copyTo(chunk);
        entry.value().copyTo(chunk);
    }

    /// Its key and value keep a whole chunk in memory.
    KvPage.Entry get(int index) {
        ByteBuffer chunk = chunkOf(index);
        int at = (int) places[index];
        int keyLength = chunk.getInt(at);
        return new KvPage.Entry(
                Bytes.wrap(chunk.array(), at + HEADER_BYTES, keyLength),
                Bytes.wrap(
                        chunk.array(),
                        at + HEADER_BYTES + keyLength,
                        chunk.getInt(at + Integer.BYTES)));
    }

    private ByteBuffer chunkOf(int index) {
        return chunks.get((int) (places[index] >>> Integer.SIZE));
    }

    /// Equal keys keep their order.
    void sort() {
        long[] order = new long[count];
        Arrays.setAll(order, index -> index);
        sort(order, 0, count, 0);
        Arrays.setAll(order, position -> places[(int) order[position] & INDEX_MASK]);
        places = order;
    }

    /// The keys in this part of `order` agree in their first `depth` bytes. It goes on with the
    /// largest group itself, so that long keys need no deep stack.
    private void sort(long[] order, int start, int end, int firstDepth) {
        int from = start;
        int until = end;
        for (int depth = firstDepth; until - from > 1; depth += HEAD_BYTES) {
            for (int i = from; i < until; i++)
                order[i] = numberOf((int) order[i] & INDEX_MASK, depth);
            Arrays.sort(order, from, until);
            int majorityFrom = 0;
            int majorityUntil = 0;
            for (int first = from, next; first < until; first = next) {
                long head = order[first] >>> INDEX_BITS;
                next = first + 1;
                while (next < until && order[next] >>> INDEX_BITS == head) next++;
                if ((head & ((1 << LENGTH_BITS) - 1)) != LONGER) continue;
                if (2 * (next - first) > until - from) {
                    majorityFrom = first;
                    majorityUntil = next;
                } else {
                    sort(order, first, next, depth + HEAD_BYTES);
                }
            }
            from = majorityFrom;
            until = majorityUntil;
        }
    }

    private long numberOf(int index, int depth) {
        ByteBuffer chunk = chunkOf(index);
        int at = (int) places[index];
        int left = chunk.getInt(at) - depth;
        // The eight bytes that end with the head, since the header precedes it.
        int taken = Math.min(left, HEAD_BYTES);
        long last = chunk.getLong(at + HEADER_BYTES + depth + taken - Long.BYTES);
        long head =
                (last & ((1L << (Byte.SIZE * taken)) - 1)) << (Byte.SIZE * (HEAD_BYTES - taken));
        return (head << LENGTH_BITS | Math.min(left, LONGER)) << INDEX_BITS | index;
    }
}
