package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;

/// A record that a state has no [RowsToClean], so that a restart need not read its rows. It is
/// local: its key lies in the section that snapshots leave out. It names the shard's bounds, and
/// counts only for these.
///
/// Invariant: the first batch with a row to clean deletes it.
final class CleanMark {
    private final Bytes key;
    private final Bytes bounds;
    private boolean isStored;

    /// Empties `toClean` if the store has the mark.
    CleanMark(KvStore.View store, StateLayout layout, KeyRange range, RowsToClean toClean) {
        key = layout.section(StoreKeys.LAYOUT).concat(Bytes.utf8("c"));
        bounds = new WireWriter().bytes(range.from()).bytes(range.until()).take();
        Optional<Bytes> stored = store.get(key);
        isStored = stored.isPresent();
        if (!stored.equals(Optional.of(bounds))) return;
        toClean.beginPass();
        toClean.endPass();
    }

    void put(KvBatch batch) {
        batch.put(key, bounds);
        isStored = true;
    }

    void delete(KvBatch batch) {
        if (isStored) batch.delete(key);
        isStored = false;
    }
}
