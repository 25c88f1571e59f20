package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.NodeStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Reads and changes the [DeclaredReplicas] of tables, and fits them to the present nodes.
record Declarations(Catalog catalog) {
    /// From the options of a request.
    static Optional<DeclaredReplicas> in(Map<String, String> options) {
        return Optional.ofNullable(options.get(DeclaredReplicas.OPTION))
                .flatMap(DeclaredReplicas::parse);
    }

    /// Why a request cannot have these options.
    Optional<Refusal> refusal(Map<String, String> options) {
        if (!options.containsKey(DeclaredReplicas.OPTION)) return Optional.empty();
        if (in(options).isPresent())
            return catalog.versionRefusal(Feature.DECLARED_REPLICAS, "declaring replicas");
        return Refusal.refused(
                ErrorCode.IMPOSSIBLE_POLICY,
                DeclaredReplicas.OPTION + " must be a number, or counts such as eu:3,us:1");
    }

    Optional<Refusal> refusal(AdminOperation.PlaceTable request) {
        if (in(request.options()).isEmpty() || request.options().size() == 1)
            return refusal(request.options());
        return Refusal.refused(
                ErrorCode.IMPOSSIBLE_POLICY,
                "change " + DeclaredReplicas.OPTION + " and the placement one after the other");
    }

    /// The placement of a new table.
    ParseResult<Placement> placement(Map<String, String> options) {
        Map<String, String> others = new TreeMap<>(options);
        others.remove(DeclaredReplicas.OPTION);
        ParseResult<Placement> parsed = Placement.NONE.with(others);
        Optional<DeclaredReplicas> declared = in(options);
        return declared.isPresent()
                        && parsed instanceof ParseResult.Value<Placement>(Placement placement)
                ? new ParseResult.Value<>(placement.withCountsOf(declared.get(), catalog.rows()))
                : parsed;
    }

    /// The new table with as many of its declared replicas as there are nodes for.
    AdminOperation.CreateTable fitted(AdminOperation.CreatePlacedTable create) {
        AdminOperation.CreateTable table = create.table();
        Optional<DeclaredReplicas> declared = in(create.options());
        if (declared.isEmpty()
                || !(placement(create.options())
                        instanceof ParseResult.Value<Placement>(Placement placement))) return table;
        Map<String, String> options =
                PolicyOptions.ofRequest(table.policy(), table.levelExplicit());
        for (int replicas = attainable(declared.get(), placement); replicas > 0; replicas--) {
            options.put("replicas", Integer.toString(replicas));
            if (Protocols.REGISTRY.parse(options) instanceof PolicyCheck.Accepted accepted)
                return new AdminOperation.CreateTable(
                        table.name(), accepted.policy(), table.levelExplicit());
        }
        return table;
    }

    /// How many of the replicas there are nodes for, alive or not.
    int attainable(DeclaredReplicas declared, Placement placement) {
        Localities localities = Localities.in(catalog.rows());
        List<Locality> nodes =
                NodeStates.takers(catalog).stream()
                        .filter(node -> placement.allows(node, localities))
                        .map(localities::of)
                        .toList();
        return Math.min(PolicyOptions.MAX_REPLICAS, declared.among(nodes).heldBy(nodes));
    }

    /// Why somebody cannot choose the number of replicas in this policy for the table.
    Optional<Refusal> refusalToAlter(TableEntry table, TablePolicy to) {
        return DeclaredReplicas.in(catalog.rows(), table.id())
                .filter(declared ->
                        !declared.byRegion().isEmpty() && afterChoice(table, to).isEmpty())
                .map(declared ->
                        new Refusal(
                                ErrorCode.ALTER_REFUSED,
                                "table '"
                                        + table.name()
                                        + "' is declared with "
                                        + declared
                                        + "; change these counts with ALTER KEYSPACE"));
    }

    /// Makes the number that somebody has chosen the declared one.
    List<Mutation> alteration(TableEntry table, TablePolicy to) {
        return replacement(table.id(), afterChoice(table, to));
    }

    private Optional<DeclaredReplicas> afterChoice(TableEntry table, TablePolicy to) {
        return DeclaredReplicas.in(catalog.rows(), table.id())
                .flatMap(
                        declared -> declared.afterChoice(table.policy().replicas(), to.replicas()));
    }

    List<Mutation> replacement(TableId table, Optional<DeclaredReplicas> next) {
        List<Mutation> rows = new ArrayList<>();
        for (Bytes key : DeclaredReplicas.keys(table)) {
            if (next.isPresent() && next.get().key(table).equals(key))
                rows.add(new Mutation.Put(key, next.get().rowValue()));
            else if (catalog.row(key).isPresent()) rows.add(new Mutation.Delete(key));
        }
        return rows;
    }
}
