package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ScanSource;
import io.capstan.sql.store.Suspension;

/// The scans of a plan in a transaction. Their pages are [recorded][StatementReads], so they can be
/// read on the event loop.
///
/// @param rowPrefix see [io.capstan.sql.store.KvTransaction#readPage]
record PlannedScans(TransactionalRows rows, Bytes rowPrefix) implements ScanSource {
    @Override
    public KvPage scan(KvScan scan) {
        SqlTransaction transaction = rows.transaction();
        transaction.readTables.lockNear(rows.table(), scan.from());
        // A write of many rows would too often find one of them changed at its commit.
        if (transaction.skippedLocks().isOptimistic()
                && !transaction.rowLocks().stopBeingOptimistic()) throw Suspension.NEEDS_THREAD;
        return transaction
                .reads()
                .page(
                        scan,
                        () ->
                                transaction
                                        .verifier()
                                        .read(
                                                rows.table(),
                                                store -> store.readPage(scan, rowPrefix)));
    }

    @Override
    public boolean scansAtShards() {
        return rows.scansAtShards();
    }

    @Override
    public KvPendingPart startScan(RowsToRead.Part part) {
        return rows.startScan(part);
    }
}
