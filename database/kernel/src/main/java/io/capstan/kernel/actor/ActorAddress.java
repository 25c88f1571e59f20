package io.capstan.kernel.actor;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;

/// The address of an actor: a replica of a shard on a node, or a node's own actor ([ShardId#NONE]).
public record ActorAddress(NodeId node, ShardId shard, ReplicaId replica) {
    public static ActorAddress ofNode(NodeId node) {
        return new ActorAddress(node, ShardId.NONE, ReplicaId.NONE);
    }

    @Override
    public String toString() {
        return shard.isNone() ? node.toString() : node + "/" + shard + "/" + replica;
    }
}
