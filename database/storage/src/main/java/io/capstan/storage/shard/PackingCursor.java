package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;

/// Passes on the versions of a cursor, and packs those of whole rows into [VersionBlock]s.
final class PackingCursor implements KvStore.Cursor {
    private final KvStore.Cursor versions;
    private final Bytes until;
    private final int blockBytes;
    private final List<VersionBlock> packed;

    /// Each key and its value, since `from`.
    private final List<Bytes> entries = new ArrayList<>();

    private Bytes from;
    private long bytes;

    PackingCursor(
            KvStore.Cursor versions,
            Bytes from,
            Bytes until,
            int blockBytes,
            List<VersionBlock> packed) {
        this.versions = versions;
        this.from = from;
        this.until = until;
        this.blockBytes = blockBytes;
        this.packed = packed;
    }

    @Override
    public boolean next() {
        if (!versions.next()) {
            pack(until);
            return false;
        }
        Bytes key = versions.key();
        if (bytes >= blockBytes && !StoreKeys.sameRow(key, key())) pack(rowStart(key));
        entries.add(key);
        entries.add(versions.value());
        bytes += key.length() + value().length();
        return true;
    }

    private static Bytes rowStart(Bytes version) {
        return version.slice(0, version.length() - Long.BYTES);
    }

    private void pack(Bytes end) {
        if (from.compareTo(end) < 0) packed.add(new VersionBlock(from, end, entries));
        from = end;
        entries.clear();
        bytes = 0;
    }

    @Override
    public Bytes key() {
        return entries.get(entries.size() - 2);
    }

    @Override
    public Bytes value() {
        return entries.getLast();
    }

    /// The last row may have versions that were not read.
    @Override
    public void close() {
        versions.close();
        if (entries.isEmpty()) return;
        Bytes end = rowStart(key());
        while (!entries.isEmpty() && key().compareTo(end) >= 0)
            entries.subList(entries.size() - 2, entries.size()).clear();
        pack(end);
    }
}
