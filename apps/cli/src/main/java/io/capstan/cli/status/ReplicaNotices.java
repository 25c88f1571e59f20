package io.capstan.cli.status;

import io.capstan.client.net.ClusterCatalog;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What `capstan status` says about the tables that do not have their declared replicas.
record ReplicaNotices(
        SortedMap<Bytes, Bytes> rows, List<ShardDescriptor> shards, List<NodeEntry> nodes) {
    /// Further tables are only counted.
    private static final int MAX_LINES = 10;

    private record Difference(TableEntry table, DeclaredReplicas declared, String text) {}

    static ReplicaNotices of(ClusterCatalog catalog) {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        for (Bytes prefix :
                List.of(
                        Placement.PREFIX,
                        DeclaredReplicas.DEFAULT_PREFIX,
                        Localities.PREFIX,
                        CatalogKeys.NODES)) rows.putAll(catalog.rows(prefix));
        return new ReplicaNotices(rows, catalog.shards(), catalog.nodes());
    }

    List<String> lines(List<TableEntry> tables) {
        List<Difference> all = differences(tables);
        List<String> lines = new ArrayList<>();
        for (Difference each : all.subList(0, Math.min(all.size(), MAX_LINES)))
            lines.add(
                    "table "
                            + each.table.name()
                            + " is declared with "
                            + each.text
                            + "; "
                            + advice(each));
        if (all.size() > MAX_LINES)
            lines.add(
                    (all.size() - MAX_LINES)
                            + " more tables differ from their declared replicas; see capstan status --json");
        return lines;
    }

    List<String> json(List<TableEntry> tables) {
        return differences(tables).stream()
                .map(each ->
                        new JsonObject()
                                .put("table", each.table.name())
                                .put(DeclaredReplicas.OPTION, each.declared.total())
                                .put("difference", each.text)
                                .toString())
                .toList();
    }

    /// By the catalog, so it is known for a node that does not answer.
    long replicasOn(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .flatMap(node ->
                        shards.stream().flatMap(shard -> shard.replicaOn(node.id()).stream()))
                .count();
    }

    private List<Difference> differences(List<TableEntry> tables) {
        Localities localities = Localities.in(rows);
        Map<TableId, List<ShardDescriptor>> byTable =
                shards.stream().collect(Collectors.groupingBy(ShardDescriptor::table));
        List<Difference> all = new ArrayList<>();
        for (TableEntry table : tables)
            DeclaredReplicas.in(rows, table.id())
                    .ifPresent(declared ->
                            declared.difference(
                                            byTable.getOrDefault(table.id(), List.of()), localities)
                                    .ifPresent(text ->
                                            all.add(new Difference(table, declared, text))));
        return all;
    }

    private String advice(Difference difference) {
        DeclaredReplicas declared = difference.declared;
        if (declared.total() > PolicyOptions.MAX_REPLICAS)
            return "a table has at most " + PolicyOptions.MAX_REPLICAS;
        if (declared.heldBy(Localities.ofMembers(rows)) < declared.total())
            return "it gets them as nodes join";
        if (declared.equals(DeclaredReplicas.DEFAULT))
            return "it grows after the system group, with balancing=on";
        return declared.total() == difference.table.policy().replicas()
                ? "see capstan balance --explain"
                : "it changes while all nodes are alive, and enough are not drained";
    }
}
