package io.capstan.node.control.balance;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.JournalName;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Puts the shards of a SQL database where each of its sides can go on in a cut.
///
/// - If the sides are nodes, the shards stay on them when the cluster has further nodes.
/// - If they are two regions, the one with the majority of the system group gets that of each
///   shard. Otherwise each region would lack some shards in a cut, and could not begin from a
///   snapshot either, since its other shards go on committing. A table with a preferred place for
///   its leaders is regional, and left alone.
/// - More regions need no rule, because replicas are spread over them anyway.
final class SideLayouts {
    /// By the name of a database's main table, the placements of its journals.
    private final Map<String, List<Placement>> sides = new TreeMap<>();

    private final Catalog catalog;
    private final Localities localities;

    SideLayouts(Catalog catalog, Localities localities) {
        this.catalog = catalog;
        this.localities = localities;
        for (TableEntry table : catalog.tablesNamed(JournalName.PREFIX))
            JournalName.of(table.name())
                    .ifPresent(journal ->
                            sides.computeIfAbsent(journal.mainTable(), _ -> new ArrayList<>())
                                    .add(Placement.in(catalog.rows(), table.id())));
    }

    /// Where the balancer wants a table whose owner has given it the placement `own`.
    Placement placementOf(TableEntry table, Placement own) {
        if (sides.isEmpty()
                || own.limitsReplicas()
                || !TableProtocol.of(table.policy()).has(Trait.TRANSACTIONS)) return own;
        List<Placement> its =
                sides.getOrDefault(
                        table.name().replaceFirst("^(sql\\.[^.]+)\\..*", "$1"), List.of());
        SortedMap<NodeId, String> nodes = new TreeMap<>();
        its.forEach(side -> nodes.putAll(side.nodes()));
        int replicas = table.policy().replicas();
        if (nodes.size() == replicas) return own.onNodes(nodes);
        return nodes.isEmpty() && its.size() == 2 && replicas > 2 && own.isNone()
                ? inTwoRegions(its, own, replicas)
                : own;
    }

    private Placement inTwoRegions(List<Placement> regions, Placement own, int replicas) {
        ShardDescriptor system = catalog.shard(ShardId.SYSTEM).orElseThrow();
        SortedMap<String, Integer> counts = new TreeMap<>();
        int majority = replicas / 2 + 1;
        for (Placement region : regions) {
            Predicate<NodeId> isInside = node -> region.allows(node, localities);
            int count = system.hasMajority(isInside) ? majority : replicas - majority;
            if (catalog.nodes().stream().map(NodeEntry::id).filter(isInside).count() < count)
                return own;
            counts.put(region.places().getFirst().region(), count);
        }
        return counts.containsValue(majority)
                ? new Placement(own.places(), own.leaderPreference(), own.nodes(), counts)
                : own;
    }
}
