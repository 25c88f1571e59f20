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
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private final KvStore store;
    private final MergedRows rows;
    private final Bytes section;
    private final VectorClock heldByAll;
    private final Duration tableTtl;
    private final EmptiedRanges emptied = new EmptiedRanges();
    private HybridTime nextExpiry = HybridTime.MAX;
    private Bytes from;
    private final Map<Bytes, Boolean> uncheckedInStep = new TreeMap<>();

    /// `everywhere`: the mutations that every replica has held for at least `version_age`.
    TombstoneGc(KvStore store, MergedRows rows, Bytes section, VectorClock everywhere) {
        this(store, rows, section, everywhere, Duration.ZERO);
    }

    TombstoneGc(
            KvStore store,
            MergedRows rows,
            Bytes section,
            VectorClock everywhere,
            Duration tableTtl) {
        this.tableTtl = tableTtl;
        this.store = store;
        this.rows = rows;
        this.section = section;
        this.heldByAll = everywhere;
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
        uncheckedInStep.clear();
        try (KvStore.Cursor cursor = store.latest().scan(from, section.prefixEnd())) {
            for (int looked = 0; looked < limit; looked++) {
                if (!cursor.next()) {
                    emptied.endRange();
                    from = section;
                    return true;
                }
                from = cursor.key().concat(ZERO);
                Bytes routingKey = cursor.key().slice(section.length(), cursor.key().length());
                if (rows.hasChanged(routingKey)) continue;
                VersionedRow row = MergedRows.decoded(cursor.value());
                if (isRemovable(row, horizon)) {
                    batch.delete(cursor.key());
                    rows.history().removed(row);
                } else {
                    noteExpiry(row);
                }
                // Rows count equally: the size of the value that a deletion replaced is unknown.
                if (LiveRowScan.isLive(row, horizon)) emptied.kept(1);
                else emptied.removed(cursor.key(), 1);
            }
        }
        return false;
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
