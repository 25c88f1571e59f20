package io.capstan.cql.compat;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.request.AdminOperation;
import io.capstan.cql.store.CellTables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// Places tables below cluster version 14, which cannot store what a keyspace declares.
public final class UndeclaredReplicas {
    private UndeclaredReplicas() {}

    /// Until an upgrade is finished, a table is fitted to the nodes of this moment. Fewer replicas
    /// must fit the new places before those are set, and more need the places first.
    public static List<AdminOperation.ClusterAdminOperation> stepsToFit(
            TableEntry table, SortedMap<String, String> wanted) {
        String replicas = wanted.getOrDefault("replicas", "1");
        List<AdminOperation.ClusterAdminOperation> steps =
                new ArrayList<>(
                        List.of(
                                CellTables.place(
                                        table,
                                        Placement.PLACES,
                                        wanted.getOrDefault(Placement.PLACES, "none"))));
        int growth = Integer.parseInt(replicas) - table.policy().replicas();
        if (growth != 0
                && AlterRules.apply(table.policy(), Collections.singletonMap("replicas", replicas))
                        instanceof PolicyCheck.Accepted accepted)
            steps.add(
                    growth > 0 ? 1 : 0,
                    new AdminOperation.AlterTable(table.name(), table.policy(), accepted.policy()));
        return steps;
    }

    /// The regions of these nodes as a placement; empty if one has none.
    public static Optional<String> places(List<Locality> nodes) {
        if (nodes.stream().anyMatch(node -> node.region().isEmpty())) return Optional.empty();
        return Optional.of(
                nodes.stream()
                        .map(node -> "region=" + node.region())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(",")));
    }
}
