package io.capstan.node.host;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.catalog.Catalog;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// What a host knows of its cluster, for code on its thread that reads it between two turns.
///
/// `leaders` gives [NodeId#NONE] for a shard whose leader it does not know. `terms` gives 0 for a
/// shard without a replica here.
public record ClusterKnowledge(
        Catalog catalog,
        Function<NodeId, Liveness> liveness,
        Function<ShardId, NodeId> leaders,
        ToLongFunction<ShardId> terms) {}
