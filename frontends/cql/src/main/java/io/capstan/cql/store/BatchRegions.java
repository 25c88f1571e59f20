package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Locality;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/// Chooses the table for the record of a batch. The record holds the batch's values, so it stays in
/// a region that all their keyspaces name. Keyspaces that exclude no region share one table.
record BatchRegions(TableRequests requests) {
    /// Creates the logs that a table's batches can need.
    Promise<Nothing> prepare(DeclaredReplicas table) {
        SortedSet<String> allowed = allowedBy(List.of(table));
        return shared().then(_ ->
                allowed.equals(allRegions()) || !hasRegionalLogs()
                        ? Promise.done()
                        : Promise.forEach(allowed, this::inRegion));
    }

    Promise<TableEntry> logFor(List<RowWrite> writes) {
        return Promise.all(
                        writes.stream().map(RowWrite::table).distinct().toList(), requests::table)
                .then(tables ->
                        logWithin(
                                allowedBy(
                                        tables.stream()
                                                .flatMap(table ->
                                                        view()
                                                                .declaredReplicas(table.id())
                                                                .stream())
                                                .toList())));
    }

    /// This node's region if it can be, and otherwise one with a live node.
    private Promise<TableEntry> logWithin(SortedSet<String> allowed) {
        if (allowed.equals(allRegions()) || !hasRegionalLogs()) return shared();
        return view().nodes().stream()
                .filter(node -> allowed.contains(regionOf(node)))
                .max(
                        Comparator.comparing((ClusterNode node) -> node.id().equals(view().self()))
                                .thenComparing(ClusterNode::isAlive))
                .map(node -> inRegion(regionOf(node)))
                .orElseGet(() ->
                        StoreFailure.of(
                                new StoreOutcome.Invalid(
                                        "The keyspaces of this batch have no data centre in common in which it could be logged; use an UNLOGGED batch, or one batch for each keyspace")));
    }

    private SortedSet<String> allowedBy(List<DeclaredReplicas> tables) {
        SortedSet<String> allowed = allRegions();
        List<Locality> nodes = view().nodes().stream().map(ClusterNode::locality).toList();
        for (DeclaredReplicas table : tables)
            if (!table.among(nodes).byRegion().isEmpty())
                allowed.retainAll(table.byRegion().keySet());
        return allowed;
    }

    private SortedSet<String> allRegions() {
        return new TreeSet<>(view().nodes().stream().map(BatchRegions::regionOf).toList());
    }

    private static String regionOf(ClusterNode node) {
        return DeclaredReplicas.regionOf(node.locality());
    }

    private Promise<TableEntry> shared() {
        return ensure(BatchTable.TABLE, BatchTable.REPLICATION);
    }

    /// A table's name may have no room for that of the region.
    private Promise<TableEntry> inRegion(String region) {
        return ensure(
                BatchTable.TABLE + "." + Bytes.ofLong(Murmur3.token(Bytes.utf8(region))).hex(),
                DeclaredReplicas.of(
                        Collections.singletonMap(region, BatchTable.REPLICATION.total())));
    }

    private Promise<TableEntry> ensure(String name, DeclaredReplicas replicas) {
        Optional<TableEntry> known = view().table(name);
        if (known.isPresent()) return Promise.of(known.get());
        CellTables tables = new CellTables(requests);
        SortedMap<String, String> options = tables.spread(replicas);
        options.put("conflict", "lww");
        return tables.ensure(name, options);
    }

    private boolean hasRegionalLogs() {
        return view().allows(Feature.REGIONAL_BATCH_LOGS);
    }

    private ClusterView view() {
        return requests.node().view();
    }
}
