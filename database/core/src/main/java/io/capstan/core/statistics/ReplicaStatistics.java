package io.capstan.core.statistics;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;

/// The size and load of one replica.
///
/// - `epoch`: that of the descriptor whose bounds the figures are for.
/// - `bytes`: an estimate of its space in the store, with old versions of rows.
/// - `load`: the requests that arrived at this replica, not the entries that it copied.
public record ReplicaStatistics(
        ShardId shard,
        TableId table,
        long epoch,
        boolean leads,
        long bytes,
        Load load,
        SplitKeys keys) {

    public ReplicaStatistics withKeys(SplitKeys others) {
        return new ReplicaStatistics(shard, table, epoch, leads, bytes, load, others);
    }
}
