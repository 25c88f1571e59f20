package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.sql.nearest.NearestEntries;
import io.capstan.sql.nearest.VectorIndex;
import io.capstan.sql.relation.SearchRadius;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.store.RangeScan;
import io.capstan.sql.store.ScanProgram;
import io.capstan.sql.table.transaction.CountedRows;
import io.capstan.sql.table.transaction.OutgrownIndexes;
import io.capstan.sql.table.transaction.RowStore;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs [NearestEntries] on the stored lists of an index, and tells the node if it needs new
/// centres.
final class NearestSearch {
    /// Their default values stand for the usual effort.
    private static final double USUAL_EF_SEARCH = 40;

    private static final double USUAL_PROBES = 10;

    /// With more in entries, or a quarter of the free memory, the search is exact.
    private static final long MAX_BYTES = 64 << 20;

    /// So many shards read their lists at once.
    private static final int OPEN_PARTS = 4;

    private final StoredTable table;
    private final VectorIndex index;
    private final RowStore store;
    private final TableContext session;
    private final SearchRadius radius;
    private final NearestEntries entries;

    NearestSearch(
            StoredTable table,
            VectorIndex index,
            RowStore store,
            TableContext session,
            Object query,
            SearchRadius radius) {
        this.table = table;
        this.index = index;
        this.store = store;
        this.session = session;
        this.radius = radius;
        long maxBytes = Math.min(MAX_BYTES, session.memory().freeBytes() / 4);
        entries = new NearestEntries(index, this::scan, query, radius, effort(), maxBytes);
    }

    /// pgvector's default of one probe finds few of the nearest rows, so fewer than usual count as
    /// that.
    private double effort() {
        return index.definition().method() == IndexMethod.HNSW
                ? Integer.parseInt(session.setting("hnsw.ef_search")) / USUAL_EF_SEARCH
                : Math.max(1, Integer.parseInt(session.setting("ivfflat.probes")) / USUAL_PROBES);
    }

    /// The keys of the next rows, without their storage id; none at the end.
    List<Bytes> nextBatch() {
        List<Bytes> batch = entries.nextBatch();
        session.memory().chargePeak(radius.heldBytes());
        if (batch.isEmpty()) report();
        return batch;
    }

    private void report() {
        session.scanned(Math.toIntExact(entries.readEntries()));
        if (store instanceof CountedRows counted)
            counted.traffic().countLists(entries.readLists(), entries.readEntries());
        if (entries.foundOutgrownLists()
                || table.definition().indexes().stream().anyMatch(OutgrownIndexes::isSpare))
            session.transaction()
                    .database()
                    .noteOutgrown(index.definition().storageId(), entries.foundOutgrownLists());
    }

    private Supplier<RangeScan.@Nullable Result> scan(List<KeyRange> ranges, ScanProgram program) {
        var request =
                new RangeScan.Request(
                        table.keyspaceOf(false),
                        KeyRanges.union(ranges),
                        false,
                        Integer.MAX_VALUE,
                        OPEN_PARTS,
                        session.pushdown());
        var scan = new RangeScan(store, request);
        return () -> {
            session.functions().checkInterrupt();
            return scan.next(() -> program);
        };
    }
}
