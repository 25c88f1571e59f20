package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.ForgottenDeletions;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Removes deleted and expired cells, by the rules of [TombstoneGc]: a version goes once nothing of
/// it is live, every replica holds it, and no older write can arrive.
///
/// It also applies the range deletions of each head row to the stored rows of its partition. Such a
/// deletion goes only after that, so the head is done last. Other replicas cannot bring the rows
/// back: they hold the deletion, and send no row without applying it.
final class CellGc implements ShardGc {
    /// Deletions that only wait for their grace may take this part of a row's limit.
    private static final int GRACE_SHARE = 32;

    private final MergedRowWalk walk;
    private final MergedRows rows;
    private final VectorClock heldByAll;
    private final EmptiedRanges emptied = new EmptiedRanges();
    private HybridTime nextExpiry = HybridTime.MAX;
    private HybridTime stepHorizon = HybridTime.ZERO;
    private HybridTime graceHorizon = HybridTime.MAX;

    /// The head whose deletions are being applied; null if the partition has none.
    private @Nullable VersionedRow head;

    private CellRows.RangeDeletions deletions = CellRows.RangeDeletions.NONE;
    private boolean hasSkippedRow;

    /// Heads whose deletions were applied in the last step. They wait until the store has that.
    private final Map<Bytes, VersionedRow> appliedHeads = new LinkedHashMap<>();

    CellGc(KvStore store, MergedRows rows, VectorClock everywhere) {
        this.rows = rows;
        heldByAll = everywhere;
        walk = new MergedRowWalk(store, rows);
    }

    @Override
    public void keepDeletionsAfter(HybridTime time) {
        graceHorizon = time;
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
    public StoreJob<?> beginStep(HybridTime horizon, int limit) {
        rows.purgesWritten();
        stepHorizon = horizon;
        return walk.beginStep(limit, List.copyOf(appliedHeads.keySet()));
    }

    @Override
    public boolean endStep(KvBatch batch) {
        MergedRowWalk.Step step = walk.endStep();
        for (MergedRowWalk.Found each : step.named())
            purgeHead(storeWhole(each, batch), stepHorizon, batch);
        appliedHeads.clear();
        for (MergedRowWalk.Found each : step.walked()) {
            emptied.kept(each.passed());
            visit(storeWhole(each, batch), stepHorizon, batch);
        }
        if (step.isLast()) endPartition();
        if (!step.isLast() || !appliedHeads.isEmpty()) return false;
        emptied.endRange();
        walk.endPass();
        return true;
    }

    private VersionedRow storeWhole(MergedRowWalk.Found found, KvBatch batch) {
        if (rows.hasChanged(found.routingKey())) {
            rows.toClean.add(found.routingKey());
        } else if (RowPieces.Summary.isIn(found.stored())) {
            rows.pieces.delete(found.routingKey(), found.stored(), batch);
            rows.purge(found.row(), found.row().versions(), batch);
        }
        return found.row();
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
        else emptied.removed(rows.storeKey(row.key()), 1);
    }

    /// Of the head as it is now, only versions may go that were applied to all rows.
    private void purgeHead(VersionedRow now, HybridTime horizon, KvBatch batch) {
        VersionedRow applied = appliedHeads.get(now.key());
        if (applied == null || rows.hasChanged(now.key())) return;

        Set<RowVersion> swept = new LinkedHashSet<>(applied.versions());
        store(now, remaining(now, horizon, swept::contains), batch);
    }

    private void endPartition() {
        if (head != null && !hasSkippedRow) appliedHeads.put(head.key(), head);
        else if (head != null) rows.toClean.add(head.key());
        head = null;
        deletions = CellRows.RangeDeletions.NONE;
        hasSkippedRow = false;
    }

    /// Returns whether something remains of the row.
    private boolean purge(
            VersionedRow stored, VersionedRow shown, HybridTime horizon, KvBatch batch) {
        List<RowVersion> kept = remaining(shown, horizon, _ -> true);
        store(stored, kept, batch);
        return !kept.isEmpty();
    }

    private List<RowVersion> remaining(
            VersionedRow row, HybridTime horizon, Predicate<RowVersion> mayGo) {
        List<RowVersion> kept = new ArrayList<>();
        List<RowVersion> inGrace = new ArrayList<>();
        for (RowVersion version : row.versions()) {
            if (!isRemovable(version, horizon) || !mayGo.test(version)) kept.add(version);
            else if (!isRemovable(version, graceHorizon)) inGrace.add(version);
        }
        if (inGrace.isEmpty()) return kept;
        boolean areTooMany =
                new VersionedRow(row.key(), inGrace).weight()
                        > rows.pieces.rowLimitBytes() / GRACE_SHARE;
        kept.addAll(areTooMany ? ForgottenDeletions.forget(inGrace, horizon) : inGrace);
        kept.sort(Comparator.comparing(RowVersion::dot));
        return kept;
    }

    private void store(VersionedRow stored, List<RowVersion> kept, KvBatch batch) {
        for (RowVersion version : kept)
            if (version.expiry().isAfter(version.coordinatorTime()))
                nextExpiry = HybridTime.min(nextExpiry, version.expiry());
        if (!kept.equals(stored.versions())) rows.purge(stored, kept, batch);
        if (!kept.isEmpty() && !rows.isClean(new VersionedRow(stored.key(), kept)))
            rows.toClean.add(stored.key());
    }

    private boolean isRemovable(RowVersion version, HybridTime horizon) {
        return TombstoneGc.isRemovable(version, horizon, heldByAll);
    }
}
