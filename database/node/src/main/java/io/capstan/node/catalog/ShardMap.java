package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The shards of a [Catalog] by id, by table and key, and by the nodes of their members.
final class ShardMap {
    private final SortedMap<ShardId, ShardDescriptor> byId = new TreeMap<>();
    private final SortedMap<TableId, TreeMap<Bytes, ShardDescriptor>> byTable = new TreeMap<>();
    private final SortedMap<NodeId, SortedMap<ShardId, ShardDescriptor>> byNode = new TreeMap<>();

    /// The tables that were found to have all their shards, and have not changed since.
    private final Set<TableId> covered = new TreeSet<>();

    Optional<ShardDescriptor> get(ShardId shard) {
        return Optional.ofNullable(byId.get(shard));
    }

    Collection<ShardDescriptor> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    SortedMap<ShardId, ShardDescriptor> on(NodeId node) {
        return Collections.unmodifiableSortedMap(
                byNode.getOrDefault(node, Collections.emptySortedMap()));
    }

    SortedMap<Bytes, ShardDescriptor> of(TableId table) {
        TreeMap<Bytes, ShardDescriptor> its = byTable.get(table);
        return its == null ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(its);
    }

    boolean coversAllKeys(TableId table) {
        if (covered.contains(table)) return true;
        SortedMap<Bytes, ShardDescriptor> its = of(table);
        Bytes next = Bytes.EMPTY;
        for (ShardDescriptor shard : its.values()) {
            if (!shard.range().from().equals(next)) return false;
            next = shard.range().until();
        }
        return !its.isEmpty() && next.isEmpty() && covered.add(table);
    }

    Optional<ShardDescriptor> at(TableId table, Bytes routingKey) {
        TreeMap<Bytes, ShardDescriptor> its = byTable.get(table);
        if (its == null) return Optional.empty();
        Map.Entry<Bytes, ShardDescriptor> at = its.floorEntry(routingKey);
        if (at == null || !at.getValue().range().contains(routingKey)) return Optional.empty();
        return Optional.of(at.getValue());
    }

    Optional<ShardDescriptor> holding(TableId table, List<Bytes> keys) {
        TreeMap<Bytes, ShardDescriptor> its = byTable.get(table);
        if (its == null || keys.isEmpty()) return Optional.empty();
        ShardDescriptor first = its.firstEntry().getValue();
        if (first.range().equals(KeyRange.ALL)) return Optional.of(first);
        Partitioning partitioning = first.partitioning();
        Optional<ShardDescriptor> shard = at(table, partitioning.routingKey(keys.getFirst()));
        for (int i = 1; i < keys.size() && shard.isPresent(); i++)
            if (!shard.get().range().contains(partitioning.routingKey(keys.get(i))))
                return Optional.empty();
        return shard;
    }

    /// Returns false, and changes nothing, if a later epoch of the shard is known.
    boolean put(ShardDescriptor shard) {
        ShardDescriptor known = byId.get(shard.shard());
        if (known != null && known.epoch() > shard.epoch()) return false;
        remove(shard.shard());
        covered.remove(shard.table());
        byId.put(shard.shard(), shard);
        byTable.computeIfAbsent(shard.table(), _ -> new TreeMap<>())
                .put(shard.range().from(), shard);
        for (Member member : shard.members())
            byNode.computeIfAbsent(member.node(), _ -> new TreeMap<>()).put(shard.shard(), shard);
        return true;
    }

    /// Returns what was known of the shard.
    Optional<ShardDescriptor> remove(ShardId id) {
        ShardDescriptor shard = byId.remove(id);
        if (shard == null) return Optional.empty();
        covered.remove(shard.table());
        for (Member member : shard.members()) {
            SortedMap<ShardId, ShardDescriptor> onNode = byNode.get(member.node());
            if (onNode != null) onNode.remove(id);
        }
        TreeMap<Bytes, ShardDescriptor> ofTable = byTable.get(shard.table());
        if (ofTable != null) {
            ofTable.remove(shard.range().from(), shard);
            if (ofTable.isEmpty()) byTable.remove(shard.table());
        }
        return Optional.of(shard);
    }
}
