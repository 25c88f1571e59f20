package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Removes versions that no read at or after a horizon can see: for each row, everything older than
/// the newest version at or before the horizon, and that version too if it is a deletion. The
/// newest state never changes.
///
/// An expired version counts as a deletion only once the stored log has passed its expiry too. A
/// replica that lags may still have to apply entries for which the row is live.
///
/// A pass visits only the [RowsToClean]. After a complete pass the next one starts.
///
/// A step walks a snapshot on a reader thread. What it finds stays garbage, because all versions
/// that a row gets afterwards are newer.
final class OldVersionGc implements ShardGc {
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    /// What a seek counts as in a step's limit. The pass walks over so many other rows before it
    /// seeks.
    private static final int SEEK_COST = 8;

    private static final int MAX_RANGES_PER_STEP = 8;

    /// What a step has found. The first two lists have store keys, the last has routing keys.
    private record Findings(List<Bytes> garbage, List<Bytes> deletions, List<Bytes> unfinished) {
        Findings() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    private final KvStore store;
    private final ScanCache.Partition scanned;
    private final RowsToClean toClean;
    private final ClearedRanges cleared;
    private final VersionSpan span;
    private final HybridTime logTime;
    private final Supplier<HybridTime> latestHorizon;
    private final EmptiedRanges emptied = new EmptiedRanges();
    private HybridTime nextExpiry = HybridTime.MAX;
    private @Nullable RowRanges pass;

    /// The rewritten ranges whose hidden versions this pass removes.
    private final List<ClearedRange> swept = new ArrayList<>();

    private @Nullable StoreJob<Boolean> step;
    private HybridTime horizon = HybridTime.ZERO;
    private Findings found = new Findings();
    private int rowsOutside;
    private int keptOfRow;
    private Bytes from;
    private Bytes row = Bytes.EMPTY;
    private boolean newerVersionKept;

    /// A tombstone to remove; it must be removed only after everything that it hides.
    private Bytes deletion = Bytes.EMPTY;

    /// `span`: the shard's versions in the store. `latestHorizon` limits that of each step.
    OldVersionGc(
            KvStore store,
            VersionSpan span,
            RowsToClean toClean,
            ClearedRanges cleared,
            ScanCache.Partition scanned,
            HybridTime logTime,
            Supplier<HybridTime> latestHorizon) {
        this.latestHorizon = latestHorizon;
        this.logTime = logTime;
        this.store = store;
        this.span = span;
        this.toClean = toClean;
        this.cleared = cleared;
        this.scanned = scanned;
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
    public StoreJob<?> beginStep(HybridTime wanted, int limit) {
        horizon = HybridTime.min(wanted, latestHorizon.get());
        if (cleared.removalsWritten()) scanned.clear();
        if (pass == null) pass = beginPass();
        swept.removeIf(range -> range.time().isAfter(horizon));
        // The step may jump over the rest of the row, which its tombstone must then go on hiding.
        if (swept.isEmpty()
                && !deletion.isEmpty()
                && cleared.contain(StoreKeys.routingKey(deletion))) deletion = Bytes.EMPTY;
        KvStore.Snapshot snapshot = store.uncachedSnapshot();
        KvStore.View versions = cleared.over(snapshot, swept.isEmpty());
        RowRanges rows = pass;
        step = StoreJob.on(snapshot, _ -> walk(versions, rows, limit));
        return step;
    }

    @Override
    public boolean endStep(KvBatch batch) {
        boolean hasSeenAll = Objects.requireNonNull(step).result();
        if (hasSeenAll) finishRow();
        found.garbage.forEach(batch::delete);
        found.deletions.forEach(batch::delete);
        found.deletions.forEach(scanned::collected);
        found.unfinished.forEach(toClean::add);
        found = new Findings();
        return hasSeenAll && endPass(batch);
    }

    /// Uses nothing of the shard. Returns whether it has reached the end.
    private boolean walk(KvStore.View versions, RowRanges wanted, int limit) {
        for (int left = limit; left > 0; left -= SEEK_COST) {
            try (KvStore.Cursor cursor = span.scan(versions, from)) {
                for (; left > 0; left--) {
                    if (!cursor.next()) return true;
                    if (row.isEmpty() || !StoreKeys.sameRow(cursor.key(), row)) {
                        finishRow();
                        if (skipsFrom(cursor.key(), wanted)) break;
                    }
                    visit(cursor);
                }
            }
        }
        if (!row.isEmpty()) from = row.concat(ZERO);
        return false;
    }

    /// Whether the pass leaves out this row, and goes on at `from`.
    private boolean skipsFrom(Bytes version, RowRanges wanted) {
        Bytes key = RowsToClean.shortened(StoreKeys.routingKey(version));
        int next = wanted.reaching(key);
        if (next < wanted.count() && wanted.first(next).compareTo(key) <= 0) rowsOutside = 0;
        if (rowsOutside++ <= SEEK_COST) return false;
        emptied.endRange();
        from = next < wanted.count() ? span.from(wanted.first(next)) : span.until();
        row = Bytes.EMPTY;
        return true;
    }

    private RowRanges beginPass() {
        cleared.all()
                .filter(range -> range.isRewritten() && !range.time().isAfter(horizon))
                .forEach(swept::add);
        swept.forEach(range -> toClean.add(range.keys()));
        return toClean.beginPass();
    }

    /// After it has removed ranges, the pass takes one more step, in which the store has that
    /// batch.
    private boolean endPass(KvBatch batch) {
        emptied.endRange();
        row = Bytes.EMPTY;
        List<ClearedRange> over =
                cleared.all()
                        .filter(range ->
                                range.isRewritten()
                                        ? swept.contains(range)
                                        : !range.time().isAfter(horizon))
                        .limit(MAX_RANGES_PER_STEP)
                        .toList();
        over.forEach(range -> cleared.remove(range, batch));
        from = span.until();
        if (!over.isEmpty()) return false;
        swept.clear();
        cleared.all().forEach(range -> nextExpiry = HybridTime.min(nextExpiry, range.time()));
        toClean.endPass();
        pass = null;
        from = span.from();
        return true;
    }

    private void visit(KvStore.Cursor cursor) {
        Bytes key = cursor.key();
        row = key;
        Bytes value = cursor.value();
        // A new hold may lower the horizon in the middle of a row whose deletion is about to go.
        boolean isOld = newerVersionKept || !StoreKeys.stamp(key).isAfter(horizon);
        long bytes = (long) key.length() + value.length();
        if (isOld && (newerVersionKept || isGone(value))) {
            if (newerVersionKept) found.garbage.add(key);
            else deletion = key;
            emptied.removed(key, bytes);
        } else {
            noteExpiry(value);
            boolean isLasting = PointInTimeView.valueAt(value, Long.MAX_VALUE) != null;
            if (++keptOfRow == 2 || !isLasting) found.unfinished.add(StoreKeys.routingKey(key));
            emptied.kept(bytes);
        }
        newerVersionKept |= isOld;
    }

    private boolean isGone(Bytes stored) {
        HybridTime expiry = PointInTimeView.expiry(stored);
        return expiry.equals(HybridTime.ZERO)
                ? PointInTimeView.isDeleted(stored)
                : !expiry.isAfter(HybridTime.min(horizon, logTime));
    }

    private void noteExpiry(Bytes stored) {
        HybridTime expiry = PointInTimeView.expiry(stored);
        if (!expiry.equals(HybridTime.ZERO)) nextExpiry = HybridTime.min(nextExpiry, expiry);
    }

    private void finishRow() {
        newerVersionKept = false;
        keptOfRow = 0;
        if (!deletion.isEmpty()) found.deletions.add(deletion);
        deletion = Bytes.EMPTY;
    }
}
