package io.capstan.storage.log;

import io.capstan.core.Invariant;
import io.capstan.kernel.log.Entry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Maps each index of one replica's log, without gaps from `first` on, to the location of the
/// entry, and to the entry itself while it is cached in memory.
final class EntryIndex {
    private static final int SMALLEST = 16;

    private long[] locations = new long[SMALLEST];
    private @Nullable Entry[] cached = new @Nullable Entry[SMALLEST];
    private int[] weights = new int[SMALLEST];
    private long first = 1;
    private int head;
    private int size;

    long first() {
        return first;
    }

    /// The index after the last.
    long end() {
        return first + size;
    }

    long location(long index) {
        return locations[slot(index)];
    }

    @Nullable Entry cached(long index) {
        return cached[slot(index)];
    }

    /// 0 while the entry's location is unknown.
    int weight(long index) {
        return weights[slot(index)];
    }

    long weightAfter(long index) {
        long sum = 0;
        for (int i = Math.clamp(index + 1 - first, 0, size); i < size; i++)
            sum += weights[head + i];
        return sum;
    }

    void append(long place, int weight, @Nullable Entry entry) {
        if (head + size == locations.length) ensureCapacity();
        locations[head + size] = place;
        cached[head + size] = entry;
        weights[head + size] = weight;
        size++;
    }

    /// `entry` is kept in memory if it has not been written to its new location yet; null means
    /// that it can be read from there.
    void move(long index, long place, int weight, @Nullable Entry entry) {
        locations[slot(index)] = place;
        weights[slot(index)] = weight;
        if (entry != null) cached[slot(index)] = entry;
    }

    void evict(long index) {
        cached[slot(index)] = null;
    }

    /// Removes everything from `from` on.
    void truncate(long from) {
        int keep = (int) Math.max(0, Math.min(size, from - first));
        Arrays.fill(cached, head + keep, head + size, null);
        size = keep;
    }

    /// Removes everything below `from`.
    void removeBelow(long from) {
        int gone = (int) Math.max(0, Math.min(size, from - first));
        Arrays.fill(cached, head, head + gone, null);
        head += gone;
        size -= gone;
        first = Math.max(first, from);
    }

    /// Empties the index; the next entry has index `next`.
    void restart(long next) {
        truncate(first);
        head = 0;
        first = next;
    }

    private int slot(long index) {
        Invariant.check(
                index >= first && index < end(),
                "index %s is outside the log, which starts at %s",
                index,
                first);
        return head + (int) (index - first);
    }

    /// Doubling would leave two thirds of the arrays empty, in every replica of the node.
    private void ensureCapacity() {
        int capacity = size + Math.max(SMALLEST, size / 4);
        long[] newPlaces = new long[capacity];
        @Nullable Entry[] newCached = new @Nullable Entry[capacity];
        System.arraycopy(locations, head, newPlaces, 0, size);
        System.arraycopy(cached, head, newCached, 0, size);
        locations = newPlaces;
        cached = newCached;
        weights = Arrays.copyOfRange(weights, head, head + capacity);
        head = 0;
    }
}
