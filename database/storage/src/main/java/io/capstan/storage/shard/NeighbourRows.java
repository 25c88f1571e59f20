package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;
import java.util.function.Supplier;

/// Caches the neighbours of a row that was looked up, while the [RowCache] has room to spare. A
/// step to the next row costs a fraction of a search, so a table with consecutive numbers as keys
/// is cached after a sixteenth of the lookups.
///
/// The keys of neighbours differ only in their last four bits: row 37 brings rows 32 to 47.
///
/// Invariant: it adds what a lookup would add at that moment, and never waits for the disk.
final class NeighbourRows {
    private static final int LAST_BITS = 0x0f;

    /// A walk ends after so many versions, or bytes of added values.
    private static final int MAX_VERSIONS = 64;

    private static final int MAX_BYTES = 16 << 10;

    /// Other kinds of keys have no neighbours. So each walk in vain doubles the number of lookups
    /// that go without one, up to this.
    private static final int MAX_PAUSE_LOOKUPS = 255;

    private final VersionSpan span;
    private final Supplier<Optional<KvStore.View>> inMemory;
    private int pauseLookups;
    private int lookupsLeft;

    /// `inMemory` is empty unless the rows are in the order of their keys.
    NeighbourRows(VersionSpan span, Supplier<Optional<KvStore.View>> inMemory) {
        this.span = span;
        this.inMemory = inMemory;
    }

    void cacheAround(Row row, RowCache.CachePartition cache) {
        Bytes key = row.key();
        if (key.isEmpty()
                || row.value().length() > MAX_BYTES / 2
                || !cache.hasSpareRoom()
                || lookupsLeft-- > 0) return;
        int added = inMemory.get().map(store -> walk(store, key, cache)).orElse(0);
        pauseLookups = added > 0 ? 0 : Math.min(2 * pauseLookups + 1, MAX_PAUSE_LOOKUPS);
        lookupsLeft = pauseLookups;
    }

    /// Returns how many rows it has added.
    private int walk(KvStore.View store, Bytes key, RowCache.CachePartition cache) {
        int added = 0;
        try (KvStore.Cursor versions = versionsAround(key, store)) {
            Bytes previous = Bytes.EMPTY;
            int bytes = 0;
            for (int seen = 0; seen < MAX_VERSIONS && versions.next(); seen++) {
                Bytes found = StoreKeys.routingKey(versions.key());
                if (found.length() != key.length()) break;
                boolean isNewest = !found.equals(previous);
                previous = found;
                if (!isNewest || cache.contains(found)) continue;
                Bytes stored = versions.value();
                bytes += stored.length();
                if (bytes > MAX_BYTES) break;
                cache.add(
                        found, PointInTimeView.row(found, StoreKeys.stamp(versions.key()), stored));
                if (cache.contains(found)) added++;
            }
        } catch (KvStore.NotInMemory _) {
            // The others are looked up when somebody needs them.
        }
        return added;
    }

    private KvStore.Cursor versionsAround(Bytes key, KvStore.View store) {
        Bytes until = StoreKeys.afterVersions(span.section(), withLastBits(key, LAST_BITS));
        return store.scan(
                span.from(withLastBits(key, 0)),
                until.compareTo(span.until()) < 0 ? until : span.until());
    }

    private static Bytes withLastBits(Bytes key, int bits) {
        byte[] changed = key.toArray();
        changed[changed.length - 1] = (byte) ((changed[changed.length - 1] & ~LAST_BITS) | bits);
        return Bytes.wrap(changed);
    }
}
