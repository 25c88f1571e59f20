package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableRow;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.catalog.Catalog;
import io.capstan.sim.swarm.TableSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tables, shards and nodes in the catalog when it was last read.
final class CatalogCopy {
    static final CatalogCopy EMPTY = new CatalogCopy();

    private final Map<ShardId, ShardDescriptor> shards = new TreeMap<>();
    private final Map<String, TableId> tables = new TreeMap<>();
    private final Map<TableId, TablePolicy> policies = new TreeMap<>();
    private final Map<TableId, PolicyChange> policyChanges = new TreeMap<>();
    private final List<NodeId> nodes = new ArrayList<>();
    private final SortedMap<Bytes, Bytes> rows = new TreeMap<>();

    private CatalogCopy() {}

    static CatalogCopy of(List<Row> rows) {
        CatalogCopy catalog = new CatalogCopy();
        rows.forEach(catalog::addRow);
        return catalog;
    }

    private void addRow(Row row) {
        rows.put(row.key(), row.value());
        if (CatalogKeys.isShard(row.key())) {
            ShardDescriptor shard = ShardDescriptorCodec.INSTANCE.decode(row.value());
            shards.put(shard.shard(), shard);
        } else if (CatalogKeys.isTable(row.key())) {
            TableEntry table = TableRow.decode(row.value()).entry();
            tables.put(table.name(), table.id());
            if (!table.id().equals(TableId.SYSTEM)) policies.put(table.id(), table.policy());
        } else if (CatalogKeys.isPolicyChange(row.key())) {
            PolicyChange change = PolicyChangeCodec.INSTANCE.decode(row.value());
            policyChanges.put(change.table(), change);
        } else if (row.key().startsWith(TableCopy.PREFIX)) {
            TableEntry target = TableCopy.decode(row.value()).target();
            policies.putIfAbsent(target.id(), target.policy());
        } else if (CatalogKeys.isNode(row.key())) {
            nodes.add(new NodeId(row.key().longAt(CatalogKeys.NODES.length())));
        }
    }

    List<ShardDescriptor> shards() {
        return List.copyOf(shards.values());
    }

    /// The shards of the tables that can be split, in the order of their keys.
    SortedMap<TableId, List<ShardDescriptor>> shardsByTable() {
        return shards.values().stream()
                .filter(shard ->
                        !shard.table().equals(TableId.SYSTEM) && has(shard.table(), Trait.SPLITS))
                .sorted(Comparator.comparing(shard -> shard.range().from()))
                .collect(
                        Collectors.groupingBy(
                                ShardDescriptor::table, TreeMap::new, Collectors.toList()));
    }

    /// As a node would see it.
    Catalog whole() {
        Catalog whole = new Catalog();
        whole.replaceAll(rows, 1);
        return whole;
    }

    /// Describes the splits, merges and jobs that are under way.
    List<String> unfinishedChanges() {
        Catalog whole = whole();
        Stream<Job> jobs =
                rows.subMap(JobKeys.JOBS, JobKeys.JOBS.prefixEnd()).values().stream()
                        .map(JobCodec.INSTANCE::decode)
                        .filter(job -> !job.hasEnded());
        return Stream.concat(whole.intents().stream(), jobs).map(Object::toString).toList();
    }

    Optional<ShardDescriptor> shard(ShardId id) {
        return Optional.ofNullable(shards.get(id));
    }

    Optional<TableId> table(String name) {
        return Optional.ofNullable(tables.get(name));
    }

    Optional<PolicyChange> policyChange(String table) {
        return table(table).map(policyChanges::get);
    }

    /// Whether the table's replicas work without a leader.
    boolean isLeaderless(TableId table) {
        return !has(table, Trait.LEADER);
    }

    /// A table that this copy does not know counts as one of the default protocol.
    boolean has(TableId table, Trait trait) {
        return policies.getOrDefault(table, TablePolicy.DEFAULT).has(trait);
    }

    /// The shards of tables without a leader.
    List<ShardDescriptor> leaderlessShards() {
        return shards.values().stream().filter(shard -> isLeaderless(shard.table())).toList();
    }

    /// Whether every acknowledged write survives if this node loses its data. With `mayLoseWrites`,
    /// those of leaderless tables need not.
    boolean toleratesLossOf(NodeId node, boolean mayLoseWrites) {
        return shardsOn(node).stream()
                .allMatch(
                        shard -> !shard.holdsRowsOn(node) || toleratesLossOf(shard, mayLoseWrites));
    }

    /// Whether every acknowledged write survives if one replica of the shard loses its data. That
    /// is not certain while its members change, nor if one replica is enough for a write, possibly
    /// with spares.
    private boolean toleratesLossOf(ShardDescriptor shard, boolean mayLoseWrites) {
        int voters = shard.configuration().voters().size();
        if (voters < 3 || shard.configuration().isJoint()) return false;
        TablePolicy policy = policies.get(shard.table());
        if (policy == null) return true;
        if (!policy.has(Trait.ONE_ORDER))
            return mayLoseWrites || new QuorumSizes(policy).guaranteedHolders() > 1;
        Guarantees promised = new TableSpec("", policy).guarantees();
        return promised.writeQuorum() > 1 && promised.writeFaultTolerance() > 0;
    }

    /// The shards with a replica on this node.
    List<ShardDescriptor> shardsOn(NodeId node) {
        return shards.values().stream().filter(s -> s.replicaOn(node).isPresent()).toList();
    }

    List<NodeId> nodes() {
        return List.copyOf(nodes);
    }

    boolean containsNode(NodeId node) {
        return nodes.contains(node);
    }
}
