package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Removes deleted and expired cells, by the rules of [TombstoneGc]: a version goes once nothing of
/// it is live, every replica holds it, and no older write can arrive.
///
/// It also applies the range deletions of each head row to the stored rows of its partition. Such a
/// deletion goes only after that, so the head is done last. Other replicas cannot bring the rows
/// back: they hold the deletion, and send no row without applying it.
final class CellGc implements ShardGc {
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private final KvStore store;
    private final MergedRows rows;
    private final Bytes section;
    private final VectorClock heldByAll;
    private final EmptiedRanges emptied = new EmptiedRanges();
    private HybridTime nextExpiry = HybridTime.MAX;
    private Bytes from;

    /// The head whose deletions are being applied; null if the partition has none.
    private @Nullable VersionedRow head;

    private CellRows.RangeDeletions deletions = CellRows.RangeDeletions.NONE;
    private boolean hasSkippedRow;

    /// Heads whose deletions were applied in the last step. They wait until the store has that.
    private final List<VersionedRow> appliedHeads = new ArrayList<>();

    private boolean hasSeenAll;

    CellGc(KvStore store, MergedRows rows, Bytes section, VectorClock everywhere) {
        this.store = store;
        this.rows = rows;
        this.section = section;
        heldByAll = everywhere;
        from = section;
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
    public boolean runStep(HybridTime horizon, int limit, KvBatch batch) {
        rows.purgesWritten();
        for (VersionedRow applied : appliedHeads) purgeHead(applied, horizon, batch);
        appliedHeads.clear();
        if (!hasSeenAll) walk(horizon, limit, batch);
        if (!hasSeenAll || !appliedHeads.isEmpty()) return false;
        hasSeenAll = false;
        from = section;
        return true;
    }

    private void walk(HybridTime horizon, int limit, KvBatch batch) {
        try (KvStore.Cursor cursor = store.latest().scan(from, section.prefixEnd())) {
            for (int looked = 0; looked < limit; looked++) {
                if (!cursor.next()) {
                    endPartition();
                    emptied.endRange();
                    hasSeenAll = true;
                    return;
                }
                from = cursor.key().concat(ZERO);
                Bytes key = cursor.key().slice(section.length(), cursor.key().length());
                VersionedRow row = rows.pieces.whole(key, cursor.value());
                if (RowPieces.Summary.isIn(cursor.value()) && !rows.hasChanged(key))
                    rows.purge(row, row.versions(), batch);
                visit(row, horizon, batch);
            }
        }
    }

    private void visit(VersionedRow row, HybridTime horizon, KvBatch batch) {
        if (head != null && !row.key().startsWith(head.key())) endPartition();
        if (CellKeys.isHead(row.key())) {
            deletions = CellRows.RangeDeletions.of(row);
            if (!deletions.isEmpty()) head = row;
        }
        if (rows.hasChanged(row.key())) hasSkippedRow = head != null;
        else if (row.equals(head)) emptied.kept(1);
        else if (purge(row, deletions.applyTo(row), horizon, batch)) emptied.kept(1);
        else emptied.removed(section.concat(row.key()), 1);
    }

    /// Of the head as it is now, only versions may go that were applied to all rows.
    private void purgeHead(VersionedRow applied, HybridTime horizon, KvBatch batch) {
        VersionedRow now = rows.row(applied.key()).orElse(null);
        if (now == null || rows.hasChanged(now.key())) return;
        List<RowVersion> kept = new ArrayList<>(now.versions());
        Set<RowVersion> swept = new LinkedHashSet<>(applied.versions());
        kept.removeIf(version -> isRemovable(version, horizon) && swept.contains(version));
        store(now, kept, batch);
    }

    private void endPartition() {
        if (head != null && !hasSkippedRow) appliedHeads.add(head);
        head = null;
        deletions = CellRows.RangeDeletions.NONE;
        hasSkippedRow = false;
    }

    /// Returns whether something remains of the row.
    private boolean purge(
            VersionedRow stored, VersionedRow shown, HybridTime horizon, KvBatch batch) {
        List<RowVersion> kept = new ArrayList<>(shown.versions());
        kept.removeIf(version -> isRemovable(version, horizon));
        store(stored, kept, batch);
        return !kept.isEmpty();
    }

    private void store(VersionedRow stored, List<RowVersion> kept, KvBatch batch) {
        for (RowVersion version : kept)
            if (version.expiry().isAfter(version.coordinatorTime()))
                nextExpiry = HybridTime.min(nextExpiry, version.expiry());
        if (!kept.equals(stored.versions())) rows.purge(stored, kept, batch);
    }

    private boolean isRemovable(RowVersion version, HybridTime horizon) {
        return TombstoneGc.isRemovable(version, horizon, heldByAll);
    }
}
