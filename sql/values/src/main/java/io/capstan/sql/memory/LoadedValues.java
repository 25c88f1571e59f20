package io.capstan.sql.memory;

import io.capstan.core.Bytes;
import io.capstan.sql.type.ValueLimits;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The large values that a statement has read last, so that a condition and an output need not each
/// read them. A scan uses each value once, and keeps few. A join returns to its values, so the
/// capacity grows by each value that went too early.
public final class LoadedValues {
    private static final long MIN_BYTES = 16 << 20;

    /// Room for the largest row, at two bytes for a character. Beyond it, or beyond one part in
    /// [#FREE_MEMORY_DIVISOR] of the node's free memory, values are read again.
    private static final long MAX_BYTES = 2L * ValueLimits.MAX_ROW_BYTES;

    private static final int FREE_MEMORY_DIVISOR = 4;

    /// A value that returns after more evictions counts as new.
    private static final int MAX_EVICTED_NAMES = 128;

    private record Loaded(Object value, long heapBytes) {}

    private final StatementMemory memory;
    private final SequencedMap<Bytes, Loaded> byName = new LinkedHashMap<>();
    private final SequencedSet<Bytes> evicted = new LinkedHashSet<>();
    private long capacityBytes = MIN_BYTES;
    private long heldBytes;

    LoadedValues(StatementMemory memory) {
        this.memory = memory;
    }

    public @Nullable Object get(Bytes name) {
        Loaded known = byName.get(name);
        if (known == null) return null;
        byName.putLast(name, known);
        return known.value();
    }

    /// Evicts the least recently used values, until this one fits or none is left.
    public void makeRoom(Bytes name, long bytes) {
        if (evicted.remove(name)) capacityBytes = Math.max(capacityBytes, heldBytes) + bytes;
        long share = memory.freeBytes() / FREE_MEMORY_DIVISOR + heldBytes / FREE_MEMORY_DIVISOR;
        capacityBytes = Math.clamp(Math.min(capacityBytes, share), MIN_BYTES, MAX_BYTES);
        while (!byName.isEmpty() && heldBytes + bytes > capacityBytes) evictOne();
    }

    private void evictOne() {
        Map.Entry<Bytes, Loaded> oldest = byName.pollFirstEntry();
        charge(-oldest.getValue().heapBytes());
        evicted.add(oldest.getKey());
        if (evicted.size() > MAX_EVICTED_NAMES) evicted.removeFirst();
    }

    public void add(Bytes name, Object value, long heapBytes) {
        charge(heapBytes);
        byName.put(name, new Loaded(value, heapBytes));
    }

    private void charge(long bytes) {
        memory.adjust(bytes);
        heldBytes += bytes;
    }
}
