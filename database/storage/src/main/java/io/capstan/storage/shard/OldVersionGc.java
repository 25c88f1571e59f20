package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.List;
import java.util.function.Supplier;

/// Removes versions that no read at or after a horizon can see: for each row, everything older than
/// the newest version at or before the horizon, and that version too if it is a deletion. The
/// newest state never changes.
///
/// An expired version counts as a deletion only once the stored log has passed its expiry too. A
/// replica that lags may still have to apply entries for which the row is live.
///
/// After a complete pass the next one starts.
final class OldVersionGc implements ShardGc {
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private final KvStore store;
    private final VersionSpan span;
    private final HybridTime logTime;
    private final Supplier<HybridTime> latestHorizon;
    private final EmptiedRanges emptied = new EmptiedRanges();
    private HybridTime nextExpiry = HybridTime.MAX;
    private Bytes from;
    private Bytes row = Bytes.EMPTY;
    private boolean newerVersionKept;

    /// A tombstone to remove; it must be removed only after everything that it hides.
    private Bytes deletion = Bytes.EMPTY;

    /// `span`: the shard's versions in the store. `latestHorizon` limits that of each step.
    OldVersionGc(
            KvStore store,
            VersionSpan span,
            HybridTime logTime,
            Supplier<HybridTime> latestHorizon) {
        this.latestHorizon = latestHorizon;
        this.logTime = logTime;
        this.store = store;
        this.span = span;
        from = span.from();
    }

    @Override
    public HybridTime nextExpiry() {
        return nextExpiry;
    }

    @Override
    public List<KeyRange> takeEmptiedRanges() {
        return emptied.take();
    }

    @Override
    public boolean runStep(HybridTime wanted, int limit, KvBatch batch) {
        HybridTime horizon = HybridTime.min(wanted, latestHorizon.get());
        try (KvStore.Cursor cursor = span.scan(store.latest(), from)) {
            for (int looked = 0; looked < limit; looked++) {
                if (!cursor.next()) {
                    finishRow(batch);
                    emptied.endRange();
                    from = span.from();
                    row = Bytes.EMPTY;
                    return true;
                }
                visit(cursor, horizon, batch);
            }
        }
        from = row.concat(ZERO);
        return false;
    }

    private void visit(KvStore.Cursor cursor, HybridTime horizon, KvBatch batch) {
        Bytes key = cursor.key();
        if (row.isEmpty() || !StoreKeys.sameRow(key, row)) finishRow(batch);
        row = key;
        Bytes value = cursor.value();
        // A new hold may lower the horizon in the middle of a row whose deletion is about to go.
        boolean isOld = newerVersionKept || !StoreKeys.stamp(key).isAfter(horizon);
        long bytes = (long) key.length() + value.length();
        if (isOld && (newerVersionKept || isGone(value, horizon))) {
            if (newerVersionKept) batch.delete(key);
            else deletion = key;
            emptied.removed(key, bytes);
        } else {
            noteExpiry(value);
            emptied.kept(bytes);
        }
        newerVersionKept |= isOld;
    }

    private boolean isGone(Bytes stored, HybridTime horizon) {
        HybridTime expiry = PointInTimeView.expiry(stored);
        return expiry.equals(HybridTime.ZERO)
                ? PointInTimeView.isDeleted(stored)
                : !expiry.isAfter(HybridTime.min(horizon, logTime));
    }

    private void noteExpiry(Bytes stored) {
        HybridTime expiry = PointInTimeView.expiry(stored);
        if (!expiry.equals(HybridTime.ZERO)) nextExpiry = HybridTime.min(nextExpiry, expiry);
    }

    private void finishRow(KvBatch batch) {
        newerVersionKept = false;
        if (!deletion.isEmpty()) batch.delete(deletion);
        deletion = Bytes.EMPTY;
    }
}
