package io.capstan.sql.store;

import io.capstan.core.Invariant;
import io.capstan.core.transaction.RowsToRead;

/// One keyspace as a [RangeScan] needs it. [KvTransaction] describes the methods.
public interface ScanSource {
    KvPage scan(KvScan scan);

    default boolean scansAtShards() {
        return false;
    }

    default KvPendingPart startScan(RowsToRead.Part part) {
        throw Invariant.violation("the keyspace has only pages");
    }
}
