package io.capstan.node.control;

import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.control.job.ReplicaMove;
import java.util.List;
import java.util.Optional;

/// Adds a spare to a shard of a sloppy table that has fewer than it could: because a node joined,
/// or a node with a spare was removed. A shard has as many spares as replicas, or one on each node
/// without a replica. Spares are added one at a time.
///
/// DeCandia et al., "Dynamo" (2007), section 4.6.
final class SparePlacement {
    private SparePlacement() {}

    /// Whether a spare is missing and the cluster has a node for it.
    static boolean isSpareMissing(Catalog catalog, ShardDescriptor shard) {
        return catalog.hasSpares(shard)
                && !shard.configuration().isJoint()
                && shard.spares().size() < shard.holders().size()
                && shard.members().size()
                        < catalog.nodes().size() - NodeStates.drained(catalog).size();
    }

    /// Empty if no such node is alive.
    static Optional<AdminOperation.ChangeMembers> of(
            ShardDescriptor shard, ReplicaPlacement placement) {
        return placement
                .nodeWithoutReplica(shard)
                .map(node ->
                        new Member(
                                ReplicaMove.findReplicaId(shard, node, id -> true).orElseThrow(),
                                node))
                .map(spare ->
                        new AdminOperation.ChangeMembers(
                                shard.epoch(), List.of(new MemberChange.AddLearner(spare))));
    }
}
