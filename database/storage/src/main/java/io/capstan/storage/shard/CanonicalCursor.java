package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import java.util.function.Function;

/// Walks over a state without the versions that garbage collection may have removed: of each row
/// only the newest one, unless that is a deletion or has expired. So it shows the same on all
/// replicas that have applied the same entries.
final class CanonicalCursor implements KvStore.Cursor {
    /// After so many old versions of one row, a seek is cheaper than walking on.
    private static final int MAX_SKIPPED = 32;

    private final Function<Bytes, KvStore.Cursor> openAt;
    private final HybridTime logTime;
    private KvStore.Cursor all;
    private Bytes row = Bytes.EMPTY;

    /// `openAt` opens a [StateCursor] at a key; `start` is no old version.
    CanonicalCursor(Function<Bytes, KvStore.Cursor> openAt, Bytes start, HybridTime logTime) {
        this.openAt = openAt;
        this.logTime = logTime;
        all = openAt.apply(start);
    }

    @Override
    public boolean next() {
        int skipped = 0;
        while (all.next()) {
            Bytes key = all.key();
            if (key.at(0) != StoreKeys.VERSIONS) return true;
            if (!StoreKeys.sameRow(key, row)) {
                row = key;
                skipped = 0;
                if (isLive(all.value())) return true;
            } else if (++skipped == MAX_SKIPPED) {
                all.close();
                all = openAt.apply(key.slice(0, key.length() - Long.BYTES).prefixEnd());
            }
        }
        return false;
    }

    private boolean isLive(Bytes stored) {
        HybridTime expiry = PointInTimeView.expiry(stored);
        return !PointInTimeView.isDeleted(stored)
                && (expiry.equals(HybridTime.ZERO) || expiry.isAfter(logTime));
    }

    @Override
    public Bytes key() {
        return all.key();
    }

    @Override
    public Bytes value() {
        return all.value();
    }

    @Override
    public void close() {
        all.close();
    }
}
