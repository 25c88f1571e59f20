package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Walks over the rows in one range of a shard, in either direction, and finds the version that
/// each had at one time. It uses no cache and no state of the shard, so any thread can run it.
///
/// It makes no copy of a key unless it is asked for one: this is the inner loop of every long scan.
final class VersionWalk implements AutoCloseable {
    /// After this many versions of one row it seeks, which costs about as much.
    private static final int MAX_WALKED_VERSIONS = 16;

    /// The end of a routing key, and the version's time.
    private static final int SUFFIX_BYTES = 2 + Long.BYTES;

    private final KvStore.View store;
    private final VersionSpan span;
    private final long asOf;
    private final boolean backward;
    private KvStore.Cursor cursor;

    /// The key at which the cursor stands, which is one of the next row; null at the end.
    private @Nullable Bytes ahead;

    private Bytes storeKey = Bytes.EMPTY;
    private @Nullable Bytes stored;

    VersionWalk(KvStore.View store, VersionSpan span, HybridTime asOf, boolean backward) {
        this.store = store;
        this.span = span;
        this.asOf = asOf.value();
        this.backward = backward;
        cursor = open(span.from(), span.until());
        try {
            advance();
        } catch (RuntimeException e) {
            cursor.close();
            throw e;
        }
    }

    private KvStore.Cursor open(Bytes from, Bytes until) {
        return backward ? store.scanBackward(from, until) : store.scan(from, until);
    }

    boolean hasNext() {
        return ahead != null;
    }

    /// Moves to the next row, also if that was deleted or not yet written at the time.
    void next() {
        Bytes version = Objects.requireNonNull(ahead);
        storeKey = version;
        stored = null;
        for (int walked = 0; walked < MAX_WALKED_VERSIONS; walked++) {
            // Forwards the newest version comes first, backwards the oldest.
            if ((backward || stored == null) && stampOf(version) <= asOf) take(version, cursor);
            advance();
            version = ahead;
            if (version == null || !isOfThisRow(version)) return;
        }
        seekPastRow();
    }

    private void take(Bytes version, KvStore.Cursor at) {
        storeKey = version;
        stored = at.value();
    }

    private void advance() {
        ahead = cursor.next() ? cursor.key() : null;
    }

    private static long stampOf(Bytes version) {
        return ~version.longAt(version.length() - Long.BYTES);
    }

    /// Neighbours nearly always differ in their last bytes.
    private boolean isOfThisRow(Bytes version) {
        int last = version.length() - SUFFIX_BYTES - Long.BYTES;
        return version.length() == storeKey.length()
                && version.longAt(last) == storeKey.longAt(last)
                && StoreKeys.sameRow(version, storeKey);
    }

    private void seekPastRow() {
        Bytes row = StoreKeys.routingKey(storeKey);
        Bytes after = StoreKeys.afterVersions(span.section(), row);
        if (backward || stored == null) {
            stored = null;
            Bytes from = StoreKeys.version(span.section(), row, new HybridTime(asOf));
            try (KvStore.Cursor versions = store.scanVersions(from, after)) {
                if (versions.next()) take(versions.key(), versions);
            }
        }
        if (backward || !cursor.skipTo(after)) {
            cursor.close();
            cursor =
                    backward
                            ? open(span.from(), StoreKeys.firstVersion(span.section(), row))
                            : open(after, span.until());
        }
        advance();
    }

    /// That of the row's version, or of any version if it had none at the time.
    Bytes storeKey() {
        return storeKey;
    }

    /// Null if the row had none at the time, or had expired.
    @Nullable Bytes value() {
        return stored == null ? null : PointInTimeView.valueAt(stored, asOf);
    }

    HybridTime expiry() {
        return PointInTimeView.expiry(Objects.requireNonNull(stored));
    }

    @Override
    public void close() {
        cursor.close();
    }
}
