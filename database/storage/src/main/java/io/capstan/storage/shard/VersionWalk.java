package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import org.jspecify.annotations.Nullable;

/// Walks over the rows in one range of a shard, in either direction, and finds the version that
/// each had at one time. It uses no cache and no state of the shard, so any thread can run it.
///
/// It creates no object for a row: this is the inner loop of every long scan. From [CachedVersions]
/// it takes a whole run of rows at once, and reads none of their keys unless it is asked.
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
    private ReusedBytes ahead = new ReusedBytes();

    /// In the place of `ahead`: the next row is that at `runIndex`.
    private PackedVersions.@Nullable Run run;

    private int runIndex;
    private boolean runHasLaterRows;

    /// In the place of `storeKey`: the present key is that at `keyIndex`.
    private @Nullable PackedVersions packedKeys;

    private int keyIndex;
    private ReusedBytes storeKey = new ReusedBytes();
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
        if (run != null) nextOf(run);
        else nextOfCursor();
    }

    private void nextOf(PackedVersions.Run rows) {
        packedKeys = rows.versions();
        keyIndex = runIndex++;
        rows.versions().valueTo(keyIndex, value);
        readHeader();
        if (runHasLaterRows && StoreKeys.stamp(storeKey()).value() > asOf) isLive = false;
        if (runIndex == rows.until()) advance();
    }

    private void nextOfCursor() {
        takeKey();
        hasVersion = false;
        isLive = false;
        if (stampOf(storeKey) <= asOf) take(cursor);
        advance();
        if (isAheadInThisRow()) passOtherVersions();
    }

    private void takeKey() {
        ReusedBytes free = storeKey;
        storeKey = ahead;
        ahead = free;
        packedKeys = null;
    }

    private void passOtherVersions() {
        boolean isImpatient = impatientRows > 0 && hasVersion;
        if (isImpatient) impatientRows--;
        int most = isImpatient ? WALKED_VERSIONS_AFTER_SEEK : MAX_WALKED_VERSIONS;
        for (int walked = 1; walked < most; walked++) {
            // Forwards the newest version comes first, backwards the oldest.
            if ((backward || !hasVersion) && stampOf(ahead) <= asOf) {
                takeKey();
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
        readHeader();
    }

    private void readHeader() {
        expiry = PointInTimeView.expiry(value);
        isLive = PointInTimeView.toValueAt(value, asOf);
    }

    private void advance() {
        hasNext = cursor.next();
        run =
                hasNext && cursor instanceof CachedVersions.BlockCursor cached
                        ? cached.takeRun()
                        : null;
        if (run != null) {
            runIndex = run.from();
            runHasLaterRows = run.versions().hasVersionAfter(new HybridTime(asOf));
        } else if (hasNext) cursor.keyTo(ahead);
    }

    private static long stampOf(ReusedBytes version) {
        return ~version.longAt(version.length() - Long.BYTES);
    }

    /// Neighbours nearly always differ in their last bytes, so it compares those first. The first
    /// eight belong to the section.
    private boolean isAheadInThisRow() {
        if (!hasNext || run != null || ahead.length() != storeKey.length()) return false;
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

    /// That of the row's version, or of any version if it had none at the time. It stays available
    /// after [#close].
    Bytes storeKey() {
        return packedKeys != null ? packedKeys.key(keyIndex) : storeKey.keep();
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
