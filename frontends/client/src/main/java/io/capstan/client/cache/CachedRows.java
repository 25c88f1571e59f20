package io.capstan.client.cache;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rows of a near cache, absent ones included, and the reads that are about to add one. Beyond
/// its limit, the least recently read rows go.
///
/// Invariant: a read adds its row only if the key was not invalidated since the read began.
final class CachedRows {
    /// What an entry takes beside its key and value.
    private static final int OVERHEAD = 200;

    record Cached(Optional<Row> row) {}

    private final long maxBytes;
    private final LinkedHashMap<Bytes, Cached> rows = new LinkedHashMap<>(16, 0.75f, true);

    /// The number of the latest read of each key that is under way.
    private final Map<Bytes, Long> fills = new LinkedHashMap<>();

    private long lastFill;
    private long bytes;

    CachedRows(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long bytes() {
        return bytes;
    }

    @Nullable Cached find(Bytes key) {
        return rows.get(key);
    }

    long beginFill(Bytes key) {
        fills.put(key, ++lastFill);
        return lastFill;
    }

    void abandonFill(Bytes key, long fill) {
        fills.remove(key, fill);
    }

    void finishFill(Bytes key, long fill, Optional<Row> row) {
        if (!fills.remove(key, fill)) return;
        remove(key);
        // A row of an answer shares the memory of its whole frame.
        Bytes own = key.compact();
        Cached added =
                new Cached(
                        row.map(its ->
                                new Row(
                                        own,
                                        its.value().compact(),
                                        its.version(),
                                        Bytes.EMPTY,
                                        its.expiry())));
        if (weight(own, added) > maxBytes) return;
        rows.put(own, added);
        bytes += weight(own, added);
        while (bytes > maxBytes) remove(rows.firstEntry().getKey());
    }

    void invalidate(Bytes key) {
        fills.remove(key);
        remove(key);
    }

    void clear() {
        fills.clear();
        rows.clear();
        bytes = 0;
    }

    private void remove(Bytes key) {
        Cached gone = rows.remove(key);
        if (gone != null) bytes -= weight(key, gone);
    }

    private static long weight(Bytes key, Cached cached) {
        return (long) OVERHEAD
                + key.length()
                + cached.row().map(row -> row.value().length()).orElse(0);
    }
}
