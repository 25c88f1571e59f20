package io.capstan.sql.memory;

import io.capstan.core.Bytes;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The large values that a statement has read last, so that a condition and an output need not each
/// read them.
public final class LoadedValues {
    /// Earlier values go when a further one would exceed this.
    private static final long MAX_BYTES = 16 << 20;

    private record Loaded(Object value, long heapBytes) {}

    private final StatementMemory memory;
    private final SequencedMap<Bytes, Loaded> byName = new LinkedHashMap<>();
    private long heldBytes;

    LoadedValues(StatementMemory memory) {
        this.memory = memory;
    }

    public @Nullable Object get(Bytes name) {
        Loaded known = byName.get(name);
        return known == null ? null : known.value();
    }

    public void makeRoom(long bytes) {
        while (!byName.isEmpty() && heldBytes + bytes > MAX_BYTES)
            charge(-byName.pollFirstEntry().getValue().heapBytes());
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
