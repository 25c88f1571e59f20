package io.capstan.operatorsim.law;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.NodeStates;
import io.capstan.operatorsim.application.Application;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Law: each shard comes to have the replicas that its owner has asked for, in the regions that
/// were named (`replicas`). Tables that the product makes for itself have at least three.
public record DeclaredReplicas(Cluster cluster, Application application) {
    public void await(int declared) {
        cluster.threads.eventually(
                ViolationCollector.REPLICAS,
                "reaching the declared replicas",
                () -> {
                    Catalog catalog = cluster.catalog();
                    for (TableEntry table : Cluster.tablesIn(catalog)) {
                        if (application.uses(table.name()))
                            check(catalog, table, declared, application.replicasByRegion(declared));
                        else if (!cluster.isShared())
                            check(
                                    catalog,
                                    table,
                                    Math.max(
                                            table.gateway().isPresent() ? 3 : 1,
                                            table.policy().replicas()),
                                    Map.of());
                    }
                });
    }

    private static void check(
            Catalog catalog, TableEntry table, int total, Map<String, Integer> byRegion) {
        Localities localities = Localities.in(catalog.rows());
        Failure.unless(
                catalog.policyChange(table.id()).filter(PolicyChange::isRunning).isEmpty(),
                () -> table.name() + " is being altered: " + catalog.policyChange(table.id()));
        for (ShardDescriptor shard : catalog.shardsOf(table.id()).values()) {
            List<NodeId> voters =
                    NodeStates.voters(shard).stream()
                            .filter(node -> catalog.node(node).isPresent())
                            .toList();
            SortedMap<String, Integer> found = new TreeMap<>();
            voters.forEach(node -> found.merge(localities.of(node).region(), 1, Integer::sum));
            Failure.unless(
                    voters.size() == total
                            && !shard.configuration().isJoint()
                            && (byRegion.isEmpty() || byRegion.equals(found)),
                    () ->
                            table.name()
                                    + " should have "
                                    + total
                                    + " replicas "
                                    + new TreeMap<>(byRegion)
                                    + ", but has "
                                    + found
                                    + " in "
                                    + shard);
        }
    }
}
