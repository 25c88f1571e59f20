package io.capstan.serving.node;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.DeletionGrace;
import io.capstan.core.catalog.GatewayAddresses;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.host.ClusterKnowledge;
import io.capstan.node.host.Host;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The cluster as a host knows it. It looks for changes only while somebody listens.
final class HostView implements ClusterView {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Host host;
    private final GatewayLoop loop;
    private final ClusterKnowledge known;
    private final Catalog catalog;
    private List<RateLimit> limits = List.of();
    private long limitsAtChanges = -1;
    private final SortedMap<GatewayKind, String> ownAddresses;
    private final List<Runnable> listeners = new ArrayList<>();
    private List<ClusterNode> nodes = List.of();
    private long nodesAsOf = -1;
    private List<ClusterNode> reportedNodes = List.of();

    HostView(Host host, GatewayLoop loop, SortedMap<GatewayKind, String> ownAddresses) {
        this.host = host;
        this.loop = loop;
        this.ownAddresses = ownAddresses;
        known = host.knowledge();
        catalog = known.catalog();
    }

    @Override
    public ClusterId clusterId() {
        return host.cluster();
    }

    @Override
    public long rateLimit(String table, String user) {
        if (limitsAtChanges != catalog.changes()) limits = RateLimit.in(catalog.rows());
        limitsAtChanges = catalog.changes();
        long lowest = Long.MAX_VALUE;
        for (RateLimit limit : limits)
            if ((limit.user().isEmpty() || limit.user().equals(user))
                    && (limit.table().isEmpty() || limit.covers(table)))
                lowest = Math.min(lowest, limit.perSecond());
        return lowest;
    }

    @Override
    public SortedMap<String, Long> deletionGraces() {
        return DeletionGrace.all(catalog.rows());
    }

    @Override
    public ClusterSettings settings() {
        return ClusterSettings.of(catalog.rows());
    }

    @Override
    public List<StandingJob> standingJobs() {
        return List.copyOf(catalog.jobRows().standing());
    }

    @Override
    public NodeId self() {
        return host.id();
    }

    @Override
    public boolean isCopyOf(TableId table, TableId earlier) {
        return catalog.copies().leadingTo(table).stream()
                .anyMatch(copy -> copy.source().id().equals(earlier));
    }

    @Override
    public HybridTime time() {
        return host.requestPort().time();
    }

    @Override
    public List<ClusterNode> nodes() {
        if (nodesAsOf == catalog.changes()
                && nodes.stream().allMatch(node -> node.isAlive() == isAlive(node.id())))
            return nodes;
        nodesAsOf = catalog.changes();
        Localities localities = Localities.in(catalog.rows());
        nodes =
                catalog.nodes().stream()
                        .sorted(Comparator.comparing(NodeEntry::id))
                        .map(node ->
                                new ClusterNode(
                                        node.id(),
                                        node.name(),
                                        node.address(),
                                        localities.of(node.id()),
                                        isAlive(node.id()),
                                        addresses(node.id())))
                        .toList();
        return nodes;
    }

    private boolean isAlive(NodeId node) {
        return node.equals(self()) || known.liveness().apply(node) != Liveness.DEAD;
    }

    private SortedMap<GatewayKind, String> addresses(NodeId node) {
        if (node.equals(self())) return ownAddresses;
        SortedMap<String, String> stored =
                GatewayAddresses.decode(
                        catalog.row(GatewayAddresses.key(node)).orElse(Bytes.EMPTY));
        SortedMap<GatewayKind, String> addresses = new TreeMap<>();
        for (GatewayKind kind : GatewayKind.values())
            if (stored.containsKey(kind.word())) addresses.put(kind, stored.get(kind.word()));
        return Collections.unmodifiableSortedMap(addresses);
    }

    @Override
    public Optional<TableEntry> table(String name) {
        return catalog.table(name).filter(table -> !TableCreation.isForeign(table));
    }

    @Override
    public List<TableEntry> tables(String prefix) {
        return catalog.tables().stream()
                .filter(table -> table.name().startsWith(prefix) && !TableCreation.isForeign(table))
                .toList();
    }

    @Override
    public boolean allows(Feature feature) {
        return catalog.clusterVersion() >= feature.since();
    }

    @Override
    public Optional<DeclaredReplicas> declaredReplicas(TableId table) {
        return DeclaredReplicas.in(catalog.rows(), table);
    }

    @Override
    public Bytes lastRecovery() {
        return catalog.row(CatalogKeys.RECOVERED).orElse(Bytes.EMPTY);
    }

    @Override
    public List<ShardDescriptor> shards(TableId table) {
        return List.copyOf(catalog.shardsOf(table).values());
    }

    @Override
    public Optional<ShardDescriptor> shardOf(TableId table, Bytes key) {
        SortedMap<Bytes, ShardDescriptor> upToKey =
                catalog.shardsOf(table).headMap(key.concat(Bytes.wrap(new byte[1])));
        return upToKey.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(upToKey.get(upToKey.lastKey()));
    }

    @Override
    public Optional<NodeId> leader(ShardId shard) {
        return Optional.of(known.leaders().apply(shard)).filter(node -> !node.isNone());
    }

    @Override
    public long term(ShardId shard) {
        return known.terms().applyAsLong(shard);
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
        if (listeners.size() > 1) return;
        reportedNodes = nodes();
        checkLater(catalog.changes());
    }

    private void checkLater(long reportedChanges) {
        var _ =
                loop.schedule(
                        CHECK_INTERVAL,
                        () -> {
                            boolean hasChanged =
                                    reportedChanges != catalog.changes()
                                            || !reportedNodes.equals(nodes());
                            reportedNodes = nodes();
                            checkLater(catalog.changes());
                            if (hasChanged) listeners.forEach(loop::execute);
                        });
    }

    @Override
    public int nodesTakingReplicas() {
        return NodeStates.takers(catalog).size();
    }
}
