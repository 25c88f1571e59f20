package io.capstan.node.control.balance;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.JournalName;
import io.capstan.core.locality.Placement;
import io.capstan.node.catalog.Catalog;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Keeps the shards of a SQL database on the nodes that are its sides, when the cluster has further
/// nodes. Regions need no such rule, because replicas are spread over them anyway.
final class SideNodes {
    /// By the name of a database's main table.
    private final Map<String, SortedMap<NodeId, String>> nodes = new TreeMap<>();

    SideNodes(Catalog catalog) {
        for (TableEntry table : catalog.tablesNamed(JournalName.PREFIX))
            JournalName.of(table.name())
                    .ifPresent(journal ->
                            nodes.computeIfAbsent(journal.mainTable(), _ -> new TreeMap<>())
                                    .putAll(Placement.in(catalog.rows(), table.id()).nodes()));
    }

    /// Where the balancer wants a table whose owner has given it the placement `own`.
    Placement placementOf(TableEntry table, Placement own) {
        if (nodes.isEmpty()
                || own.limitsReplicas()
                || !TableProtocol.of(table.policy()).has(Trait.TRANSACTIONS)) return own;
        SortedMap<NodeId, String> sides =
                nodes.get(table.name().replaceFirst("^(sql\\.[^.]+)\\..*", "$1"));
        return sides != null && sides.size() == table.policy().replicas()
                ? own.onNodes(sides)
                : own;
    }
}
