package io.capstan.node.keys;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Lie;

/// A lie of the shard's replica on `liar` that one node says it has seen. That node could be the
/// one that lies, so others believe it only if more than f nodes accuse the same replica.
public record Accusation(ShardId shard, NodeId liar, Lie lie) {}
