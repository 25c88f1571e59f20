package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// The rows that the store has got since a snapshot, as a filter of their hashes. It may include
/// others too, so it needs no limit.
final class RecentWrites {
    private static final int BITS = 1 << 16;

    private @Nullable BitSet hashes = new BitSet();

    static RecentWrites closed() {
        var unused = new RecentWrites();
        unused.close();
        return unused;
    }

    void add(Bytes routingKey) {
        if (hashes != null) hashes.set(Math.floorMod(routingKey.hashCode(), BITS));
    }

    boolean mayInclude(Bytes routingKey) {
        return hashes == null || hashes.get(Math.floorMod(routingKey.hashCode(), BITS));
    }

    /// From now on it includes all rows.
    void close() {
        hashes = null;
    }
}
