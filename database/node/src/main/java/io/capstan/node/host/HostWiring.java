package io.capstan.node.host;

import io.capstan.core.Invariant;
import io.capstan.core.actor.Liveness;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.keys.PublicKeys;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.RequestPort;
import io.capstan.membership.liveness.LivenessActor;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.HostPart;
import io.capstan.node.actor.RunQueue;
import io.capstan.node.actor.TicketSequence;
import io.capstan.node.actor.Timers;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFetcher;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.catalog.CatalogPublisher;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.catalog.RequiredVersion;
import io.capstan.node.catalog.SystemGroupLookup;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.ClusterOperations;
import io.capstan.node.control.JobRunner;
import io.capstan.node.control.ReplicaReplacer;
import io.capstan.node.control.balance.BalanceReport;
import io.capstan.node.control.balance.Balancer;
import io.capstan.node.control.copy.CopyJob;
import io.capstan.node.control.epoch.EpochKeeper;
import io.capstan.node.control.job.NodeWatch;
import io.capstan.node.dispatch.CatalogShardDirectory;
import io.capstan.node.dispatch.LocalRequests;
import io.capstan.node.dispatch.MessageDispatcher;
import io.capstan.node.dispatch.NodeActors;
import io.capstan.node.dispatch.ReplicaEvents;
import io.capstan.node.dispatch.RequestDispatcher;
import io.capstan.node.handshake.FolderHistory;
import io.capstan.node.handshake.Handshakes;
import io.capstan.node.handshake.PeerProcesses;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.identity.Identity;
import io.capstan.node.identity.InitialCluster;
import io.capstan.node.keys.NodeKeys;
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.message.MessageSender;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.overload.LoadSigns;
import io.capstan.node.overload.OverloadProtection;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.MemoryTables;
import io.capstan.node.replica.OutdatedReplicas;
import io.capstan.node.replica.ReplicaFactory;
import io.capstan.node.replica.ReplicaPolicies;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.RequestTracer;
import io.capstan.node.replica.SnapshotTransfers;
import io.capstan.node.replica.StoreWriter;
import io.capstan.node.replica.VersionGc;
import io.capstan.node.router.CachedLocalities;
import io.capstan.node.statistics.LocalStatistics;
import io.capstan.node.statistics.StatisticsCollector;
import io.capstan.node.version.ClusterVersionTracker;
import io.capstan.node.version.ProgramVersions;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.shard.RowCache;
import io.capstan.transaction.coordinator.TransactionCoordinator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Creates and connects the objects of a node, and gives the [Host] those that it drives. The host
/// does not keep it: each object gets what it needs in its constructor.
///
/// A new [HostPart] goes into [#servingParts], and a new file into [#fileSyncs].
final class HostWiring {
    /// The ticket of the identity's sync.
    private static final long IDENTITY_TICKET = -1;

    private final HostOptions options;
    private final Ports ports;
    private final HostObserver observer;
    private final Identity identity;
    private final String identityFile;
    private final Catalog catalog = new Catalog();
    private final HostClock clock;
    private final Timers timers;
    private final TicketSequence tickets = new TicketSequence();
    private final RunQueue runQueue = new RunQueue();
    private final IncomingFrames incoming;
    private final OutgoingFrames outgoing;
    private final LocalRequests local;
    private final RequestTracer tracer;
    private final LogWriter log;
    private final StoreWriter store;
    private final RowCache rows;
    private final SnapshotTransfers snapshots;
    private final VersionGc versionGc;
    private final NodeKeys keys;
    private final Replicas replicas;
    private final StatisticsCollector statistics;
    private final IncomingMoves incomingMoves;
    private final Balancer balancer;
    private final NodeActors actors;
    private final RequestDispatcher requests;
    private final OverloadProtection overload;
    private final ReplicaEvents events;
    private final MessageDispatcher messages;
    private final ResourceMonitor resources;
    private final CatalogSync catalogSync;
    private final ClusterVersionTracker versions;
    private final VersionSync versionSync;
    private final PeerProcesses peers;
    private final Handshakes handshakes;
    private final HandshakeEffects handshakeEffects;
    private final Lifecycle lifecycle;
    private final SnapshotInstalls snapshotInstalls;
    private final HostInputs inputs;
    private final FrameSender frameSender;

    /// The order in which random numbers are drawn here is part of every simulated run.
    HostWiring(
            HostOptions options,
            Optional<InitialCluster> initialCluster,
            Ports ports,
            HostObserver observer,
            ProgramVersions program,
            StartOptions startOptions) {
        this.options = options;
        this.ports = ports;
        this.observer = observer;
        RequiredVersion.refusal(ports.disk(), program.supported())
                .ifPresent(why -> {
                    throw Invariant.violation("%s", why);
                });
        Identity.Start start =
                Identity.start(ports.disk(), ports.entropy(), options.name(), initialCluster);
        OutdatedReplicas outdated = new OutdatedReplicas(catalog, startOptions.trustData());
        FolderHistory folder = new FolderHistory(ports.disk(), outdated);
        identity = start.identity().after(folder.latestIncarnation());
        identityFile = start.toSync();
        NodeId self = identity.id();
        NodeEntry ownEntry =
                new NodeEntry(self, options.name(), options.address(), options.adminAddress());
        Randomness random = new Randomness(ports.entropy().nextLong());
        clock = new HostClock(ports.clock(), options.replication().maxClockErrorMillis());
        timers = new Timers(Math.max(1, options.replication().heartbeatInterval().toNanos() / 4));
        outgoing =
                new OutgoingFrames(
                        ports.network(), identity.cluster(), self, identity.incarnation());
        NodeLog nodeLog = NodeLog.recover(ports.disk(), options.log()).log();
        MessageSender sender = new MessageSender(outgoing);
        local = new LocalRequests(identity.cluster(), clock.hybrid());
        tracer = new RequestTracer(self, observer, sender);
        log = new LogWriter(nodeLog, tickets, tracer, options.diskStallAfter().toNanos());
        MemoryTables memory =
                new MemoryTables(
                        options.memoryTableBytes(),
                        options.replication().snapshotChunkBytes(),
                        this::activeVersion);
        store =
                new StoreWriter(
                        ports.store(),
                        nodeLog,
                        this::activeVersion,
                        options.flushAfterBytes(),
                        memory);
        rows = new RowCache(options.rowCacheBytes());
        snapshots =
                new SnapshotTransfers(
                        ports.store(),
                        rows,
                        store,
                        log,
                        options.replication().snapshotChunkBytes());
        versionGc = new VersionGc(store, catalog, this::activeVersion);
        CatalogFile file = new CatalogFile(ports.disk(), this::activeVersion);
        catalog.replaceAll(BootstrapRows.of(identity.initialCluster()), 0);
        file.load(catalog);
        MemberVersions members = new MemberVersions();
        versions =
                new ClusterVersionTracker(
                        self, program.supported(), catalog, members, ports.disk(), ports.store());
        keys = new NodeKeys(catalog, ports.disk(), ports.entropy(), this::publishKeys);
        replicas =
                new Replicas(
                        self,
                        catalog,
                        log,
                        ports.store(),
                        rows,
                        store,
                        new ReplicaFactory(
                                self,
                                nodeLog,
                                random.stream("replicas"),
                                options.replication(),
                                tickets,
                                timers,
                                runQueue,
                                versions,
                                new CachedLocalities(catalog),
                                keys.keyring()),
                        snapshots,
                        outdated,
                        observer);
        statistics =
                new StatisticsCollector(
                        new LocalStatistics(self, replicas, ports.disk()),
                        catalog,
                        versions,
                        this::liveness,
                        sender);
        incomingMoves =
                new IncomingMoves(
                        catalog, ports.disk(), statistics, this::isDiskFull, this::runJobs);
        var watch = new NodeWatch(this::liveness, this::aliveFor);
        balancer = new Balancer(catalog, self, watch, statistics, clock.now().monotonicNanos());
        actors = nodeActors(ownEntry, program, members, random);
        requests =
                new RequestDispatcher(
                        self,
                        replicas,
                        actors,
                        sender,
                        local,
                        timers,
                        catalog,
                        random.stream("router"),
                        observer,
                        tracer,
                        statistics,
                        keys.keyring(),
                        clock.now());
        overload =
                new OverloadProtection(
                        options.name(),
                        requests,
                        catalog,
                        ports.network(),
                        new LoadSigns(log, store, replicas));
        requests.admitThrough(overload);
        events =
                new ReplicaEvents(
                        replicas, actors, requests, timers, store, catalog, observer, tracer);
        peers = new PeerProcesses(ports.disk(), catalog, options.liveness().suspectAfter());
        SystemGroupLookup lookup =
                new SystemGroupLookup(
                        catalog,
                        ports.network(),
                        identity.cluster(),
                        ownEntry,
                        NodeId.client(random.stream("lookup").nextLong()),
                        startOptions.joinAddresses(),
                        peers::nodes);
        messages =
                new MessageDispatcher(
                        self,
                        replicas,
                        actors,
                        requests,
                        sender,
                        observer,
                        tracer,
                        identity.initialCluster(),
                        catalog,
                        versions,
                        lookup);
        resources = new ResourceMonitor(log, store, replicas, observer);
        handshakeEffects =
                new HandshakeEffects(
                        nodeLog, actors, outgoing, replicas, outdated, events, observer);
        handshakes =
                new Handshakes(
                        identity,
                        ownEntry,
                        random.stream("process").nextLong(),
                        startOptions,
                        catalog,
                        versions,
                        folder,
                        peers,
                        ports.network(),
                        handshakeEffects);
        incoming = new IncomingFrames(identity.cluster(), clock.hybrid(), handshakes);
        catalogSync =
                new CatalogSync(
                        catalog,
                        file,
                        ports.disk(),
                        replicas,
                        new ReplicaPolicies(self, catalog, replicas, versionGc),
                        actors,
                        requests,
                        events,
                        resources,
                        peers,
                        lookup,
                        observer);
        lifecycle = new Lifecycle(self, options.name(), catalog, handshakes, log, observer);
        versionSync = new VersionSync(versions, actors, lifecycle);
        snapshotInstalls = new SnapshotInstalls(snapshots, memory, events);
        inputs =
                new HostInputs(
                        clock,
                        incoming,
                        local,
                        messages,
                        handshakes,
                        log,
                        store,
                        snapshotInstalls,
                        observer);
        frameSender = new FrameSender(outgoing, incoming, local, requests);
    }

    /// The turn of a serving node. The order lets a request be routed, proposed, written to the log
    /// and sent to the followers in one turn, and be applied and answered in the turn of its
    /// commit.
    HostPart servingParts() {
        RequestExpiry expiry = new RequestExpiry(requests);
        StateApplier applier =
                new StateApplier(
                        store,
                        log,
                        replicas,
                        requests,
                        events,
                        versionGc,
                        expiry,
                        inputs,
                        frameSender);
        OutboxExecutor outboxes =
                new OutboxExecutor(
                        log, store, snapshots, outgoing, observer, tracer, requests, events,
                        overload);
        ActorRunner runner =
                new ActorRunner(
                        runQueue,
                        actors.coordinatorSlot,
                        outboxes,
                        applier,
                        events,
                        lifecycle,
                        observer);
        return new HostParts(
                lifecycle,
                // 1. Give the actors their inputs. Messages come before deadlines, so that an
                // answer or a heartbeat that has arrived is not taken for a missing one.
                messages::deliver,
                overload,
                requests.router(),
                requests.participants(),
                new ActorTimers(timers, actors, replicas),
                resources,
                expiry,
                // 2. Follow the catalog, which a message may have changed, so that no actor runs
                // on a removed node, under an old policy, or in a program that is too old.
                _ -> lifecycle.checkExclusion(),
                catalogSync,
                versionSync,
                keys,
                // 3. Step the actors. The coordinator runs before the replicas and again after
                // them, so that a commit takes no more turns than a plain write. Only the step of
                // the liveness actor shows whether a peer has a newer catalog.
                runner::runCoordinator,
                runner,
                catalogSync::catchUp,
                incomingMoves,
                statistics,
                // 4. Carry out their effects, the log first; OutboxExecutor says why.
                runner::carryOut,
                // 5. Fill the store's batch. The applier writes it, so it comes last.
                snapshotInstalls,
                versionGc,
                applier,
                // Feeds read what the applier has just written.
                requests.feeds(),
                // 6. Send what all parts have queued, in as few frames as possible.
                runner::runCoordinator,
                frameSender);
    }

    FileSyncs fileSyncs() {
        return new FileSyncs()
                .required(IDENTITY_TICKET, lifecycle::identitySynced)
                .required(ClusterVersionTracker.TICKET, versionSync::synced)
                .required(FolderHistory.TICKET, handshakes::historySynced)
                .optional(CatalogSync.TICKET, catalogSync::saved, catalogSync::saveFailed)
                .optional(NodeKeys.TICKET, keys::synced, keys::syncFailed)
                .optional(PeerProcesses.TICKET, peers::synced, peers::synced);
    }

    private NodeActors nodeActors(
            NodeEntry ownEntry,
            ProgramVersions program,
            MemberVersions members,
            Randomness random) {
        NodeId self = id();
        SystemTableRequests calls = systemTableRequests();
        SystemTableRequests moves = systemTableRequests();
        SystemTableRequests replacementCalls = systemTableRequests();
        LivenessActor liveness =
                new LivenessActor(
                        self,
                        identity.incarnation(),
                        options.liveness(),
                        random.stream("liveness"));
        return new NodeActors(
                self,
                liveness,
                new CatalogPublisher(
                        catalog,
                        calls,
                        identity.initialCluster(),
                        ownEntry,
                        options.locality(),
                        program.rowsOfNewCluster()),
                new CatalogFetcher(catalog, calls),
                new ClusterOperations(
                        catalog,
                        calls,
                        liveness::liveness,
                        options.defaultLevel(),
                        members,
                        options.memoryTableBytes()),
                new JobRunner(
                        catalog,
                        moves,
                        self,
                        new NodeWatch(liveness::liveness, liveness::aliveFor),
                        members,
                        incomingMoves,
                        List.of(balancer),
                        new CopyJob(
                                catalog,
                                self,
                                new ClientId(random.stream("copies").nextLong()),
                                this::isBusy)),
                new ReplicaReplacer(catalog, replacementCalls, self, replicas),
                new EpochKeeper(catalog, calls, self),
                new TransactionCoordinator<>(
                        self,
                        new ClientId(random.stream("coordinator").nextLong()),
                        new CatalogShardDirectory(catalog, this::fetchCatalog)),
                tickets,
                timers,
                runQueue);
    }

    private SystemTableRequests systemTableRequests() {
        return new SystemTableRequests(id(), new ClientId(ports.entropy().nextLong()));
    }

    /// Opens the replicas from disk and store, and starts the sync of the identity. Sends nothing.
    void recover() {
        versionSync.announce();
        replicas.recover();
        for (ReplicaSlot<?> slot : replicas.all()) events.opened(slot);
        actors.start();
        Invariant.check(!id().isNone() && !id().isClient(), "node %s has no id", options.name());
        ports.disk().sync(identityFile, IDENTITY_TICKET);
    }

    HostPart handshakes() {
        return new HandshakeRound(handshakes, handshakeEffects, catalogSync, requests);
    }

    HostPart rejection() {
        return new RequestRejection(lifecycle, messages, catalogSync, frameSender);
    }

    JoinProgress joinProgress() {
        return new JoinProgress(id(), catalog, actors.liveness);
    }

    Draining draining() {
        return new Draining(requests, overload, resources, replicas);
    }

    Supplier<Optional<BalanceReport>> balance() {
        return () -> balancer.explain(clock.now());
    }

    StatusBuilder status() {
        return new StatusBuilder(
                identity,
                options.name(),
                catalog,
                lifecycle,
                resources,
                replicas,
                actors.liveness,
                messages,
                versions,
                requests.lies(),
                overload);
    }

    MetricsBuilder metrics() {
        return new MetricsBuilder(
                incoming, outgoing, requests.router(), replicas, log.log(), store, rows, clock);
    }

    LocalStatistics statistics() {
        return statistics.local();
    }

    Catalog catalog() {
        return catalog;
    }

    ClusterId cluster() {
        return identity.cluster();
    }

    NodeId id() {
        return identity.id();
    }

    ClusterVersion clusterVersion() {
        return versions;
    }

    Lifecycle lifecycle() {
        return lifecycle;
    }

    HostInputs inputs() {
        return inputs;
    }

    RequestPort requestPort() {
        return local;
    }

    OverloadProtection overload() {
        return overload;
    }

    RequestDispatcher requests() {
        return requests;
    }

    /// For the actors, which are created before [#requests].
    private void fetchCatalog() {
        requests.catalogIsStale();
    }

    /// For the objects that are created before [#actors].
    private Liveness liveness(NodeId node) {
        return actors.liveness.liveness(node);
    }

    private Duration aliveFor(NodeId node) {
        return actors.liveness.aliveFor(node);
    }

    /// For the actors, which are created before [#resources].
    private boolean isDiskFull() {
        return resources.isFull();
    }

    /// For the actors, which are created before [#overload].
    private boolean isBusy() {
        return overload.isBusy();
    }

    /// For the actors, which are created before [#events].
    private void runJobs() {
        events.runJobs(true);
    }

    /// For [#keys], which are created before [#events].
    private void publishKeys(PublicKeys own) {
        events.publishKeys(own);
    }

    /// For the objects that are created before [#versions].
    private int activeVersion() {
        return versions.active();
    }
}
