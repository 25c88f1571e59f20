package io.capstan.console.cluster;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.console.access.ClusterAccess;
import io.capstan.console.http.Json;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.json.JsonFields;
import io.capstan.json.MalformedJson;
import io.capstan.node.host.NodeStatus;
import io.capstan.server.RestartableNode;
import io.capstan.server.health.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks all nodes for their state. All viewers share the samples, and nothing is asked without one.
/// It needs no majority: a node that does not answer is in the sample without a report.
public final class ClusterSampler {
    /// Large clusters are sampled less often, so that the cost per second stays the same.
    private static final int SHARDS_PER_SECOND = 200;

    private static final Duration CATALOG_DEADLINE = Duration.ofSeconds(1);
    private static final ReadOptions NEWEST_AT_HAND =
            ReadOptions.at(Consistency.LINEARIZABLE).orElse(Consistency.EVENTUAL);
    private static final TableEntry SYSTEM =
            new TableEntry(TableId.SYSTEM, "system", TablePolicy.DEFAULT);

    private final RestartableNode node;
    private final ClusterAccess access;
    private @Nullable ClusterSample latest;
    private long expiresNanos;
    private List<NodeEntry> peers = List.of();
    private long catalogVersion;
    private List<TableEntry> tables = List.of();
    private List<Job> jobs = List.of();
    private SortedMap<Bytes, Bytes> directories = new TreeMap<>();
    private SortedMap<Bytes, Bytes> placements = new TreeMap<>();
    private volatile Localities localities = Localities.NONE;
    private volatile List<ShardDescriptor> shards = List.of();

    public ClusterSampler(RestartableNode node, ClusterAccess access) {
        this.node = node;
        this.access = access;
    }

    /// From the catalog, so also of nodes that are down.
    Localities localities() {
        return localities;
    }

    public Duration interval() {
        return Duration.ofSeconds(Math.max(1, shards.size() / SHARDS_PER_SECOND));
    }

    /// A sample that is not older than the [#interval].
    public synchronized ClusterSample current() {
        return latest != null && System.nanoTime() - expiresNanos < 0 ? latest : refresh();
    }

    /// For a table that may be newer than the node's last status, from which [#refresh] learns of
    /// changes.
    public synchronized ClusterSample refreshWithCatalog() {
        var _ = readCatalog();
        return refresh();
    }

    public synchronized ClusterSample refresh() {
        node.runner()
                .telemetry()
                .latestStatus()
                .latest()
                .ifPresent(own -> followCatalog(own.status()));
        String self = node.runner().settings().host().name();
        List<NodeEntry> entries = new ArrayList<>(peers);
        entries.add(
                new NodeEntry(node.runner().id(), self, access.address(), access.adminAddress()));
        entries.sort(Comparator.comparing(NodeEntry::name));
        latest =
                new ClusterSample(
                        self,
                        System.currentTimeMillis(),
                        ClusterAccess.allAtOnce(entries, this::ask),
                        tables,
                        shards,
                        jobs,
                        directories,
                        placements);
        expiresNanos = System.nanoTime() + interval().toNanos();
        return latest;
    }

    private void followCatalog(NodeStatus own) {
        // A node that has just restarted may know less than before.
        if (own.catalogVersion() < catalogVersion) return;
        peers =
                own.peers().stream()
                        .map(peer ->
                                new NodeEntry(peer.id(), peer.name(), peer.address(), peer.admin()))
                        .toList();
        if (own.catalogVersion() > catalogVersion
                && node.state() == RestartableNode.State.RUNNING
                && readCatalog()) catalogVersion = own.catalogVersion();
    }

    private boolean readCatalog() {
        try (CapstanClient client = access.connectAsNode(access.address(), CATALOG_DEADLINE)) {
            ClusterCatalog catalog = client.catalog(NEWEST_AT_HAND);
            Stream<TableEntry> ofUsers =
                    catalog.tables().stream().filter(table -> !table.id().equals(TableId.SYSTEM));
            tables = Stream.concat(ofUsers, Stream.of(SYSTEM)).toList();
            shards = catalog.shards();
            jobs = ClusterJobs.all(catalog);
            directories = catalog.rows(Directory.PREFIX);
            placements = catalog.rows(Placement.PREFIX);
            localities = Localities.in(catalog.rows(Localities.PREFIX));
            return !catalog.isFallback();
        } catch (CapstanException unavailable) {
            return false;
        }
    }

    private ClusterSample.Node ask(NodeEntry entry) {
        Optional<NodeFigures> figures =
                get(entry, "/console/api/node", json -> Json.parse(json, NodeFigures.class));
        boolean halted =
                figures.flatMap(NodeFigures::faults)
                        .filter(faults -> faults.state() != RestartableNode.State.RUNNING)
                        .isPresent();
        Optional<Map<String, Object>> status =
                halted ? Optional.empty() : get(entry, "/status", JsonFields::fields);
        return new ClusterSample.Node(
                entry,
                status.map(NodeReport::of),
                JsonFields.objects(status.orElse(Map.of()), "replicas"),
                figures);
    }

    private <T> Optional<T> get(NodeEntry entry, String path, Function<String, T> parser) {
        try {
            return access.callAdmin(entry.adminAddress(), path, "").map(parser);
        } catch (MalformedJson | RequestRefusedException unreadable) {
            return Optional.empty();
        }
    }
}
