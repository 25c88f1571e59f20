package io.capstan.node.statistics;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a node's report tells only the balancer.
///
/// - `busyPercent`: how much of its recent time the node has spent in turns.
/// - `coordinators`: the shards that it leads and that often commit together with others. Each has
///   the node that coordinates most of these commits, or [NodeId#NONE].
public record NodeWork(int busyPercent, SortedMap<ShardId, NodeId> coordinators) {
    void write(WireWriter out) {
        out.u8(busyPercent).varint(coordinators.size());
        coordinators.forEach((shard, node) -> out.varint(shard.value()).i64(node.value()));
    }

    static NodeWork read(WireReader in) {
        int busyPercent = in.u8();
        SortedMap<ShardId, NodeId> coordinators = new TreeMap<>();
        for (int left = in.count(); left > 0; left--)
            coordinators.put(new ShardId(in.varint()), new NodeId(in.i64()));
        return new NodeWork(busyPercent, coordinators);
    }
}
