package io.capstan.node.catalog;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rows of shards by the nodes of their members, so that a node finds its own without looking
/// at all.
final class ShardsByNode {
    private final SortedMap<NodeId, SortedMap<ShardId, ShardDescriptor>> byNode = new TreeMap<>();

    void add(ShardDescriptor shard) {
        for (Member member : shard.members())
            byNode.computeIfAbsent(member.node(), _ -> new TreeMap<>()).put(shard.shard(), shard);
    }

    void remove(ShardDescriptor shard) {
        for (Member member : shard.members()) {
            SortedMap<ShardId, ShardDescriptor> its = byNode.get(member.node());
            if (its != null) its.remove(shard.shard());
        }
    }

    SortedMap<ShardId, ShardDescriptor> on(NodeId node) {
        return Collections.unmodifiableSortedMap(
                byNode.getOrDefault(node, Collections.emptySortedMap()));
    }
}
