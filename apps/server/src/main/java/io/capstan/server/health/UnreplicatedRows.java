package io.capstan.server.health;

import io.capstan.client.net.ClusterCatalog;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.Protocols;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/// Finds tables of which a node may hold acknowledged rows that no other node has. They are lost if
/// the node is given up. Only tables that merge writes, or whose failover can lose some, have such
/// rows.
public final class UnreplicatedRows {
    private UnreplicatedRows() {}

    /// These tables, by the current catalog.
    public static List<TableEntry> tablesAtRisk(NodeId node, ClusterCatalog catalog) {
        List<ShardDescriptor> shards = catalog.shards();
        return catalog.tables().stream()
                .filter(table ->
                        !TableProtocol.of(table.policy()).has(Trait.ONE_ORDER)
                                || TableProtocol.of(table.policy()).has(Trait.LOSSY_FAILOVER))
                .filter(table ->
                        shards.stream()
                                .filter(shard -> shard.table().equals(table.id()))
                                .anyMatch(shard -> mayHoldOnlyCopy(table.policy(), shard, node)))
                .toList();
    }

    /// Whether a write may have been acknowledged by replicas of which none stays. During a
    /// membership change, the old members hold the rows.
    static boolean mayHoldOnlyCopy(TablePolicy policy, ShardDescriptor shard, NodeId node) {
        Configuration members = shard.configuration();
        SortedSet<ReplicaId> holders = members.isJoint() ? members.outgoing() : members.voters();
        long staying =
                holders.stream()
                        .filter(holder -> !shard.replicaOn(node).equals(Optional.of(holder)))
                        .count();
        int written =
                TableProtocol.of(policy).has(Trait.ONE_ORDER)
                        ? Protocols.REGISTRY
                                .named(policy.replication())
                                .map(rules -> rules.guarantees(policy).writeQuorum())
                                .orElse(1)
                        : new QuorumSizes(policy).guaranteedHolders();
        return staying < holders.size() && written + staying <= policy.replicas();
    }
}
