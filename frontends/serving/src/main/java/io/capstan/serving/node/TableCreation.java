package io.capstan.serving.node;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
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

/// Creates a table unless it exists, and waits until the node's catalog has it.
///
/// It always asks the cluster, because the catalog may still show a table that was just dropped.
record TableCreation(PortCluster cluster, String name, Map<String, String> options) {

    private static final Duration POLL = Duration.ofMillis(5);

    /// Whether a user has created it under a name that gateways use.
    static boolean isForeign(TableEntry table) {
        return !table.policy().keepsPrefixes()
                && GatewayTables.gatewayOf(table.name(), true).isPresent();
    }

    Promise<TableEntry> run() {
        return cluster.findTable(name)
                .then(found -> found.map(Promise::of).orElseGet(this::create))
                .then(this::awaitCatalog)
                .recover(
                        RequestFailure.class,
                        why -> why.is(ErrorCode.TABLE_EXISTS) ? run() : Promise.failed(why));
    }

    private Promise<TableEntry> create() {
        SortedMap<String, String> policy = GatewayTables.withDefaults(name, options);
        SortedMap<String, String> placement = new TreeMap<>(options);
        placement
                .keySet()
                .retainAll(
                        List.of(
                                Placement.PLACES,
                                Placement.LEADER_PREFERENCE,
                                DeclaredReplicas.OPTION));
        policy.keySet().removeAll(placement.keySet());
        int nodes = cluster.view().nodesTakingReplicas();
        boolean isShort =
                !options.containsKey("replicas") && nodes < TablePolicy.DEFAULT.replicas();
        if (isShort) policy.put("replicas", Integer.toString(nodes));
        return switch (PolicyOptions.draft(policy)) {
            case PolicyCheck.Refused refused ->
                    throw new RequestFailure(
                            new Refusal(ErrorCode.IMPOSSIBLE_POLICY, refused.toString()));
            case PolicyCheck.Accepted accepted ->
                    cluster.administer(operation(accepted.policy(), placement, isShort))
                            .map(TableCreation::entryIn);
        };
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

    private Promise<TableEntry> awaitCatalog(TableEntry table) {
        if (isForeign(table))
            throw new RequestFailure(
                    new Refusal(
                            ErrorCode.IMPOSSIBLE_POLICY,
                            "the gateway needs the name "
                                    + name
                                    + ", which a key-value table has; "
                                    + remedy()));
        long untilNanos = cluster.monotonicNanos() + Cluster.DEADLINE.toNanos();
        return Promise.repeat(() -> poll(table.id(), untilNanos));
    }

    private String remedy() {
        return Gateways.claiming(name).filter(GatewayTraits::hasTablesOfUsers).isPresent()
                ? "save its rows if you need them, run 'capstan table drop "
                        + name
                        + "', and to choose options 'capstan table create "
                        + name
                        + " --partitioning prefix'"
                : "restore a backup of that table under another name, and drop it";
    }

    private Promise<Optional<TableEntry>> poll(TableId id, long untilNanos) {
        Optional<TableEntry> known =
                cluster.view().table(name).filter(table -> table.id().value() >= id.value());
        if (known.isPresent()) return Promise.of(known);
        if (cluster.monotonicNanos() - untilNanos >= 0)
            throw new RequestFailure(
                    new Outcome.Unknown(
                            "table " + name + " was created, but this node does not know it yet"));
        return cluster.loop().pause(POLL).map(_ -> known);
    }

    private static TableEntry entryIn(Outcome.Done done) {
        Row row = ((Result.Rows) done.result()).rows().getFirst();
        return TableEntryCodec.INSTANCE.read(new WireReader(row.value()));
    }
}
