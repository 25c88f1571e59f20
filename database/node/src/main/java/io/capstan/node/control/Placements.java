package io.capstan.node.control;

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
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PlacementCheck;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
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
    Optional<Outcome.Refused> refusal(TablePolicy policy, ParseResult<Placement> wanted) {
        return switch (wanted) {
            case ParseResult.Invalid<Placement>(String why) -> impossible(why);
            case ParseResult.Value<Placement>(Placement placement) -> refusal(policy, placement);
        };
    }

    /// Why a table cannot have this policy's `local_majority`; empty if it can, or there is none.
    Optional<Outcome.Refused> localQuorumRefusal(TablePolicy policy) {
        if (!new QuorumSizes(policy).hasLocalQuorum()) return Optional.empty();
        Optional<Outcome.Refused> tooEarly =
                catalog.versionRefusal(Feature.REGIONS, "local_majority");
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

    Optional<Outcome.Refused> refusal(TablePolicy policy, Placement placement) {
        if (placement.isNone()) return Optional.empty();
        Localities localities = Localities.in(catalog.rows());
        List<NodeId> takers =
                catalog.nodes().stream()
                        .map(NodeEntry::id)
                        .filter(node -> NodeStates.takesReplicas(catalog, node))
                        .toList();
        return new PlacementCheck(localities, takers).refusal(policy, placement);
    }

    /// Why the table cannot get this policy with the placements that it and its partitions have.
    Optional<Outcome.Refused> refusalToAlter(TableId table, TablePolicy policy) {
        Optional<Outcome.Refused> refusal = refusal(policy, Placement.in(catalog.rows(), table));
        if (refusal.isPresent()
                || catalog.table(table).orElseThrow().policy().replicas() >= policy.replicas())
            return refusal;
        return Directory.in(catalog.rows(), table).stream()
                .flatMap(directory -> directory.entries().stream())
                .flatMap(entry ->
                        refusal(policy, entry.placement())
                                .map(its ->
                                        new Outcome.Refused(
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
    Optional<Outcome.Refused> refusalToEmpty(NodeId node, Predicate<NodeId> alive) {
        Localities localities = Localities.in(catalog.rows());
        List<NodeId> others = ReplicaPlacement.candidates(catalog, alive, node);
        for (ShardDescriptor shard : catalog.shardsOn(node).values()) {
            var rule = new PlacementRule(localities, Directory.placementOf(catalog.rows(), shard));
            if (!rule.placement().limitsReplicas() || !NodeStates.hasVoter(shard, node)) continue;
            if (others.stream()
                    .anyMatch(other -> rule.allows(other) && !NodeStates.hasVoter(shard, other)))
                continue;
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
                                            "; start a node there, or widen the table's placement"));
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
        Bytes key = Placement.key(table.id());
        read.addAll(List.of(key, CatalogKeys.policyChange(table.id())));
        TablePolicy policy =
                catalog.policyChange(table.id()).map(PolicyChange::to).orElse(table.policy());
        ParseResult<Placement> wanted =
                Placement.in(catalog.rows(), table.id()).with(request.options());
        Optional<Outcome.Refused> refusal = refusal(policy, wanted);
        if (refusal.isPresent()
                || !(wanted instanceof ParseResult.Value<Placement>(Placement next)))
            return change(read, List.of(), refusal);
        Mutation row =
                next.isNone()
                        ? new Mutation.Delete(key)
                        : new Mutation.Put(key, Bytes.utf8(next.toString()));
        return change(read, List.of(row), Optional.empty());
    }

    private ClusterOperation change(
            List<Bytes> read, List<Mutation> mutations, Optional<Outcome.Refused> refusal) {
        List<Condition> conditions =
                read.stream().map(key -> SystemTableRequests.unchanged(catalog, key)).toList();
        return new TableAlteration(Bytes.EMPTY, Bytes.EMPTY, conditions, mutations, refusal);
    }

    private static Optional<Outcome.Refused> impossible(String why) {
        return refused(ErrorCode.IMPOSSIBLE_POLICY, why);
    }

    private static Optional<Outcome.Refused> lacksNodes(String why) {
        return refused(ErrorCode.NOT_ENOUGH_NODES, why);
    }

    private static Optional<Outcome.Refused> refused(ErrorCode code, String message) {
        return Optional.of(new Outcome.Refused(code, message));
    }
}
