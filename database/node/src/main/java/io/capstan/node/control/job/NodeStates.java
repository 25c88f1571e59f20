package io.capstan.node.control.job;

import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.SystemGroupSize;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Optional;

/// What the catalog says about a node's part in holding replicas.
public final class NodeStates {
    private NodeStates() {}

    /// Whether the node is a member that is neither being removed nor drained. It may be down.
    public static boolean takesReplicas(Catalog catalog, NodeId node) {
        return catalog.node(node).isPresent()
                && catalog.jobOn(node).isEmpty()
                && !isDrained(catalog, node);
    }

    /// All nodes that [#takesReplicas].
    public static List<NodeId> takers(Catalog catalog) {
        return catalog.nodes().stream()
                .map(NodeEntry::id)
                .filter(node -> takesReplicas(catalog, node))
                .toList();
    }

    /// True from the start of a drain until it is undone.
    public static boolean isDrained(Catalog catalog, NodeId node) {
        return catalog.row(JobKeys.drained(node)).isPresent();
    }

    public static List<NodeId> drained(Catalog catalog) {
        return JobKeys.idsUnder(JobKeys.DRAINED, catalog.rows()).stream().map(NodeId::new).toList();
    }

    /// Whether the node is being removed from the cluster, or has been.
    public static boolean isLeaving(Catalog catalog, NodeId node) {
        return catalog.isRemoved(node) || catalog.jobOn(node).isPresent();
    }

    /// The shards that have any member on the node.
    public static List<ShardDescriptor> shardsOn(Catalog catalog, NodeId node) {
        return List.copyOf(catalog.shardsOn(node).values());
    }

    /// The nodes with a voter of the shard.
    public static List<NodeId> voters(ShardDescriptor shard) {
        return shard.members().stream()
                .filter(member -> shard.configuration().isVoter(member.replica()))
                .map(Member::node)
                .distinct()
                .toList();
    }

    public static boolean hasVoter(ShardDescriptor shard, NodeId node) {
        return shard.replicaOn(node).filter(shard.configuration()::isVoter).isPresent();
    }

    /// Whether the shard is the system group, has five voters, and needs only three without this
    /// node. Only a removal takes it from three to one, which survives no failure.
    public static boolean shrinksWithout(Catalog catalog, ShardDescriptor shard, NodeId node) {
        if (!shard.shard().equals(ShardId.SYSTEM)) return false;
        int size = systemSizeWithout(catalog, node);
        return size > 1 && shard.configuration().voters().size() > size;
    }

    /// The size of the system group for the nodes that take replicas, without this one.
    public static int systemSizeWithout(Catalog catalog, NodeId node) {
        long others =
                catalog.nodes().stream()
                        .map(NodeEntry::id)
                        .filter(other -> !other.equals(node) && takesReplicas(catalog, other))
                        .count();
        return SystemGroupSize.forNodes((int) others);
    }

    public static boolean isPaused(Catalog catalog, JobEntry removal) {
        return catalog.row(JobKeys.paused(removal.id())).isPresent();
    }

    /// A paused removal does not count: the node's shards must still heal and split.
    static Optional<NodeId> leavingMember(Catalog catalog, ShardDescriptor shard) {
        return shard.members().stream()
                .map(Member::node)
                .filter(node -> isLeaving(catalog, node))
                .filter(node -> catalog.jobOn(node).filter(job -> isPaused(catalog, job)).isEmpty())
                .findFirst();
    }
}
