package io.capstan.node.control;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The start of a [PolicyChange] as one conditional write of its row; [PolicyChangeStep] continues
/// it. A refusal may only mean that this node's catalog is old, so it is answered once the system
/// group has confirmed the rows that it rests on.
record TableAlteration(
        Bytes key,
        Bytes value,
        List<Condition> conditions,
        List<Mutation> mutations,
        Optional<Refusal> refusalIfUnchanged)
        implements ClusterOperation {

    /// `nodes`: how many nodes can hold replicas. A new number of replicas becomes the declared
    /// one.
    static TableAlteration of(
            Catalog catalog, AdminOperation.AlterTable asked, int nodes, Predicate<NodeId> alive) {
        TableAlteration start = start(catalog, asked, nodes, alive);
        if (start.mutations.isEmpty()) return start;
        TableEntry table = catalog.table(asked.name()).orElseThrow();
        var declarations = new Declarations(catalog);
        Optional<Refusal> refusal = declarations.refusalToAlter(table, asked.to());
        if (refusal.isPresent()) return refusing(start.conditions, refusal);
        List<Mutation> mutations = new ArrayList<>(start.mutations);
        mutations.addAll(declarations.alteration(table, asked.to()));
        return new TableAlteration(
                start.key, start.value, start.conditions, mutations, Optional.empty());
    }

    /// Keeps the declaration. Only the default one ends once it is reached, as earlier programs
    /// expect.
    static TableAlteration towardsDeclared(
            Catalog catalog, AdminOperation.AlterTable step, int nodes, Predicate<NodeId> alive) {
        return step.to().replicas() == DeclaredReplicas.DEFAULT.total()
                        && catalog.table(step.name())
                                .flatMap(table -> DeclaredReplicas.in(catalog.rows(), table.id()))
                                .equals(Optional.of(DeclaredReplicas.DEFAULT))
                ? of(catalog, step, nodes, alive)
                : start(catalog, step, nodes, alive);
    }

    private static TableAlteration start(
            Catalog catalog, AdminOperation.AlterTable asked, int nodes, Predicate<NodeId> alive) {
        PolicyCheck check = AlterRules.check(Protocols.REGISTRY, asked.from(), asked.to());
        // A client that does not know the protocol has left out its defaults and traits.
        var alter =
                check instanceof PolicyCheck.Accepted complete
                        ? new AdminOperation.AlterTable(
                                asked.name(), asked.from(), complete.policy())
                        : asked;
        Condition sameTable =
                SystemTableRequests.unchanged(catalog, CatalogKeys.table(alter.name()));
        TableEntry table = catalog.table(alter.name()).orElse(null);
        if (table == null)
            return refusing(
                    List.of(sameTable),
                    refused(ErrorCode.UNKNOWN_TABLE, "there is no table '" + alter.name() + "'"));
        Bytes key = CatalogKeys.policyChange(table.id());
        List<Bytes> read =
                new ArrayList<>(
                        List.of(
                                CatalogKeys.table(alter.name()),
                                key,
                                CatalogKeys.commitWait(alter.name())));
        read.addAll(DeclaredReplicas.keys(table.id()));
        List<Condition> conditions =
                read.stream().map(row -> SystemTableRequests.unchanged(catalog, row)).toList();
        Optional<PolicyChange> last = catalog.policyChange(table.id());
        if (last.isPresent() && last.get().to().equals(alter.to()))
            return new TableAlteration(
                    key, catalog.row(key).orElseThrow(), conditions, List.of(), Optional.empty());
        var change =
                new PolicyChange(
                        table.id(),
                        last.map(PolicyChange::number).orElse(0L) + 1,
                        PolicyChange.Stage.PREPARE,
                        alter.from(),
                        alter.to(),
                        last.map(PolicyChange::historySince).orElse(HybridTime.ZERO));
        Optional<Refusal> refusal =
                copyRefusal(catalog, table)
                        .or(() -> tableRefusal(table, last, alter, check))
                        .or(() -> nodeRefusal(catalog, change, nodes, alive))
                        .or(() -> new Placements(catalog).localQuorumRefusal(alter.to()))
                        .or(() -> new Placements(catalog).refusalToAlter(table.id(), alter.to()));
        if (catalog.copies().runningFrom(table.id()).isPresent())
            return refusing(
                    List.of(SystemTableRequests.unchanged(catalog, TableCopy.key(table.id()))),
                    refusal);
        if (refusal.isPresent()) return refusing(conditions, refusal);
        Bytes value = PolicyChangeCodec.INSTANCE.encode(change);
        return new TableAlteration(
                key, value, conditions, List.of(new Mutation.Put(key, value)), Optional.empty());
    }

    /// If this node has not seen a copy yet, the copy fails instead.
    private static Optional<Refusal> copyRefusal(Catalog catalog, TableEntry table) {
        return catalog.copies()
                .runningFrom(table.id())
                .flatMap(copy -> refused(ErrorCode.ALTER_REFUSED, copy.busyReason()));
    }

    private static Optional<Refusal> tableRefusal(
            TableEntry table,
            Optional<PolicyChange> last,
            AdminOperation.AlterTable alter,
            PolicyCheck check) {
        if (table.id().equals(TableId.SYSTEM))
            return refused(ErrorCode.SYSTEM_TABLE, "the system table cannot be altered");
        if (last.filter(PolicyChange::isRunning).isPresent())
            return refused(
                    ErrorCode.ALTER_REFUSED,
                    "table '"
                            + table.name()
                            + "' is being altered already; wait until that is done (see capstan"
                            + " table show)");
        if (!table.policy().equals(alter.from()))
            return refused(
                    ErrorCode.ALTER_REFUSED,
                    "table '"
                            + table.name()
                            + "' was altered meanwhile; check its policy, then try again");
        return check instanceof PolicyCheck.Refused why
                ? refused(ErrorCode.IMPOSSIBLE_POLICY, why.toString())
                : Optional.empty();
    }

    private static Optional<Refusal> nodeRefusal(
            Catalog catalog, PolicyChange change, int nodes, Predicate<NodeId> alive) {
        for (NodeEntry node : catalog.nodes())
            if (!alive.test(node.id()) && PolicyChangeStep.needs(catalog, change, node.id()))
                return refused(
                        ErrorCode.ALTER_REFUSED,
                        "node "
                                + node.name()
                                + " is not alive, and would keep the old policy; start, replace or"
                                + " remove it, then try again");
        return TableCreation.nodeCountRefusal(change.to(), nodes);
    }

    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        return Optional.empty();
    }

    private static TableAlteration refusing(List<Condition> conditions, Optional<Refusal> refusal) {
        return new TableAlteration(Bytes.EMPTY, Bytes.EMPTY, conditions, List.of(), refusal);
    }
}
