package io.capstan.node.control;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.directory.Directory;
import io.capstan.core.format.Feature;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.PartitionLayoutCodec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.catalog.TableRows;
import io.capstan.placement.PlacementRule;
import io.capstan.placement.TableLayout;
import io.capstan.placement.ring.HashRing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// A new table as one conditional change of the system table: the table's row, the rows of all its
/// shards, and the counters of free ids, provided that none of them has changed since the catalog
/// was read.
///
/// A pure function of the catalog, the name, the policy and the nodes that may hold shards.
public record TableCreation(TableEntry table, List<Condition> conditions, List<Mutation> mutations)
        implements ClusterOperation {
    public TableCreation {
        conditions = List.copyOf(conditions);
        mutations = List.copyOf(mutations);
    }

    /// The requested policy as the catalog stores it. A client that does not know the protocol has
    /// left out its defaults and traits.
    static PolicyCheck policyOf(AdminOperation.CreateTable create) {
        return Protocols.REGISTRY.parse(
                PolicyOptions.ofRequest(create.policy(), create.levelExplicit()));
    }

    /// Why the table cannot be created on so many nodes; empty if it can.
    static Optional<Refusal> refusal(
            Catalog catalog, AdminOperation.CreateTable create, int nodes) {
        Optional<Refusal> misnamed = RequestLimits.nameRefusal(create.name());
        if (misnamed.isPresent()) return misnamed;
        return switch (policyOf(create)) {
            case PolicyCheck.Refused(String reason, String nearest) ->
                    refused(
                            ErrorCode.IMPOSSIBLE_POLICY,
                            reason + "; the nearest possible is " + nearest);
            case PolicyCheck.Accepted(TablePolicy policy, List<String> _) ->
                    gatewayRefusal(create.name(), policy)
                            .or(() -> reservedNameRefusal(catalog, create.name()))
                            .or(() -> nodeCountRefusal(policy, nodes))
                            .or(() -> prefixRefusal(catalog, policy))
                            .or(() -> versionRefusal(catalog, policy));
        };
    }

    private static Optional<Refusal> gatewayRefusal(String name, TablePolicy policy) {
        return GatewayTables.whyUnusable(name, policy)
                .flatMap(why -> refused(ErrorCode.IMPOSSIBLE_POLICY, why));
    }

    /// A node without the gateway would take its table for an ordinary one.
    private static Optional<Refusal> reservedNameRefusal(Catalog catalog, String name) {
        return Gateways.reserving(name)
                .flatMap(its ->
                        catalog.versionRefusal(its.feature(), "a table of " + its.displayName()));
    }

    static Optional<Refusal> prefixRefusal(Catalog catalog, TablePolicy policy) {
        return TableProtocol.of(policy).keepsPrefixes()
                ? catalog.versionRefusal(Feature.PREFIX_PARTITIONS, "partitioning=prefix")
                : Optional.empty();
    }

    private static Optional<Refusal> versionRefusal(Catalog catalog, TablePolicy policy) {
        if (policy.quorum().filter(quorum -> quorum.conflict() == ConflictRule.CRDT).isPresent())
            return catalog.versionRefusal(Feature.CRDTS, "conflict=crdt");
        if (policy.quorum().filter(quorum -> quorum.conflict() == ConflictRule.CELLS).isPresent())
            return catalog.versionRefusal(
                    policy.describesProtocol() ? Feature.SQL_CELLS : Feature.CELLS,
                    "conflict=cells");
        if (TableProtocol.of(policy).has(Trait.IN_MEMORY))
            return catalog.versionRefusal(Feature.MEMORY_TABLES, "durability=memory");
        if (policy.describesProtocol())
            return catalog.versionRefusal(
                    Feature.MORE_PROTOCOLS, "replication=" + policy.replication());
        return policy.commitWait()
                ? catalog.versionRefusal(Feature.COMMIT_WAIT, "commit_wait=on")
                : Optional.empty();
    }

    public static Optional<Refusal> nodeCountRefusal(TablePolicy policy, int nodes) {
        if (policy.replicas() > nodes)
            return refused(
                    ErrorCode.NOT_ENOUGH_NODES,
                    policy.replicas()
                            + " replicas need as many nodes, "
                            + (policy.replicas() - nodes)
                            + " more than there are; add nodes"
                            + fewerReplicas(policy, nodes));
        return Optional.empty();
    }

    private static String fewerReplicas(TablePolicy policy, int nodes) {
        OptionalInt most = Protocols.REGISTRY.mostReplicas(policy, nodes);
        return most.isEmpty() ? "" : " or use replicas=" + most.getAsInt();
    }

    public static TableCreation of(
            Catalog catalog, String name, TablePolicy policy, Collection<NodeId> nodes) {
        return of(catalog, name, policy, Placement.NONE, nodes);
    }

    /// The placement must allow all `nodes`.
    static TableCreation of(
            Catalog catalog,
            String name,
            TablePolicy policy,
            Placement placement,
            Collection<NodeId> nodes) {
        TableId table = new TableId(next(catalog, CatalogKeys.NEXT_TABLE));
        ShardId first = new ShardId(next(catalog, CatalogKeys.NEXT_SHARD));
        HashRing ring = HashRing.of(nodes);
        TableEntry entry = new TableEntry(table, name, policy);
        List<Mutation> mutations = new ArrayList<>();
        if (policy.commitWait())
            mutations.add(new Mutation.Put(CatalogKeys.commitWait(name), Bytes.EMPTY));
        mutations.add(TableRows.put(catalog, entry));
        if (!placement.textOfNewTable().isEmpty())
            mutations.add(
                    new Mutation.Put(Placement.key(table), Bytes.utf8(placement.textOfNewTable())));
        var rule = new PlacementRule(Localities.in(catalog.rows()), placement);
        for (ShardDescriptor shard : TableLayout.of(table, policy, first, ring, rule))
            mutations.add(
                    new Mutation.Put(
                            CatalogKeys.shard(shard.shard()),
                            ShardDescriptorCodec.INSTANCE.encode(shard)));
        mutations.add(new Mutation.Put(CatalogKeys.NEXT_TABLE, Bytes.ofLong(table.value() + 1)));
        mutations.add(
                new Mutation.Put(
                        CatalogKeys.NEXT_SHARD, Bytes.ofLong(first.value() + policy.shards())));
        return new TableCreation(
                entry,
                List.of(
                        new Condition.Exists(CatalogKeys.CLUSTER_VERSION),
                        new Condition.Absent(CatalogKeys.table(name)),
                        SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_TABLE),
                        SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_SHARD),
                        // A job that has started in the meantime may be emptying one of these
                        // nodes.
                        SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_JOB)),
                mutations);
    }

    /// The same, with a declaration. The default one is stored only until it is reached.
    TableCreation declaring(DeclaredReplicas declared) {
        if (declared.equals(DeclaredReplicas.DEFAULT)
                && table.policy().replicas() >= declared.total()) return this;
        List<Mutation> more = new ArrayList<>(mutations);
        more.addFirst(new Mutation.Put(declared.key(table.id()), declared.rowValue()));
        return new TableCreation(table, conditions, more);
    }

    /// The same, for a directory table. Its layout is written first, so that no node finds the
    /// table without it.
    TableCreation withDirectory(PartitionLayout layout) {
        List<Mutation> more = new ArrayList<>(mutations);
        more.addFirst(
                new Mutation.Put(
                        Directory.key(table.id()), PartitionLayoutCodec.INSTANCE.encode(layout)));
        return new TableCreation(table, conditions, more);
    }

    @Override
    public Bytes key() {
        return CatalogKeys.table(table.name());
    }

    @Override
    public Bytes value() {
        return TableEntryCodec.INSTANCE.encode(table);
    }

    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        if (!changed.equals(key())) return Optional.empty();
        return refused(
                ErrorCode.TABLE_EXISTS,
                "table '" + table.name() + "' already exists; use another name");
    }

    private static long next(Catalog catalog, Bytes key) {
        return catalog.row(key)
                .filter(row -> row.length() == Long.BYTES)
                .map(row -> row.longAt(0))
                .orElse(2L);
    }
}
