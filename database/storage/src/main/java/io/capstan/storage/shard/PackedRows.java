package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rows of the [RowCache] in a few large arrays, so that the garbage collector has no objects
/// to copy for them.
///
/// Rows are appended to *segments*, and leave with the oldest segment. A row's *position* counts
/// all bytes that were appended before it. The index has buckets of eight slots, each with a
/// position and 24 bits of the key's hash. A slot whose position is before the oldest segment is
/// free, so evicting touches no slot. A full bucket forgets its oldest row, so no choice of keys
/// makes a lookup slow.
@SuppressWarnings("ByteBufferBackingArray") // it allocates all its buffers itself
final class PackedRows {
    /// A larger row is not cached. G1 would give a much larger array a region of its own.
    private static final int MAX_SEGMENT_BYTES = 256 << 10;

    private static final int MIN_SEGMENTS = 16;
    private static final int BUCKET_SLOTS = 8;
    private static final int BYTES_PER_SLOT = 64;
    private static final int POSITION_BITS = 40;
    private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;
    private static final int MAX_SLOTS = BUCKET_SLOTS << (Long.SIZE - POSITION_BITS);

    // A row's fields. Its routing key follows, then its key if that differs, and its value.
    private static final int STATE = 0;
    private static final int VERSION = 8;
    private static final int EXPIRY = 16;
    private static final int ROOM = 24;
    private static final int ROUTING_KEY_LENGTH = 28;
    private static final int KEY_LENGTH = 32;
    private static final int VALUE_LENGTH = 36;
    private static final int HEADER_BYTES = 40;

    /// The length of an absent row's value, and of a key that equals the routing key.
    private static final int NONE = -1;

    private final int segmentBytes;
    private final List<ByteBuffer> segments = new ArrayList<>();
    private @Nullable ByteBuffer spare;
    private long[] slots = new long[BUCKET_SLOTS];

    /// The position of the oldest segment. It is never 0, so a new slot is free.
    private long start = 1;

    private long end = start;

    PackedRows(long maxBytes) {
        segmentBytes = (int) Math.min(MAX_SEGMENT_BYTES, maxBytes / MIN_SEGMENTS);
    }

    long bytes() {
        return segments.isEmpty()
                ? 0
                : (long) segments.size() * segmentBytes + (long) slots.length * Long.BYTES;
    }

    /// Forgets all rows if their index is larger, because it never shrinks otherwise.
    void limitIndex(long maxBytes) {
        if (slots.length == BUCKET_SLOTS || (long) slots.length * Long.BYTES <= maxBytes) return;
        while (!segments.isEmpty()) evictOldest();
        spare = null;
        slots = new long[BUCKET_SLOTS];
    }

    void evictOldest() {
        spare = segments.removeFirst();
        start += segmentBytes;
        end = Math.max(end, start);
    }

    /// Negative if the row is not cached. A slot is valid until the next change.
    int slotOf(long state, Bytes routingKey) {
        long hash = hash(state, routingKey);
        for (int slot = bucket(hash), last = slot + BUCKET_SLOTS; slot < last; slot++) {
            if (slots[slot] >>> POSITION_BITS != hash) continue;
            long place = position(slot) - start;
            if (place < 0) continue;
            ByteBuffer in = segments.get((int) (place / segmentBytes));
            int at = (int) (place % segmentBytes);
            if (in.getLong(at + STATE) == state
                    && routingKey.isIn(
                            in.array(),
                            at + HEADER_BYTES,
                            at + HEADER_BYTES + in.getInt(at + ROUTING_KEY_LENGTH))) return slot;
        }
        return -1;
    }

    /// A copy, because the segment will be used again.
    Optional<Row> read(int slot) {
        ByteBuffer in = segment(slot);
        int at = offset(slot);
        int valueLength = in.getInt(at + VALUE_LENGTH);
        if (valueLength == NONE) return Optional.empty();
        int key = at + HEADER_BYTES;
        int value = key + in.getInt(at + ROUTING_KEY_LENGTH);
        if (in.getInt(at + KEY_LENGTH) != NONE) {
            key = value;
            value += in.getInt(at + KEY_LENGTH);
        }
        return Optional.of(
                new Row(
                        Bytes.wrap(Arrays.copyOfRange(in.array(), key, value)),
                        Bytes.wrap(Arrays.copyOfRange(in.array(), value, value + valueLength)),
                        new HybridTime(in.getLong(at + VERSION)),
                        Bytes.EMPTY,
                        new HybridTime(in.getLong(at + EXPIRY))));
    }

    /// Whether the row is in the quarter that leaves first.
    boolean isOld(int slot) {
        return position(slot) - start < (end - start) / 4;
    }

    void remove(int slot) {
        slots[slot] = 0;
    }

    /// `slot` is that of [#slotOf]. The row takes the place of its earlier version if it fits
    /// there.
    void put(int slot, long state, Bytes routingKey, @Nullable Row row) {
        boolean hasKey = row != null && !row.key().equals(routingKey);
        int size =
                HEADER_BYTES
                        + routingKey.length()
                        + (row == null
                                ? 0
                                : row.value().length() + (hasKey ? row.key().length() : 0));
        boolean fits = slot >= 0 && size <= segment(slot).getInt(offset(slot) + ROOM);
        if (slot >= 0 && !fits) remove(slot);
        if (size > segmentBytes) return;
        int target = fits ? slot : append(hash(state, routingKey), size);
        ByteBuffer out = segment(target);
        int at = offset(target);
        out.putLong(at + STATE, state).putInt(at + ROUTING_KEY_LENGTH, routingKey.length());
        routingKey.copyTo(out.array(), at + HEADER_BYTES);
        out.putInt(at + VALUE_LENGTH, row == null ? NONE : row.value().length());
        if (row == null) return;
        out.putLong(at + VERSION, row.version().value()).putLong(at + EXPIRY, row.expiry().value());
        out.putInt(at + KEY_LENGTH, hasKey ? row.key().length() : NONE);
        if (hasKey) row.key().copyTo(out.array(), at + HEADER_BYTES + routingKey.length());
        row.value().copyTo(out.array(), at + size - row.value().length());
    }

    private int append(long hash, int size) {
        if (end + size > start + (long) segments.size() * segmentBytes) addSegment();
        int slot = oldestSlot(hash);
        slots[slot] = hash << POSITION_BITS | end;
        end += size;
        segment(slot).putInt(offset(slot) + ROOM, size);
        return slot;
    }

    private void addSegment() {
        long used = (long) segments.size() * segmentBytes;
        int wanted =
                Integer.highestOneBit(
                        Math.clamp(
                                2 * (used + segmentBytes) / BYTES_PER_SLOT,
                                slots.length,
                                MAX_SLOTS));
        if (wanted > slots.length || start > POSITION_MASK / 2) rebuildIndex(wanted);
        end = start + used;
        segments.add(spare == null ? ByteBuffer.allocate(segmentBytes) : spare);
        spare = null;
    }

    /// Positions begin at 1 again, so they never outgrow their bits.
    private void rebuildIndex(int size) {
        long[] before = slots;
        slots = new long[size];
        for (long entry : before)
            if ((entry & POSITION_MASK) >= start)
                slots[oldestSlot(entry >>> POSITION_BITS)] = entry - (start - 1);
        start = 1;
    }

    private int oldestSlot(long hash) {
        int oldest = bucket(hash);
        long least = position(oldest);
        // No slot is older than an empty one.
        for (int slot = oldest + 1, last = oldest + BUCKET_SLOTS;
                slot < last && least > 0;
                slot++) {
            long position = position(slot);
            if (position >= least) continue;
            least = position;
            oldest = slot;
        }
        return oldest;
    }

    /// The key has usually computed its hash already, for a lock or a buffer.
    private static long hash(long state, Bytes key) {
        return mix(mix((state << Integer.SIZE) ^ key.hashCode())) >>> POSITION_BITS;
    }

    private static long mix(long bits) {
        long spread = bits * 0x9e3779b97f4a7c15L;
        return spread ^ spread >>> Integer.SIZE;
    }

    private int bucket(long hash) {
        return (int) (hash * BUCKET_SLOTS) & (slots.length - 1);
    }

    private long position(int slot) {
        return slots[slot] & POSITION_MASK;
    }

    private ByteBuffer segment(int slot) {
        return segments.get((int) ((position(slot) - start) / segmentBytes));
    }

    private int offset(int slot) {
        return (int) ((position(slot) - start) % segmentBytes);
    }
}
