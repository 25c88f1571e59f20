package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/// The live rows of a [HeapStore] at one moment, without old versions. It shares the rows with the
/// store, and keeps those in memory that are replaced meanwhile.
record MemorySnapshot(NavigableMap<Bytes, Bytes> records, List<MemoryRows.Version> versions)
        implements KvStore.Snapshot {
    @Override
    public Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(records.get(key));
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        return new MemoryCursor(
                records.tailMap(from).entrySet().iterator(),
                versions.listIterator(firstAtOrAfter(from)),
                false,
                from,
                until);
    }

    private int firstAtOrAfter(Bytes key) {
        int low = 0;
        int high = versions.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (versions.get(middle).storeKey().compareTo(key) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    @Override
    public void close() {}
}
