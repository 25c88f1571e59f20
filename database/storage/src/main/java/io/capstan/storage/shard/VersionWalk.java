package io.capstan.storage.shard;

import io.capstan.kernel.port.ReusedBytes;
import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;

/// Walks over the rows in one range of a shard, in either direction, and finds the version that
/// each had at one time. It uses no cache and no state of the shard, so any thread can run it.
///
/// It creates no object for a row: this is the inner loop of every long scan.
final class VersionWalk implements AutoCloseable {
    /// After this many versions of one row it seeks, which costs about as much.
    private static final int MAX_WALKED_VERSIONS = 16;

    /// Neighbours mostly have about as many versions. So after a seek, it walks over fewer in the
    /// next rows.
    private static final int WALKED_VERSIONS_AFTER_SEEK = 2;

    private static final int IMPATIENT_ROWS = 8;

    

    private final KvStore.View store;
    private final VersionSpan span;
    private final long asOf;
    private final boolean backward;
    private KvStore.Cursor cursor;

    /// The key at which the cursor stands, which is one of the next row.
    private final ReusedBytes ahead = new ReusedBytes();

    private final ReusedBytes storeKey = new ReusedBytes();
    private final ReusedBytes value = new ReusedBytes();
    private boolean hasNext;
    private boolean hasVersion;
    private boolean isLive;
    private long expiry;
    private int impatientRows;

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
        return hasNext;
    }

    /// Moves to the next row, also if that was deleted or not yet written at the time.
    void next() {
        storeKey.set(ahead);
        hasVersion = false;
        isLive = false;
        if (stampOf(ahead) <= asOf) take(cursor);
        advance();
        if (isAheadInThisRow()) passOtherVersions();
    }

    private void passOtherVersions() {
        boolean isImpatient = impatientRows > 0 && hasVersion;
        if (isImpatient) impatientRows--;
        int most = isImpatient ? WALKED_VERSIONS_AFTER_SEEK : MAX_WALKED_VERSIONS;
        for (int walked = 1; walked < most; walked++) {
            // Forwards the newest version comes first, backwards the oldest.
            if ((backward || !hasVersion) && stampOf(ahead) <= asOf) {
                storeKey.set(ahead);
                take(cursor);
            }
            advance();
            if (!isAheadInThisRow()) return;
        }
        if (seekPastRow() && !isImpatient) impatientRows = IMPATIENT_ROWS;
    }

    private void take(KvStore.Cursor at) {
        at.valueTo(value);
        hasVersion = true;
        expiry = PointInTimeView.expiry(value);
        isLive = PointInTimeView.toValueAt(value, asOf);
    }

    private void advance() {
        hasNext = cursor.next();
        if (hasNext) cursor.keyTo(ahead);
    }

    private static long stampOf(ReusedBytes version) {
        return ~version.longAt(version.length() - Long.BYTES);
    }

    /// Neighbours nearly always differ in their last bytes, so it compares those first. The first
    /// eight belong to the section.
    private boolean isAheadInThisRow() {
        if (!hasNext || ahead.length() != storeKey.length()) return false;
        for (int at = ahead.length() - 2 * Long.BYTES; at > 0; at -= Long.BYTES)
            if (ahead.longAt(at) != storeKey.longAt(at)) return false;
        return true;
    }

    /// False if that has needed a new cursor.
    private boolean seekPastRow() {
        Bytes row = StoreKeys.routingKey(storeKey.keep());
        Bytes after = StoreKeys.afterVersions(span.section(), row);
        if (backward || !hasVersion) {
            isLive = false;
            Bytes from = StoreKeys.version(span.section(), row, new HybridTime(asOf));
            try (KvStore.Cursor versions = store.scanVersions(from, after)) {
                if (versions.next()) {
                    versions.keyTo(storeKey);
                    take(versions);
                }
            }
        }
        boolean hasSkipped = !backward && cursor.skipTo(after);
        if (!hasSkipped) {
            cursor.close();
            cursor =
                    backward
                            ? open(span.from(), StoreKeys.firstVersion(span.section(), row))
                            : open(after, span.until());
        }
        advance();
        return hasSkipped;
    }

    /// That of the row's version, or of any version if it had none at the time. It is the same
    /// object for all rows.
    ReusedBytes storeKey() {
        return storeKey;
    }

    /// False if the row had no value at the time, or had expired.
    boolean isLive() {
        return isLive;
    }

    /// Only of a live row. It is the same object for all rows.
    ReusedBytes value() {
        return value;
    }

    HybridTime expiry() {
        return new HybridTime(expiry);
    }

    @Override
    public void close() {
        cursor.close();
    }
}
