package io.capstan.serving.node;

import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.wire.WireReader;
import io.capstan.serving.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Creates a table unless it exists, and waits until the node's catalog has it.
///
/// It always asks the cluster, because the catalog may still show a table that was just dropped.
record TableCreation(
        PortCluster cluster,
        String name,
        Map<String, String> options,
        Consumer<TableEntry> ready,
        Consumer<Outcome> failed) {

    private static final Duration POLL = Duration.ofMillis(5);

    /// Whether a user has created it under a name that gateways use.
    static boolean isForeign(TableEntry table) {
        return !table.policy().keepsPrefixes()
                && GatewayTables.gatewayOf(table.name(), true).isPresent();
    }

    void start() {
        cluster.get(
                TableId.SYSTEM,
                Consistency.LINEARIZABLE,
                CatalogKeys.table(name),
                found -> {
                    if (found instanceof Outcome.Done done && rows(done).isEmpty()) create();
                    else awaitCatalog(found);
                });
    }

    private void create() {
        SortedMap<String, String> policy = new TreeMap<>(options);
        SortedMap<String, String> placement = new TreeMap<>(options);
        placement
                .keySet()
                .retainAll(
                        List.of(
                                Placement.PLACES,
                                Placement.LEADER_PREFERENCE,
                                DeclaredReplicas.OPTION));
        policy.keySet().removeAll(placement.keySet());
        int nodes = cluster.view().nodes().size();
        boolean isShort =
                !options.containsKey("replicas") && nodes < TablePolicy.DEFAULT.replicas();
        if (isShort) policy.put("replicas", Integer.toString(nodes));
        switch (PolicyOptions.draft(policy)) {
            case PolicyCheck.Refused refused ->
                    failed.accept(
                            new Outcome.Refused(ErrorCode.IMPOSSIBLE_POLICY, refused.toString()));
            case PolicyCheck.Accepted accepted ->
                    cluster.administer(
                            operation(accepted.policy(), placement, isShort), this::created);
        }
    }

    private AdminOperation.ClusterAdminOperation operation(
            TablePolicy policy, SortedMap<String, String> placement, boolean isShort) {
        var table =
                new AdminOperation.CreateTable(name, policy, options.containsKey("consistency"));
        if (placement.isEmpty())
            return isShort ? new AdminOperation.CreateGrowingTable(table) : table;
        if (isShort && cluster.view().allows(Feature.DECLARED_REPLICAS))
            placement.putIfAbsent(DeclaredReplicas.OPTION, DeclaredReplicas.DEFAULT.optionValue());
        return new AdminOperation.CreatePlacedTable(table, placement);
    }

    private void created(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused && refused.code() == ErrorCode.TABLE_EXISTS)
            start();
        else awaitCatalog(outcome);
    }

    private void awaitCatalog(Outcome outcome) {
        if (!(outcome instanceof Outcome.Done done)) {
            failed.accept(outcome);
            return;
        }
        TableEntry table =
                TableEntryCodec.INSTANCE.read(new WireReader(rows(done).getFirst().value()));
        if (isForeign(table))
            failed.accept(
                    new Outcome.Refused(
                            ErrorCode.IMPOSSIBLE_POLICY,
                            "the gateway needs the name "
                                    + name
                                    + ", which a key-value table has; restore a backup of that table under another name, and drop it"));
        else poll(table.id(), cluster.monotonicNanos() + Cluster.DEADLINE.toNanos());
    }

    private void poll(TableId id, long untilNanos) {
        Optional<TableEntry> known =
                cluster.view().table(name).filter(table -> table.id().value() >= id.value());
        if (known.isPresent()) ready.accept(known.get());
        else if (cluster.monotonicNanos() - untilNanos >= 0)
            failed.accept(
                    new Outcome.Unknown(
                            "table " + name + " was created, but this node does not know it yet"));
        else cluster.schedule(POLL, () -> poll(id, untilNanos));
    }

    private static List<Row> rows(Outcome.Done done) {
        return ((Result.Rows) done.result()).rows();
    }
}
