package io.capstan.node.control;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.directory.Directory;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.JournalName;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PlacementCheck;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.NodeStates;
import io.capstan.placement.PlacementRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Changes the [Placement] of a table, and refuses whatever would leave one that cannot be met. A
/// node that is down still counts for a placement: it may return.
record Placements(Catalog catalog) {
    /// Why a table with this policy cannot have the placement; empty if it can.
    Optional<Refusal> refusal(TablePolicy policy, ParseResult<Placement> wanted) {
        return switch (wanted) {
            case ParseResult.Invalid<Placement>(String why) -> impossible(why);
            case ParseResult.Value<Placement>(Placement placement) -> refusal(policy, placement);
        };
    }

    /// Why a table cannot have this policy's `local_majority`; empty if it can, or there is none.
    Optional<Refusal> localQuorumRefusal(TablePolicy policy) {
        if (!new QuorumSizes(policy).hasLocalQuorum()) return Optional.empty();
        Optional<Refusal> tooEarly = catalog.versionRefusal(Feature.REGIONS, "local_majority");
        if (tooEarly.isPresent()) return tooEarly;
        Localities localities = Localities.in(catalog.rows());
        for (NodeEntry node : catalog.nodes())
            if (localities.of(node.id()).region().isEmpty())
                return impossible(
                        "local_majority needs every node to be in a region, and "
                                + node.name()
                                + " names none; start it with --locality region=NAME, or use majority");
        return Optional.empty();
    }

    Optional<Refusal> refusal(TablePolicy policy, Placement placement) {
        if (placement.isNone()) return Optional.empty();
        Localities localities = Localities.in(catalog.rows());
        return new PlacementCheck(localities, NodeStates.takers(catalog))
                .refusal(policy, placement);
    }

    /// Why the table cannot get this policy with the placements that it and its partitions have.
    Optional<Refusal> refusalToAlter(TableId table, TablePolicy policy) {
        boolean grows = catalog.table(table).orElseThrow().policy().replicas() < policy.replicas();
        // Its declared regions may have fewer nodes than it has replicas.
        if (!grows && !Placement.in(catalog.rows(), table).replicasByRegion().isEmpty())
            return Optional.empty();
        Optional<Refusal> refusal = refusal(policy, Placement.in(catalog.rows(), table));
        if (refusal.isPresent() || !grows) return refusal;
        return Directory.in(catalog.rows(), table).stream()
                .flatMap(directory -> directory.entries().stream())
                .flatMap(entry ->
                        refusal(policy, entry.placement())
                                .map(its ->
                                        new Refusal(
                                                its.code(),
                                                "partition '"
                                                        + entry.name()
                                                        + "': "
                                                        + its.message()
                                                        + " (see capstan directory move)"))
                                .stream())
                .findFirst();
    }

    /// Why a replica on this node has nowhere to go within its placement; empty if all have.
    Optional<Refusal> refusalToEmpty(NodeId node, Predicate<NodeId> alive) {
        Localities localities = Localities.in(catalog.rows());
        List<NodeId> others = ReplicaPlacement.candidates(catalog, alive, node);
        for (ShardDescriptor shard : catalog.shardsOn(node).values()) {
            var rule = new PlacementRule(localities, Directory.placementOf(catalog.rows(), shard));
            if (!rule.placement().limitsReplicas() || !NodeStates.hasVoter(shard, node)) continue;
            if (others.stream()
                    .anyMatch(other ->
                            rule.allowsMove(NodeStates.voters(shard), node, other)
                                    && !NodeStates.hasVoter(shard, other))) continue;
            return lacksNodes(
                    "no other live node in "
                            + rule.placement().placesText()
                            + " can take the replica of table '"
                            + catalog.table(shard.table()).map(TableEntry::name).orElse("?")
                            + "' from "
                            + catalog.nameOf(node)
                            + Directory.entryOf(catalog.rows(), shard)
                                    .map(entry ->
                                            "; first give partition '"
                                                    + entry.name()
                                                    + "' other nodes with capstan directory move")
                                    .orElse(
                                            rule.placement().replicasByRegion().isEmpty()
                                                    ? "; start a node there, or widen the table's placement"
                                                    : "; start a node in its region, or lower that region's factor with ALTER KEYSPACE"));
        }
        return Optional.empty();
    }

    /// Why emptying the node could lose tentative commits; empty if its journals can move.
    Optional<Refusal> refusalByJournal(NodeId node, Predicate<NodeId> alive) {
        List<NodeId> others = ReplicaPlacement.candidates(catalog, alive, node);
        for (TableEntry table : catalog.tablesNamed(JournalName.PREFIX)) {
            PlacementRule rule = PlacementRule.in(catalog.rows(), table.id());
            for (ShardDescriptor shard : catalog.shardsOf(table.id()).values()) {
                boolean canMove =
                        shard.hasMajority(alive)
                                && others.stream()
                                        .anyMatch(other ->
                                                rule.allows(other)
                                                        && !NodeStates.hasVoter(shard, other));
                if (NodeStates.hasVoter(shard, node) && !canMove)
                    return JournalName.of(table.name())
                            .flatMap(journal ->
                                    lacksNodes(
                                            catalog.nameOf(node)
                                                    + " has a journal that cannot move, and "
                                                    + journal.advice(
                                                            JournalName.sideOf(rule.placement()))));
            }
        }
        return Optional.empty();
    }

    /// A refusal is given once the system group has confirmed the table's rows.
    ClusterOperation change(AdminOperation.PlaceTable request) {
        List<Bytes> read = new ArrayList<>(List.of(CatalogKeys.table(request.name())));
        TableEntry table = catalog.table(request.name()).orElse(null);
        if (table == null)
            return change(
                    read,
                    List.of(),
                    refused(ErrorCode.UNKNOWN_TABLE, "there is no table '" + request.name() + "'"));
        if (table.id().equals(TableId.SYSTEM))
            return change(
                    read,
                    List.of(),
                    refused(ErrorCode.SYSTEM_TABLE, "the system table cannot be altered"));
        if (JournalName.isOne(table.name()))
            return change(read, List.of(), impossible("a journal stays on its side"));
        Bytes key = Placement.key(table.id());
        read.addAll(List.of(key, CatalogKeys.policyChange(table.id())));
        read.addAll(DeclaredReplicas.keys(table.id()));
        Optional<DeclaredReplicas> declared = Declarations.in(request.options());
        if (declared.isPresent()) return declare(read, table, declared.get());
        TablePolicy policy =
                catalog.policyChange(table.id()).map(PolicyChange::to).orElse(table.policy());
        ParseResult<Placement> wanted =
                Placement.in(catalog.rows(), table.id()).with(request.options());
        Optional<Refusal> refusal =
                refusal(policy, wanted).or(() -> refusalByDeclaration(table, wanted));
        if (refusal.isPresent()
                || !(wanted instanceof ParseResult.Value<Placement>(Placement next)))
            return change(read, List.of(), refusal);
        return change(read, List.of(row(table.id(), next)), Optional.empty());
    }

    private static Mutation row(TableId table, Placement placement) {
        return placement.options().isEmpty()
                ? new Mutation.Delete(Placement.key(table))
                : new Mutation.Put(Placement.key(table), Bytes.utf8(placement.optionsText()));
    }

    private Optional<Refusal> refusalByDeclaration(
            TableEntry table, ParseResult<Placement> wanted) {
        return DeclaredReplicas.in(catalog.rows(), table.id())
                .filter(declared ->
                        wanted instanceof ParseResult.Value<Placement>(Placement next)
                                && !hasRegionsOf(declared, next))
                .flatMap(declared ->
                        impossible(
                                "table '"
                                        + table.name()
                                        + "' is declared with "
                                        + declared
                                        + "; change its regions with ALTER KEYSPACE"));
    }

    private static boolean hasRegionsOf(DeclaredReplicas declared, Placement placement) {
        return declared.byRegion().isEmpty()
                || placement.places().isEmpty()
                || placement.places().stream()
                        .map(DeclaredReplicas::regionOf)
                        .distinct()
                        .sorted()
                        .toList()
                        .equals(List.copyOf(declared.byRegion().keySet()));
    }

    /// The declared regions replace the table's places, unless those choose zones within them.
    private ClusterOperation declare(
            List<Bytes> read, TableEntry table, DeclaredReplicas declared) {
        Placement before = Placement.in(catalog.rows(), table.id());
        boolean keepsPlaces =
                declared.byRegion().isEmpty()
                        || (hasRegionsOf(declared, before)
                                && before.places().stream()
                                        .anyMatch(place -> !place.zone().isEmpty()));
        Placement next =
                (keepsPlaces ? before : new Placement(List.of(), before.leaderPreference()))
                        .withCountsOf(declared, catalog.rows());
        // The running change could be left without nodes for its new replicas.
        if (!next.equals(before)
                && catalog.policyChange(table.id())
                        .filter(PolicyChange::isResizing)
                        .flatMap(running -> refusal(running.to(), next))
                        .isPresent())
            return change(
                    read,
                    List.of(),
                    refused(
                            ErrorCode.ALTER_REFUSED,
                            "table '"
                                    + table.name()
                                    + "' is changing its replicas; wait until that is done (see capstan table show)"));
        List<Mutation> rows =
                new Declarations(catalog).replacement(table.id(), Optional.of(declared));
        rows.add(row(table.id(), next));
        return change(read, rows, Optional.empty());
    }

    private ClusterOperation change(
            List<Bytes> read, List<Mutation> mutations, Optional<Refusal> refusal) {
        List<Condition> conditions =
                read.stream().map(key -> SystemTableRequests.unchanged(catalog, key)).toList();
        return new TableAlteration(Bytes.EMPTY, Bytes.EMPTY, conditions, mutations, refusal);
    }

    private static Optional<Refusal> impossible(String why) {
        return refused(ErrorCode.IMPOSSIBLE_POLICY, why);
    }

    private static Optional<Refusal> lacksNodes(String why) {
        return refused(ErrorCode.NOT_ENOUGH_NODES, why);
    }
}
