package io.capstan.node.control;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.NodeStates;
import io.capstan.placement.PlacementRule;
import io.capstan.placement.ring.HashRing;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Chooses where the replicas of a node that is being emptied go: to the ring's first node,
/// clockwise from the shard, that is alive, is not being emptied itself, and has no voter of the
/// shard yet. Nodes with a spare come last, because the spare would have to be removed. The
/// [PlacementRule] goes before that order.
///
/// A pure function of the catalog and of the live nodes, so that another runner of the job makes
/// the same choice.
record ReplicaPlacement(
        Catalog catalog, Localities localities, List<NodeId> candidates, HashRing ring) {
    static ReplicaPlacement of(Catalog catalog, Predicate<NodeId> alive, NodeId leaving) {
        List<NodeId> places = candidates(catalog, alive, leaving);
        return new ReplicaPlacement(
                catalog, Localities.in(catalog.rows()), places, HashRing.of(places));
    }

    /// All nodes that can take a new replica.
    static ReplicaPlacement of(Catalog catalog, Predicate<NodeId> alive) {
        return of(catalog, alive, NodeId.NONE);
    }

    /// The nodes that can take replicas from `leaving`.
    static List<NodeId> candidates(Catalog catalog, Predicate<NodeId> alive, NodeId leaving) {
        return catalog.nodes().stream()
                .map(NodeEntry::id)
                .filter(node -> !node.equals(leaving) && alive.test(node))
                .filter(node -> NodeStates.takesReplicas(catalog, node))
                .toList();
    }

    PlacementRule ruleOf(ShardDescriptor shard) {
        return new PlacementRule(localities, Directory.placementOf(catalog.rows(), shard));
    }

    /// Empty if no node can take the shard's replica on `from`.
    Optional<NodeId> of(ShardDescriptor shard, NodeId from) {
        List<NodeId> free =
                inOrder(shard).stream().filter(node -> !NodeStates.hasVoter(shard, node)).toList();
        List<NodeId> without = ruleOf(shard).bestSuccessors(NodeStates.voters(shard), from, free);
        return without.stream()
                .filter(node -> shard.replicaOn(node).isEmpty() || shard.holdsRowsOn(node))
                .findFirst()
                .or(() -> without.stream().findFirst());
    }

    /// The first node without any replica or spare of the shard.
    Optional<NodeId> nodeWithoutReplica(ShardDescriptor shard) {
        return inOrder(shard).stream().filter(node -> shard.replicaOn(node).isEmpty()).findFirst();
    }

    /// The candidates that the shard's placement allows, clockwise from the shard.
    List<NodeId> inOrder(ShardDescriptor shard) {
        if (candidates.isEmpty()) return List.of();
        return ring.owners(shard.shard(), candidates.size()).stream()
                .filter(ruleOf(shard)::allows)
                .toList();
    }
}
