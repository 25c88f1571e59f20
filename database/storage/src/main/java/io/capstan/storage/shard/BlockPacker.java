package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Packs the newest versions that a scan finds in one gap between [VersionBlock]s into new ones.
final class BlockPacker {
    private final int blockBytes;
    private final Consumer<VersionBlock> packed;

    /// Each key and its value, since `from`.
    private final List<Bytes> entries = new ArrayList<>();

    private Bytes from;
    private long bytes;

    BlockPacker(Bytes from, int blockBytes, Consumer<VersionBlock> packed) {
        this.from = from;
        this.blockBytes = blockBytes;
        this.packed = packed;
    }

    void add(Bytes key, Bytes value) {
        if (bytes >= blockBytes) packUntil(key.slice(0, key.length() - Long.BYTES));
        entries.add(key);
        entries.add(value);
        bytes += key.length() + value.length();
    }

    /// No further row lies before `end`.
    void packUntil(Bytes end) {
        if (from.compareTo(end) < 0) packed.accept(VersionBlock.of(from, end, entries));
        from = end;
        entries.clear();
        bytes = 0;
    }

    /// Nothing is known of the keys after the last row.
    void packRest() {
        if (entries.isEmpty()) return;
        packUntil(StoreKeys.nextRowAfter(entries.get(entries.size() - 2)));
    }
}
