package io.capstan.server.local;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.node.host.HostOptions;
import io.capstan.node.host.NodeExcluded;
import io.capstan.node.identity.InitialCluster;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.Addresses;
import io.capstan.server.BootstrapSource;
import io.capstan.server.DataFolder;
import io.capstan.server.NodeRunner;
import io.capstan.server.NodeSettings;
import io.capstan.server.RestartableNode;
import io.capstan.server.config.NodeSettingsFactory;
import io.capstan.server.gateway.GatewaySettings;
import io.capstan.server.job.AllowedDestinations;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.SystemEntropy;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.port.network.Transport;
import io.capstan.server.port.store.RocksStore;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.server.telemetry.LogFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A whole cluster in one process on loopback, with real sockets and files, and one subfolder per
/// node. Restarting on the same folder continues where the last run ended, however it ended.
public final class LocalCluster implements AutoCloseable {
    /// How to start a local cluster.
    ///
    /// - `nodes`: 1 to [#MAX_NODES].
    /// - `basePort`: the first node's native port. 0: free ones chosen by the system. Empty: the
    ///   ports already stored in the folder, or [LocalPorts#NATIVE].
    /// - `heldDisk`: see [io.capstan.server.port.disk.UnsyncedLossDisk].
    /// - `loops`: event loops of each node, 1 to [EventLoops#MAX].
    /// - `sagaHosts`: the hosts that sagas and jobs may call.
    /// - `hasGateways`: whether the nodes serve DynamoDB, CQL, etcd, Redis, ZooKeeper and Kafka.
    public record Plan(
            Path folder,
            int nodes,
            OptionalInt basePort,
            boolean heldDisk,
            int loops,
            AllowedHosts sagaHosts,
            boolean hasGateways) {
        public static final int MAX_NODES = 9;

        public Plan(Path folder, int nodes, OptionalInt basePort, boolean heldDisk) {
            this(folder, nodes, basePort, heldDisk, 1);
        }

        public Plan(Path folder, int nodes, OptionalInt basePort, boolean heldDisk, int loops) {
            this(folder, nodes, basePort, heldDisk, loops, AllowedHosts.NONE, false);
        }

        public Plan withSagaHosts(AllowedHosts hosts) {
            return new Plan(folder, nodes, basePort, heldDisk, loops, hosts, hasGateways);
        }

        /// The nodes divide the machine's cores among them.
        public Plan withLoopsOfMachine() {
            int each = EventLoops.defaultFor(Runtime.getRuntime().availableProcessors() / nodes);
            return new Plan(folder, nodes, basePort, heldDisk, each, sagaHosts, hasGateways);
        }

        public Plan withGateways() {
            return new Plan(folder, nodes, basePort, heldDisk, loops, sagaHosts, true);
        }
    }

    private final Transport transport = new Transport();
    private final Map<NodeId, RestartableNode> nodes = new LinkedHashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicInteger working = new AtomicInteger();
    private final InitialCluster initialCluster;
    private final Optional<Path> certificates;
    private final LocalRegions regions;
    private final boolean isAlone;
    private @Nullable NodeExcluded lastExclusion;

    /// Starts all nodes; they have recovered and listen when this returns. Throws a [PortFailure]
    /// whose message tells people what failed.
    public static LocalCluster start(Plan plan) {
        return start(plan, Optional.empty());
    }

    /// With a folder of `certificates`, which all nodes share, the cluster is secure.
    public static LocalCluster start(Plan plan, Optional<Path> certificates) {
        return start(plan, certificates, LocalRegions.NONE);
    }

    public static LocalCluster start(Plan plan, Optional<Path> certificates, LocalRegions regions) {
        ClusterFile file = clusterFile(plan, regions.count());
        var cluster = new LocalCluster(plan, file.founding(), false, certificates, regions);
        // Only now, since a start on a folder that is in use must change nothing.
        try {
            if (file.regions() != regions.count())
                new ClusterFile(file.cluster(), file.ports(), regions.count()).write(plan.folder());
        } catch (PortFailure failure) {
            cluster.close();
            throw failure;
        }
        return cluster;
    }

    /// Starts one node whose data folder is the plan's folder itself. It has the name that `capstan
    /// start` gives to a node that runs alone, and new ports at each start.
    public static LocalCluster startAlone(Plan plan, LocalRegions regions) {
        var node =
                new NodeEntry(
                        new NodeId(1),
                        NodeSettingsFactory.NAME_WHEN_ALONE,
                        "127.0.0.1:" + nativePorts(plan).getFirst());
        return new LocalCluster(
                plan,
                new InitialCluster(newClusterId(), List.of(node)),
                true,
                Optional.empty(),
                regions);
    }

    /// The number of nodes, if a local cluster has used this folder.
    public static Optional<Integer> nodesIn(Path folder) {
        return ClusterFile.read(folder).map(file -> file.ports().size());
    }

    /// The number of regions with which a local cluster last ran in this folder, or 0.
    public static int regionsIn(Path folder) {
        return ClusterFile.read(folder).map(ClusterFile::regions).orElse(0);
    }

    private LocalCluster(
            Plan plan,
            InitialCluster initialCluster,
            boolean isAlone,
            Optional<Path> certificates,
            LocalRegions regions) {
        this.initialCluster = initialCluster;
        this.isAlone = isAlone;
        this.regions = regions;
        this.certificates = certificates;
        try {

            for (NodeEntry entry : initialCluster.founders())
                unlessRemoved(
                        entry,
                        () ->
                                nodes.put(
                                        entry.id(),
                                        new RestartableNode(() -> launch(plan, entry))));
            awaitReady();
            if (nodes.isEmpty()) throw Objects.requireNonNull(lastExclusion);
            nodes().forEach(this::watch);
        } catch (Throwable failure) {
            close();
            throw failure;
        }
    }

    /// All nodes open their ports while the cluster elects its first leader.
    private void awaitReady() {
        Map<NodeEntry, CompletableFuture<Void>> starts = new LinkedHashMap<>();
        for (NodeEntry entry : entries()) {
            RestartableNode node = nodes.get(entry.id());
            if (node == null) continue;
            node.setLastingLinkRules(regions.delaysFrom(entries().indexOf(entry), entries()));
            starts.put(
                    entry,
                    CompletableFuture.runAsync(
                            node::awaitReady,
                            Thread.ofPlatform().daemon().name("capstan-start")::start));
        }
        starts.forEach((entry, start) -> unlessRemoved(entry, () -> await(start)));
    }

    private static void await(CompletableFuture<Void> start) {
        try {
            start.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    /// A node that was removed, or whose disk has failed, closes its ports as if its process had
    /// ended. Any other failure, such as a full heap, may concern all nodes.
    private void watch(RestartableNode node) {
        working.incrementAndGet();
        Executor soon =
                CompletableFuture.delayedExecutor(
                        RestartableNode.EXCLUDED_LINGER.toMillis(), TimeUnit.MILLISECONDS);
        var _ =
                node.excluded()
                        .thenRunAsync(
                                () -> {
                                    if (working.decrementAndGet() == 0)
                                        ended.completeExceptionally(node.excluded().join());
                                    node.retire();
                                },
                                soon);
        var _ =
                node.ended()
                        .whenCompleteAsync((_, failure) -> {
                            if (failure == null) ended.complete(null);
                            else if (failure.getCause() instanceof PortFailure cause
                                    && working.decrementAndGet() > 0) {
                                System.getLogger("capstan.node")
                                        .log(
                                                System.Logger.Level.ERROR,
                                                "{0} has failed, and the other nodes go on: {1}",
                                                node.runner().settings().host().name(),
                                                cause.getMessage());
                                node.retire();
                            } else if (!node.excluded().isDone())
                                ended.completeExceptionally(failure);
                        });
    }

    /// The cluster starts without the nodes that were removed from it.
    private void unlessRemoved(NodeEntry node, Runnable step) {
        try {
            step.run();
        } catch (NodeExcluded why) {
            System.getLogger("capstan.node").log(System.Logger.Level.WARNING, why.getMessage());
            lastExclusion = why;
            stop(node);
        }
    }

    private static ClusterFile clusterFile(Plan plan, int regions) {
        Optional<ClusterFile> known = ClusterFile.read(plan.folder());
        if (known.isPresent()) {
            checkSame(plan, known.get());
            return known.get();
        }
        if (DataFolder.isOfOneNode(plan.folder()))
            throw new PortFailure(
                    plan.folder()
                            + " is the data folder of a single node; run that with capstan start --data "
                            + plan.folder()
                            + ", or choose another folder");
        var fresh =
                new ClusterFile(
                        newClusterId(),
                        plan.basePort().orElse(-1) == 0
                                ? LocalPorts.lasting(plan.nodes())
                                : nativePorts(plan),
                        regions);
        try {
            Files.createDirectories(plan.folder());
        } catch (IOException e) {
            throw new PortFailure(
                    "the folder " + plan.folder() + " cannot be created: " + IoErrorText.of(e), e);
        }
        fresh.write(plan.folder());
        return fresh;
    }

    private static List<Integer> nativePorts(Plan plan) {
        int base = plan.basePort().orElse(LocalPorts.NATIVE);
        return base == 0 ? LocalPorts.free(plan.nodes()) : LocalPorts.from(base, plan.nodes());
    }

    /// Zero is reserved: it means no cluster.
    private static ClusterId newClusterId() {
        return new ClusterId(new SystemEntropy().nextLong() | 1);
    }

    private static void checkSame(Plan plan, ClusterFile known) {
        if (known.ports().size() != plan.nodes())
            throw new PortFailure(
                    plan.folder()
                            + " holds a cluster of "
                            + known.ports().size()
                            + " nodes; start it with --nodes "
                            + known.ports().size());
        int base = plan.basePort().orElse(0);
        if (base != 0 && known.ports().getFirst() != base)
            throw new PortFailure(
                    plan.folder()
                            + " holds a cluster on port "
                            + known.ports().getFirst()
                            + "; leave the port out, or give that one, as in --port "
                            + known.ports().getFirst());
    }

    private NodeRunner launch(Plan plan, NodeEntry entry) {
        InetSocketAddress listen = Addresses.parse(entry.address());
        InetSocketAddress admin = Addresses.loopback(LocalPorts.adminOf(listen.getPort()));
        return NodeRunner.launch(
                new NodeSettings(
                        HostOptions.named(entry.name(), entry.address())
                                .with(regions.localityOf(entries().indexOf(entry)))
                                .withRowCacheUpTo(
                                        Runtime.getRuntime().maxMemory() / 8 / plan.nodes())
                                .withAdminAddress("127.0.0.1:" + admin.getPort()),
                        new BootstrapSource.KnownCluster(initialCluster),
                        listen,
                        admin,
                        PostgresSettings.onLoopback(LocalPorts.sqlOf(listen.getPort())),
                        plan.hasGateways()
                                ? gateways(entry, listen.getPort())
                                : GatewaySettings.NONE,
                        isAlone ? plan.folder() : plan.folder().resolve(entry.name()),
                        plan.heldDisk(),
                        plan.loops(),
                        LogFormat.AUTO,
                        Optional.empty(),
                        Map.of(),
                        plan.sagaHosts(),
                        AllowedHosts.NONE,
                        new AllowedDestinations(
                                plan.sagaHosts(), List.of(plan.folder().resolve("backups"))),
                        RocksStore.SMALL_CACHE_BYTES,
                        NodeSettings.defaultMemoryBytes()),
                transport,
                false,
                certificates);
    }

    /// A restarted node takes the ports that it had, so that its clients find it again.
    private GatewaySettings gateways(NodeEntry entry, int nativePort) {
        SortedMap<GatewayKind, InetSocketAddress> ports = new TreeMap<>();
        for (GatewayKind kind : GatewayKind.values())
            ports.put(kind, Addresses.loopback(LocalPorts.gatewayOf(kind, nativePort)));
        Optional.ofNullable(nodes.get(entry.id()))
                .flatMap(RestartableNode::ports)
                .ifPresent(earlier -> ports.putAll(earlier.gateways()));
        return GatewaySettings.onLoopback(ports);
    }

    /// The nodes, ordered by name.
    public List<NodeEntry> entries() {
        return initialCluster.founders();
    }

    /// The nodes that were not removed or given to [#stop], ordered by name.
    public List<RestartableNode> nodes() {
        return List.copyOf(nodes.values());
    }

    /// The SQL addresses of the running nodes, as `HOST:PORT`, ordered by name.
    public List<String> sqlAddresses() {
        return nodes.values().stream()
                .map(node -> Addresses.print(node.runner().sqlAddress()))
                .toList();
    }

    /// The addresses of this gateway on the running nodes, as `HOST:PORT`, ordered by name.
    public List<String> gatewayAddresses(GatewayKind kind) {
        return nodes.values().stream()
                .flatMap(node -> Stream.ofNullable(node.runner().gatewayAddresses().get(kind)))
                .map(Addresses::print)
                .toList();
    }

    /// Stops this node cleanly while the others keep running. Does nothing if it is already
    /// stopped.
    public void stop(NodeEntry node) {
        RestartableNode running = nodes.remove(node.id());
        if (running != null) running.close();
    }

    /// Completes when a node is closed, and exceptionally when the cluster cannot go on.
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        nodes.values().forEach(RestartableNode::close);
        transport.close();
    }
}
