package io.capstan.node.control;

import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.request.AdminOperation;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.control.job.NodeWatch;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Starts the alterations that bring tables to the number of their [DeclaredReplicas]. The balancer
/// then moves the replicas that are in the wrong region.
///
/// Invariant: a table loses replicas only because its declaration has fewer, never because nodes
/// are missing.
final class ReplicaReconciler {
    /// With so many running alterations, the other tables wait.
    private static final int MAX_RUNNING = 16;

    /// A node publishes its region just after it has joined, and nodes often join together.
    private static final Duration NEWCOMER_WAIT = Duration.ofSeconds(3);

    private final Catalog catalog;
    private final NodeWatch nodes;
    private final PendingWrites writes;
    private List<AdminOperation.AlterTable> due = List.of();
    private long dueAsOf = -1;

    ReplicaReconciler(Catalog catalog, NodeWatch nodes, PendingWrites writes) {
        this.catalog = catalog;
        this.nodes = nodes;
        this.writes = writes;
    }

    boolean isWaiting() {
        return !due().isEmpty();
    }

    /// A table waits while its alteration would be refused, for example because a node is down.
    void advance(Turn turn) {
        if (!isWaiting() || !catalog.nodes().stream().map(NodeEntry::id).allMatch(this::isSteady))
            return;
        int takers = NodeStates.takers(catalog).size();
        due().stream()
                .map(alter ->
                        TableAlteration.towardsDeclared(catalog, alter, takers, nodes::isAlive))
                .filter(start -> !start.mutations().isEmpty())
                .limit(Math.max(0, MAX_RUNNING - catalog.runningPolicyChanges().size()))
                .forEach(start ->
                        writes.write(turn, start.key(), start.conditions(), start.mutations()));
    }

    private boolean isSteady(NodeId node) {
        return nodes.leadsSystemGroup(node) || nodes.aliveFor(node).compareTo(NEWCOMER_WAIT) >= 0;
    }

    private List<AdminOperation.AlterTable> due() {
        if (dueAsOf == catalog.changes()) return due;
        dueAsOf = catalog.changes();
        due =
                catalog.tables().stream()
                        .flatMap(table ->
                                DeclaredReplicas.in(catalog.rows(), table.id())
                                        .flatMap(declared -> alteration(table, declared))
                                        .stream())
                        .toList();
        return due;
    }

    /// To the number nearest to the wanted one that the table's protocol accepts.
    private Optional<AdminOperation.AlterTable> alteration(
            TableEntry table, DeclaredReplicas declared) {
        int present = table.policy().replicas();
        for (int next = wanted(table, declared);
                next != present;
                next += Integer.signum(present - next))
            if (Protocols.REGISTRY.alter(
                            table.policy(),
                            Collections.singletonMap("replicas", Integer.toString(next)))
                    instanceof PolicyCheck.Accepted accepted)
                return Optional.of(
                        new AdminOperation.AlterTable(
                                table.name(), table.policy(), accepted.policy()));
        return Optional.empty();
    }

    private int wanted(TableEntry table, DeclaredReplicas declared) {
        int present = table.policy().replicas();
        boolean isDefault = declared.equals(DeclaredReplicas.DEFAULT);
        if (present >= declared.total()) return isDefault ? present : declared.total();
        if (isDefault && !defaultsApply()) return present;
        int attainable =
                new Declarations(catalog)
                        .attainable(declared, Placement.in(catalog.rows(), table.id()));
        // Two replicas need both their nodes. Only a table whose requests choose their quorums
        // gains by that step.
        boolean skipsTwo =
                declared.total() > 2 && (isDefault || catalog.protocol(table).has(Trait.ONE_ORDER));
        return attainable == 2 && skipsTwo ? present : Math.max(present, attainable);
    }

    private boolean defaultsApply() {
        return ClusterSettings.of(catalog.rows()).balancing()
                && catalog.shard(ShardId.SYSTEM).orElseThrow().configuration().voters().size()
                        >= DeclaredReplicas.DEFAULT.total();
    }
}
