package io.capstan.verify.judge;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.Requirement;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Where the replicas of a table and of its dependencies are, and so which side of a partition
/// meets a card's [Requirement]. `nodes`: the id of n1, n2 and so on.
public record TableLayout(
        TableEntry table,
        List<TableEntry> tables,
        List<ShardDescriptor> shards,
        List<NodeId> nodes,
        Localities localities) {
    /// `side`: the numbers of the nodes that `node` reaches, with its own.
    public boolean meets(Requirement needs, int node, List<Integer> side) {
        Predicate<NodeId> reached = id -> side.contains(nodes.indexOf(id) + 1);
        return shardsOf(table.id())
                        .allMatch(shard ->
                                hasReplicas(shard, needs.replicas(), reached)
                                        && (!needs.isLocal()
                                                || LocalMajority.at(
                                                                nodes.get(node - 1),
                                                                localities,
                                                                shard)
                                                        .isMetByNodes(reached)))
                && needs.others().stream().allMatch(other -> has(other, reached));
    }

    /// A moving replica counts only if the side has both its old and its new node.
    private boolean hasReplicas(ShardDescriptor shard, int needed, Predicate<NodeId> reached) {
        long away = shard.holders().stream().filter(member -> !reached.test(member.node())).count();
        return Math.max(0, table.policy().replicas() - away) >= needed;
    }

    private boolean has(Requirement.Dependency other, Predicate<NodeId> reached) {
        return shardsOf(idOf(other))
                .allMatch(shard ->
                        other.needsMajority()
                                ? shard.hasMajority(reached)
                                : shard.holders().stream()
                                        .anyMatch(member -> reached.test(member.node())));
    }

    private TableId idOf(Requirement.Dependency other) {
        return switch (other) {
            case SYSTEM_GROUP, SYSTEM_GROUP_COPY -> TableId.SYSTEM;
            case SQL_CATALOG, SQL_CATALOG_COPY -> named("sql\\.capstan");
            case REGISTERS -> named("cql-paxos\\..*");
            case BATCH_LOG -> named("cql-batches");
            case COORDINATORS -> named("kafka-own:coordinators");
        };
    }

    private TableId named(String pattern) {
        return tables.stream()
                .filter(each -> each.name().matches(pattern))
                .findFirst()
                .orElseThrow()
                .id();
    }

    private Stream<ShardDescriptor> shardsOf(TableId id) {
        return shards.stream().filter(shard -> shard.table().equals(id));
    }
}
