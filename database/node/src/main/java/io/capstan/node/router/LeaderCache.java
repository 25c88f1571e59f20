package io.capstan.node.router;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import java.util.SortedMap;
import java.util.TreeMap;

/// The presumed leader of each shard: as a local replica reports it, else as the last redirect
/// said. A wrong entry only costs a redirect.
final class LeaderCache {
    private final SortedMap<ShardId, NodeId> leaders = new TreeMap<>();

    /// [NodeId#NONE] if the leader is unknown.
    NodeId of(ShardId shard) {
        return leaders.getOrDefault(shard, NodeId.NONE);
    }

    void put(ShardId shard, NodeId leader) {
        if (leader.isNone()) leaders.remove(shard);
        else leaders.put(shard, leader);
    }

    /// `node` is silent, or reports that it is not the leader and does not know who is.
    void invalidate(ShardId shard, NodeId node) {
        leaders.remove(shard, node);
    }
}
