package io.capstan.node.control;

import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.ByteSizes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.catalog.Catalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Refuses a memory table, or a larger `max_bytes`, that some node could not hold. It takes this
/// node's limit for that of all; a node with a lower one leaves its replica closed.
record MemoryCapacity(Catalog catalog, long limit) {
    Optional<Refusal> refusal(
            AdminOperation.ClusterAdminOperation requested, ClusterOperation operation) {
        if (operation instanceof TableCreation creation)
            return refusal(
                    creation.table().id(), creation.table().policy(), () -> shardsIn(creation));
        if (!(requested instanceof AdminOperation.AlterTable alter)
                || operation.mutations().isEmpty()) return Optional.empty();
        return catalog.table(alter.name())
                .filter(table -> share(alter.to()) > share(table.policy()))
                .flatMap(table ->
                        refusal(
                                table.id(),
                                alter.to(),
                                () -> catalog.shardsOf(table.id()).values()));
    }

    private static List<ShardDescriptor> shardsIn(TableCreation creation) {
        List<ShardDescriptor> shards = new ArrayList<>();
        for (Mutation row : creation.mutations())
            if (row instanceof Mutation.Put put && put.key().startsWith(CatalogKeys.SHARDS))
                shards.add(ShardDescriptorCodec.INSTANCE.decode(put.value()));
        return shards;
    }

    private Optional<Refusal> refusal(
            TableId table, TablePolicy policy, Supplier<Collection<ShardDescriptor>> shards) {
        if (!TableProtocol.of(policy).has(Trait.IN_MEMORY)) return Optional.empty();
        SortedMap<NodeId, Long> needed = new TreeMap<>();
        for (ShardDescriptor shard : shards.get())
            for (Member member : shard.members())
                needed.merge(member.node(), share(policy), Long::sum);
        for (Map.Entry<NodeId, Long> node : needed.entrySet()) {
            long free = Math.max(0, limit - reserved(node.getKey(), table));
            if (node.getValue() > free)
                return Optional.of(tooLarge(node.getKey(), node.getValue(), free));
        }
        return Optional.empty();
    }

    /// What the other tables have on the node.
    private long reserved(NodeId node, TableId except) {
        return catalog.shardsOn(node).values().stream()
                .filter(shard -> !shard.table().equals(except))
                .flatMap(shard -> catalog.table(shard.table()).stream())
                .mapToLong(table -> share(table.policy()))
                .sum();
    }

    private static long share(TablePolicy policy) {
        return TableProtocol.of(policy).has(Trait.IN_MEMORY) ? MemoryOptions.of(policy).share() : 0;
    }

    private Refusal tooLarge(NodeId node, long needed, long free) {
        return new Refusal(
                ErrorCode.NOT_ENOUGH_NODES,
                "the table would need "
                        + ByteSizes.print(Math.ceilDiv(needed, 1 << 20) << 20)
                        + " of memory on "
                        + catalog.nameOf(node)
                        + ", where "
                        + ByteSizes.print(free >> 20 << 20)
                        + " of storage.memory_tables are free; lower max_bytes, raise that setting, or add nodes");
    }
}
