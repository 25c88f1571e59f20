package io.capstan.server.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The newest items of a numbered sequence. One thread at a time writes, any thread reads.
///
/// New items overwrite the oldest. A slow reader learns how many it missed, and nobody waits.
final class Ring<T> {
    /// What a reader gets: it lost `missed` items before these, and continues at `next`.
    record Slice<T>(long missed, List<T> items, long next) {}

    private final AtomicReferenceArray<@Nullable T> slots;
    private volatile long oldest;
    private volatile long writtenCount;

    Ring(int capacity) {
        this(capacity, 0);
    }

    /// `first`: the number of the first item.
    Ring(int capacity, long first) {
        slots = new AtomicReferenceArray<>(capacity);
        oldest = first;
        writtenCount = first;
    }

    void add(T item) {
        if (isFull()) removeOldest();
        long at = writtenCount;
        slots.set(slot(at), item);
        writtenCount = at + 1;
    }

    boolean isEmpty() {
        return writtenCount == oldest;
    }

    boolean isFull() {
        return writtenCount - oldest == slots.length();
    }

    /// The ring must not be empty.
    T removeOldest() {
        long at = oldest;
        oldest = at + 1;
        return Objects.requireNonNull(slots.getAndSet(slot(at), null));
    }

    /// The number that the next item gets.
    long writtenCount() {
        return writtenCount;
    }

    /// The items from this number on, in order.
    Slice<T> since(long from) {
        long end = writtenCount;
        long start = Math.min(from, end);
        List<T> newestFirst = new ArrayList<>();
        for (long at = end - 1; at >= start; at--) {
            T item = slots.get(slot(at));
            // Checked after the read: the writer may just have given the slot to a newer item.
            if (item == null || at < oldest) break;
            newestFirst.add(item);
        }
        return new Slice<>(end - start - newestFirst.size(), newestFirst.reversed(), end);
    }

    private int slot(long number) {
        return (int) (number % slots.length());
    }
}
