package io.capstan.sql.table.write;

import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.transaction.BulkLoad;
import java.util.List;

/// Splits the storage of a load whose size and keys nobody knows beforehand. Whenever it has filled
/// a shard, the next one begins at the next key, and can move while it is empty.
final class LoadSplits {
    private static final long UNKNOWN = -1;
    private static final long NEVER = 0;

    private final SplitAhead splits;
    private final BulkLoad target;
    private long shardBytes = UNKNOWN;
    private long writtenBytes;

    LoadSplits(SplitAhead splits, BulkLoad target) {
        this.splits = splits;
        this.target = target;
    }

    /// For each batch, in the order of the keys. After one split that it could not make, it tries
    /// no other.
    void beforeWriting(List<KvPage.Entry> batch) {
        if (shardBytes == UNKNOWN && writtenBytes > 0) shardBytes = splits.scatteredShardBytes();
        if (shardBytes == NEVER) return;
        if (shardBytes != UNKNOWN && writtenBytes >= shardBytes) {
            // Otherwise a node would have to divide the open blocks.
            target.flush();
            writtenBytes = 0;
            if (!splits.from(batch.getFirst().key())) shardBytes = NEVER;
        }
        for (KvPage.Entry entry : batch)
            writtenBytes += entry.key().length() + entry.value().length();
    }
}
