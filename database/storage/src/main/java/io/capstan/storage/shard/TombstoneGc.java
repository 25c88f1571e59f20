package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.ArchiveRows;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Removes deleted and expired rows of leaderless tables. A row may go only once every replica
/// holds its deletion and no older write can arrive any more; otherwise it could reappear.
///
/// Time guarantees the second condition. A replica accepts no write that started longer ago than
/// the table's `version_age`, and the horizon is twice as far back. It also accepts no older
/// message, and every replica has known the deletion for longer than that.
///
/// Cassandra's `gc_grace_seconds` uses only the time, so deleted rows can reappear if a repair was
/// missed. ScyllaDB's `tombstone_gc=repair` corresponds to the first condition.
final class TombstoneGc implements ShardGc {
    private final MergedRowWalk walk;
    private final MergedRows rows;
    private final VectorClock heldByAll;
    private final Duration tableTtl;
    private final EmptiedRanges emptied = new EmptiedRanges();
    private HybridTime nextExpiry = HybridTime.MAX;
    private HybridTime stepHorizon = HybridTime.ZERO;
    private final Map<Bytes, Boolean> uncheckedInStep = new TreeMap<>();

    /// `everywhere`: the mutations that every replica has held for at least `version_age`.
    TombstoneGc(KvStore store, MergedRows rows, VectorClock everywhere, Duration tableTtl) {
        this.tableTtl = tableTtl;
        this.rows = rows;
        heldByAll = everywhere;
        walk = new MergedRowWalk(store, rows);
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
        stepHorizon = horizon;
        return walk.beginStep(limit, List.of());
    }

    @Override
    public boolean endStep(KvBatch batch) {
        uncheckedInStep.clear();
        MergedRowWalk.Step step = walk.endStep();
        for (MergedRowWalk.Found each : step.walked()) visit(each, batch);
        if (!step.isLast()) return false;
        emptied.endRange();
        walk.endPass();
        return true;
    }

    private void visit(MergedRowWalk.Found found, KvBatch batch) {
        VersionedRow row = found.row();
        Bytes key = rows.storeKey(found.routingKey());
        if (!rows.hasChanged(found.routingKey()) && isRemovable(row, stepHorizon)) {
            batch.delete(key);
            rows.history().removed(row);
        } else {
            noteExpiry(row);
            rows.toClean.add(found.routingKey());
        }
        // Rows count equally: the size of the value that a deletion replaced is unknown.
        emptied.kept(found.passed());
        if (LiveRowScan.isLive(row, stepHorizon)) emptied.kept(1);
        else emptied.removed(key, 1);
    }

    /// A row can go when the last of its values has expired.
    private void noteExpiry(VersionedRow row) {
        if (LiveRowScan.isLive(row, HybridTime.MAX)) return;
        HybridTime last = HybridTime.ZERO;
        for (RowVersion version : row.versions())
            last = HybridTime.max(last, version.ownExpiry(tableTtl));
        if (!last.equals(HybridTime.ZERO)) nextExpiry = HybridTime.min(nextExpiry, last);
    }

    private boolean isRemovable(VersionedRow row, HybridTime horizon) {
        for (RowVersion version : row.versions())
            if (!isRemovable(version, horizon, heldByAll)) return false;
        return !rows.isArchive(row)
                || !uncheckedInStep.computeIfAbsent(ArchiveRows.ownerOf(row), rows::isUnchecked);
    }

    /// The stamp of a register is that of the last request that it answered. A duplicate of that
    /// request may still arrive, and its answer is stored in the row.
    static boolean isRemovable(RowVersion version, HybridTime horizon, VectorClock heldByAll) {
        HybridTime last = HybridTime.max(version.coordinatorTime(), version.stamp());
        if (version.isLive(horizon) || last.isAfter(horizon)) return false;
        return heldByAll.count(version.dot().writer()) >= version.dot().number();
    }
}
