package io.capstan.server;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.Address;
import io.capstan.client.net.LocalNode;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Result;
import io.capstan.core.wire.NodeIdentity;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.Readers;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.host.Host;
import io.capstan.node.host.NodeExcluded;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.Ports;
import io.capstan.node.identity.InitialCluster;
import io.capstan.node.version.ProgramVersions;
import io.capstan.server.admin.AdminHttp;
import io.capstan.server.bootstrap.BootstrapRunner;
import io.capstan.server.bootstrap.JoinVerifier;
import io.capstan.server.diagnostics.DiagnosticPages;
import io.capstan.server.diagnostics.HistoryRecorder;
import io.capstan.server.gateway.GatewayCode;
import io.capstan.server.job.NodeJobs;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.ReaderThreads;
import io.capstan.server.port.SystemClock;
import io.capstan.server.port.SystemEntropy;
import io.capstan.server.port.disk.FileDisk;
import io.capstan.server.port.disk.UnsyncedLossDisk;
import io.capstan.server.port.network.ConnectionLimits;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.port.network.FaultyNetwork;
import io.capstan.server.port.network.NettyNetwork;
import io.capstan.server.port.network.PortSecurity;
import io.capstan.server.port.network.Transport;
import io.capstan.server.port.store.BackgroundPriorities;
import io.capstan.server.port.store.BufferedStore;
import io.capstan.server.port.store.RocksStore;
import io.capstan.server.port.store.StoreRepair;
import io.capstan.server.port.store.StoreScrub;
import io.capstan.server.postgres.ClusterSessions;
import io.capstan.server.postgres.NodeSessions;
import io.capstan.server.secret.NodeSecrets;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.telemetry.NodeMetrics;
import io.capstan.server.telemetry.Telemetry;
import io.capstan.sql.execution.ScanProgramRunner;
import io.capstan.storage.log.NodeLog;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// One running node: a host with its six ports, its thread, its admin port and its SQL port.
///
/// Starting first takes what can be refused (folder, addresses), then bootstraps or joins a cluster
/// if the folder has none, then recovers. A start that fails releases everything it took. The owner
/// watches [#ended].
public final class NodeRunner implements AutoCloseable {
    /// The longest time that leaders may take to hand over.
    static final Duration MAX_DRAIN = Duration.ofSeconds(5);

    private static final long POLL_NANOS = 20_000_000;

    /// How often the log repeats what a starting node waits for.
    private static final long LOG_INTERVAL_NANOS = 5_000_000_000L;

    private final NodeSettings settings;
    private final NodeResources resources = new NodeResources();
    private final EventLoops loops;
    private final HostLoop loop;
    private final NettyNetwork sockets;
    private final PeerNetwork network;
    private final DataFolder folder;
    private final FaultyNetwork links;
    private final Host host;
    private final AdminHttp admin;
    private final Telemetry telemetry;
    private final DiagnosticPages diagnostics;
    private final Optional<NodeSecurity> security;
    private final NodeSecrets secrets;
    private final NodeSessions openSessions;
    private final NodeServices services;
    private final StoreScrub scrub;
    private boolean isServing;

    /// Starts the node. When this returns, the node belongs to a cluster, has recovered and
    /// listens. It may wait for other founding nodes. Throws a [io.capstan.server.port.PortFailure]
    /// whose message tells people what failed.
    public static NodeRunner start(NodeSettings settings, Transport transport) {
        NodeRunner node = launch(settings, transport, false);
        try {
            node.awaitReady();
            return node;
        } catch (RuntimeException failure) {
            node.close();
            throw failure;
        }
    }

    /// Like [#start], but returns before the other nodes have accepted this one: call [#awaitReady]
    /// next. `trustData`: see [StartOptions].
    public static NodeRunner launch(NodeSettings settings, Transport transport, boolean trustData) {
        return launch(settings, transport, trustData, Optional.empty());
    }

    /// With a folder of `certificates` the node is secure: all its ports require TLS and a login.
    public static NodeRunner launch(
            NodeSettings settings,
            Transport transport,
            boolean trustData,
            Optional<Path> certificates) {
        return launch(settings, transport, trustData, certificates, Optional.empty(), _ -> {});
    }

    /// With a `keyFile` the node encrypts the secrets that it stores. `clusterWaitListener` hears
    /// from time to time what a new node waits for, while it can neither found nor join a cluster.
    public static NodeRunner launch(
            NodeSettings settings,
            Transport transport,
            boolean trustData,
            Optional<Path> certificates,
            Optional<Path> keyFile,
            Consumer<String> clusterWaitListener) {
        return new NodeRunner(
                settings, transport, trustData, certificates, keyFile, clusterWaitListener);
    }

    private NodeRunner(
            NodeSettings settings,
            Transport transport,
            boolean trustData,
            Optional<Path> certificates,
            Optional<Path> keyFile,
            Consumer<String> clusterWaitListener) {
        this.settings = settings;
        secrets = new NodeSecrets(settings.data(), () -> clusterVersion().active());
        keyFile.ifPresent(secrets::useKeyFile);
        try {
            SystemClock clock = new SystemClock(clockError());
            telemetry = resources.add(new Telemetry(name(), settings.otlpEndpoint()));
            security =
                    certificates.map(files ->
                            resources.add(
                                    new NodeSecurity(
                                            files, settings.data(), telemetry, secrets::sealing)));
            openSessions = new NodeSessions(name(), this::id, security.map(NodeSecurity::audit));
            loops = resources.add(transport.loops(name(), settings.loops()));
            sockets =
                    resources.add(
                            new NettyNetwork(
                                    loops, ConnectionLimits.DEFAULT, telemetry, portSecurity()));
            network = new PeerNetwork(sockets, settings);
            loop = new HostLoop(loops.hostLoop(), clock, sockets, telemetry.latestStatus());
            BootstrapRunner bootstrapRunner = new BootstrapRunner(clusterWaitListener);
            FrameInboxSwitch inbox = new FrameInboxSwitch(bootstrapRunner);
            folder = resources.add(new DataFolder(settings.data()));
            FileDisk files = resources.add(new FileDisk(folder.log(), inbox, telemetry::synced));
            if (StoreRepair.isDue(folder.store())) repairStore(files, transport);
            sockets.listen(settings.listen(), inbox);
            Disk disk = settings.loseUnsyncedWrites() ? new UnsyncedLossDisk(files) : files;
            var bootstrap = new NodeBootstrap(settings, disk, portSecurity());
            Optional<InitialCluster> initialCluster =
                    bootstrap.foundOrJoin(bootstrapRunner, network);
            Optional<JoinVerifier> joinVerifier = bootstrap.joinVerifier(telemetry);
            inbox.switchTo(loop);
            // RocksDB and the node's identity need some space to start, even on a full disk.
            NodeLog.releaseReserve(disk);
            RocksStore rocks =
                    resources.add(
                            new RocksStore(folder.store(), settings.blockCacheBytes(), inbox));
            var _ = rocks.failure().thenAccept(loop::fail);
            scrub = resources.add(new StoreScrub(rocks, this::isRefilled, this::missesAnotherNode));
            BufferedStore store = buffered(rocks);
            links = new FaultyNetwork(network, loops, settings.host().address());
            Readers readers =
                    resources.add(
                            new ReaderThreads(
                                    ScanProgramRunner.INSTANCE,
                                    BackgroundPriorities::lowerThisThread,
                                    this::readFinished));
            var memory = new NodeMemory(settings.memoryBytes(), new AtomicLong()::addAndGet);
            Ports ports =
                    new Ports(
                            links,
                            disk,
                            store,
                            readers,
                            clock,
                            new SystemEntropy(),
                            GatewayCode.allPrograms(),
                            memory,
                            loops.forTurns());
            NodeMetrics metrics = telemetry.metrics();
            metrics.registerCounter(
                    NodeMetrics.ExternalCounter.FRAMES_DROPPED, sockets, NettyNetwork::dropped);
            metrics.registerScrub(scrub);
            metrics.registerInboxBytes(loop, HostLoop::waitingBytes);
            metrics.registerConnections("native", sockets, NettyNetwork::connections);
            HostObserver observer =
                    telemetry.observer(
                            clock,
                            this::updatePeer,
                            this::tablesChanged,
                            sockets::reportRefusedFrame);
            ProgramVersions program = ProgramVersions.OF_THIS_PROGRAM.withAutomation();
            host =
                    new Host(
                            settings.host(),
                            initialCluster,
                            ports,
                            observer,
                            program,
                            new StartOptions(
                                    bootstrap.joinList(),
                                    folder.isCopy(),
                                    trustData,
                                    trustData
                                            || settings.bootstrapSource()
                                                    instanceof BootstrapSource.KnownCluster));

            sockets.setIdentity(new NodeIdentity(host.cluster(), host.id()));
            resources.add(telemetry.keepLogIn(settings.data()));
            security.ifPresent(secure -> host.restrictClients(secure.access()));
            admin =
                    resources.add(
                            AdminHttp.serve(
                                    settings.admin(),
                                    this::status,
                                    telemetry,
                                    transport,
                                    security));
            metrics.registerConnections("admin", admin, AdminHttp::connections);
            Address advertised = Address.parse(settings.host().address());
            LocalNode local = sockets.listenLocally(advertised, inbox, loop.requestPort(host));
            admin.mountBalance(() -> loop.query(host, Host::balance));
            services =
                    new NodeServices(
                            new NodeServices.Context(
                                    settings, host, loop, local, memory, security, secrets,
                                    telemetry),
                            openSessions,
                            admin,
                            resources);
            var history =
                    resources.add(
                            new HistoryRecorder(
                                    settings.data(),
                                    metrics.newSampler(),
                                    openSessions.statements().slow()));
            diagnostics = new DiagnosticPages(history, openSessions.statements(), security);
            diagnostics.mountOn(admin);
            joinVerifier.ifPresent(JoinVerifier::verify);
            loop.start(
                    host,
                    () -> {
                        store.idle();
                        rocks.releaseIterators();
                    });
        } catch (Throwable failure) {
            resources.closeAll();
            throw failure;
        }
    }

    /// Only the admin port is open meanwhile: clients go to other nodes, and no probe ends the
    /// process.
    private void repairStore(Disk log, Transport transport) {
        NodeLog.releaseReserve(log);
        try (var _ =
                AdminHttp.serve(
                        settings.admin(),
                        () ->
                                CompletableFuture.failedFuture(
                                        new PortFailure("the store is being repaired")),
                        telemetry,
                        transport,
                        security)) {
            StoreRepair.ifSuspect(folder.store());
        }
    }

    private boolean missesAnotherNode() {
        return status().thenApply(now ->
                        now.peers().stream().anyMatch(peer -> peer.liveness() != Liveness.ALIVE))
                .exceptionally(_ -> false)
                .join();
    }

    private BufferedStore buffered(RocksStore rocks) {
        ExecutorService storeWriter =
                resources.add(
                        Executors.newSingleThreadExecutor(
                                Thread.ofPlatform()
                                        .name(BackgroundPriorities.BUFFER_THREAD)
                                        .daemon()
                                        .factory()));
        BufferedStore store = new BufferedStore(rocks, storeWriter);
        resources.add(store::writeBuffers);
        storeWriter.execute(BackgroundPriorities::lower);
        return store;
    }

    /// Waits until the node serves and, if it is new, has joined. Throws [NodeExcluded] if it must
    /// not, and a [java.util.concurrent.CompletionException] if its loop has failed.
    public void awaitReady() {
        long logAtNanos = System.nanoTime() + LOG_INTERVAL_NANOS;
        for (Optional<String> what = waitsFor(); what.isPresent(); what = waitsFor()) {
            if (System.nanoTime() >= logAtNanos) {
                telemetry.logWaiting(what.get());
                logAtNanos += LOG_INTERVAL_NANOS;
            }
            LockSupport.parkNanos(this, POLL_NANOS);
        }
        serve();
    }

    private synchronized void serve() {
        if (loop.ended().isDone()) {
            ended().join();
            throw new CancellationException("the node has stopped");
        }
        if (isServing) return;
        isServing = true;
        scrub.start();
        folder.markAsOriginal();
        services.start(loops);
        admin.markStarted();
        telemetry.logReady();
    }

    private boolean isRefilled() {
        return loop.query(host, Host::isRefilled).exceptionally(_ -> false).join();
    }

    public StoreScrub scrub() {
        return scrub;
    }

    private void tablesChanged(Collection<TableEntry> tables) {
        services.sagas.tablesChanged(tables);
    }

    private void readFinished(long ticket, Result result) {
        var _ = loop.run(host, its -> its.readFinished(ticket, result));
    }

    /// Where the node listens for PostgreSQL clients, once it is ready.
    public InetSocketAddress sqlAddress() {
        return services.sql.address();
    }

    /// Where its gateways listen, once it is ready.
    public SortedMap<GatewayKind, InetSocketAddress> gatewayAddresses() {
        return services.gateways.addresses();
    }

    private Optional<String> waitsFor() {
        try {
            Optional<String> what =
                    loop.query(host, its -> its.waitsUntilReadyFor(System.nanoTime())).join();
            String stopped = status().join().stopped();
            if (excluded().isDone()) throw excluded().join();
            if (!stopped.isEmpty()) throw new PortFailure(stopped);
            return what;
        } catch (CancellationException loopHasEnded) {
            ended().join();
            throw loopHasEnded;
        }
    }

    /// Completes when the node was removed, or another process runs as this node. It only refuses
    /// clients then.
    public CompletableFuture<NodeExcluded> excluded() {
        return loop.excluded();
    }

    private PortSecurity portSecurity() {
        return security.isPresent() ? security.get() : PortSecurity.NONE;
    }

    private Duration clockError() {
        return Duration.ofMillis(settings.host().replication().maxClockErrorMillis());
    }

    private String name() {
        return settings.host().name();
    }

    private void updatePeer(NodeEntry node) {
        network.setAddress(node.id(), node.address());
        links.setAddress(node.id(), node.address());
        openSessions.addMember(node.id());
    }

    public NodeSettings settings() {
        return settings;
    }

    public NodeSecrets secrets() {
        return secrets;
    }

    public Telemetry telemetry() {
        return telemetry;
    }

    public NodeJobs jobs() {
        return services.jobs;
    }

    public DiagnosticPages diagnostics() {
        return diagnostics;
    }

    public ClusterSessions sqlSessions() {
        return services.sqlSessions;
    }

    AdminHttp admin() {
        return admin;
    }

    FaultyNetwork links() {
        return links;
    }

    /// Blocks the node's loop between two turns.
    void pauseUntil(CompletableFuture<Void> resumed) {
        var _ = loop.query(host, paused -> resumed.thenApply(_ -> paused).join());
    }

    /// Empty for an insecure node.
    public Optional<NodeSecurity> security() {
        return security;
    }

    public NodeId id() {
        return host.id();
    }

    /// Says which formats may be written; from any thread.
    public ClusterVersion clusterVersion() {
        return host.clusterVersion();
    }

    /// The node's status, taken on the host's thread. Fails if the loop has ended.
    public CompletableFuture<NodeStatus> status() {
        return loop.query(host, Host::status);
    }

    /// See [HostLoop#isLost].
    public boolean hasLostItsLoop() {
        return loop.isLost();
    }

    /// Completes when the node's loop has ended, exceptionally if it failed.
    public CompletableFuture<Void> ended() {
        return loop.ended();
    }

    /// Prepares a shutdown: the node sends clients elsewhere, answers the requests it has accepted,
    /// and hands over its leaderships. Returns when that is done, or after [#MAX_DRAIN]; the other
    /// nodes take over the rest as after a crash.
    public void drain() {
        admin.markStopping();
        telemetry.logStopping();
        services.drain();
        long until = System.nanoTime() + MAX_DRAIN.toNanos();
        try {
            loop.run(host, Host::drain).get(MAX_DRAIN.toMillis(), TimeUnit.MILLISECONDS);
            while (!isDrained(until) && System.nanoTime() < until)
                LockSupport.parkNanos(this, POLL_NANOS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            System.getLogger("capstan." + name())
                    .log(
                            System.Logger.Level.WARNING,
                            "the node stops without handing over its leaderships");
        }
    }

    private boolean isDrained(long until)
            throws InterruptedException, ExecutionException, TimeoutException {
        long left = Math.max(1, until - System.nanoTime());
        return loop.query(host, Host::isDrained).get(left, TimeUnit.NANOSECONDS);
    }

    /// Stops the loop after its current turn, then releases everything in reverse order.
    @Override
    public void close() {
        stopLoop();
        resources.closeAll();
    }

    /// Like [#close], which must still follow.
    void closeExceptAdminPort() {
        stopLoop();
        resources.closeExcept(List.of(admin, telemetry));
    }

    private synchronized void stopLoop() {
        services.drain();
        // Without its loop the node reports no status, and peers judge it by this port.
        sockets.stopListening();
        if (!loop.ended().isDone()) loop.stop();
        loop.ended().exceptionally(_ -> null).join();
    }
}
