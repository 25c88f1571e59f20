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

/// Chooses where further replicas and spares go: to the ring's first nodes, clockwise from the
/// shard, that are alive and not being emptied. The [PlacementRule] goes before that order.
///
/// A pure function of the catalog and of the live nodes, so that another runner of the job makes
/// the same choice.
record ReplicaPlacement(
        Catalog catalog, Localities localities, List<NodeId> candidates, HashRing ring) {
    static ReplicaPlacement of(Catalog catalog, Predicate<NodeId> alive) {
        List<NodeId> places = candidates(catalog, alive, NodeId.NONE);
        return new ReplicaPlacement(
                catalog, Localities.in(catalog.rows()), places, HashRing.of(places));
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
