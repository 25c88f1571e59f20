package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Walks over a [HeapStore]: first its plain records, then versions of rows, whose keys sort after
/// them.
final class MemoryCursor implements KvStore.Cursor {
    private final Iterator<Map.Entry<Bytes, Bytes>> records;
    private final Iterator<MemoryRows.Version> newestVersions;
    private final boolean withOlder;
    private final Bytes from;
    private final Bytes until;
    private MemoryRows.@Nullable Version version;
    private Bytes key = Bytes.EMPTY;
    private Bytes value = Bytes.EMPTY;

    /// The iterators may begin before `from` and end after `until`. `withOlder`: each version is
    /// followed by the older ones of its row.
    MemoryCursor(
            Iterator<Map.Entry<Bytes, Bytes>> records,
            Iterator<MemoryRows.Version> newestVersions,
            boolean withOlder,
            Bytes from,
            Bytes until) {
        this.records = records;
        this.newestVersions = newestVersions;
        this.withOlder = withOlder;
        this.from = from;
        this.until = until;
    }

    @Override
    public boolean next() {
        do {
            if (!advance()) return false;
        } while (key.compareTo(from) < 0);
        return until.isEmpty() || key.compareTo(until) < 0;
    }

    private boolean advance() {
        if (records.hasNext()) {
            Map.Entry<Bytes, Bytes> record = records.next();
            key = record.getKey();
            value = record.getValue();
            return true;
        }
        version = withOlder && version != null ? version.older : null;
        if (version == null && newestVersions.hasNext()) version = newestVersions.next();
        if (version == null) return false;
        key = version.storeKey();
        value = version.stored;
        return true;
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public Bytes value() {
        return value;
    }

    @Override
    public void close() {}
}
