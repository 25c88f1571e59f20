package io.capstan.node.host;

import io.capstan.core.Invariant;
import io.capstan.core.actor.ActorAddress;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.membership.liveness.LivenessActor;
import io.capstan.node.Protocols;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.RunQueue;
import io.capstan.node.actor.TicketSequence;
import io.capstan.node.actor.Timers;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFetcher;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.catalog.CatalogPublisher;
import io.capstan.node.catalog.ClusterOperations;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.catalog.NodeJobRunner;
import io.capstan.node.catalog.ReplicaReplacer;
import io.capstan.node.catalog.RequiredVersion;
import io.capstan.node.catalog.SystemGroupLookup;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.dispatch.CatalogShardDirectory;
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
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.message.MessageSender;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.OutdatedReplicas;
import io.capstan.node.replica.ReplicaFactory;
import io.capstan.node.replica.ReplicaPolicies;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.RequestTracer;
import io.capstan.node.replica.SnapshotTransfers;
import io.capstan.node.replica.StoreWriter;
import io.capstan.node.replica.VersionGc;
import io.capstan.node.version.ClusterVersionTracker;
import io.capstan.node.version.ProgramVersions;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.shard.RowCache;
import io.capstan.transaction.coordinator.TransactionCoordinator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Creates and connects the components of a host. Afterwards everything has been read from disk and
/// store, and nothing has been sent.
final class HostComponents {
    /// The ticket of the identity's sync; the log's tickets are positive.
    static final long IDENTITY_TICKET = -1;

    final Identity identity;
    final Catalog catalog = new Catalog();
    final HostClock clock;
    final Timers timers;
    final RunQueue runQueue = new RunQueue();
    final IncomingFrames incoming;
    final OutgoingFrames outgoing;
    final RequestTracer tracer;
    final LogWriter log;
    final StoreWriter store;
    final RowCache rows;
    final SnapshotTransfers snapshots;
    final VersionGc versionGc;
    final Replicas replicas;
    final NodeActors actors;
    final RequestDispatcher requests;
    final ReplicaEvents events;
    final MessageDispatcher messages;
    final OutboxExecutor outboxes;
    final ResourceMonitor resources;
    final CatalogSync catalogSync;
    final ClusterVersionTracker versions;
    final PeerProcesses peers;
    final SystemGroupLookup lookup;
    final Handshakes handshakes;
    final HandshakeEffects handshakeEffects;

    HostComponents(
            HostOptions options,
            Optional<InitialCluster> initialCluster,
            Ports ports,
            HostObserver observer,
            ProgramVersions program,
            StartOptions startOptions) {
        RequiredVersion.refusal(ports.disk(), program.supported())
                .ifPresent(why -> {
                    throw Invariant.violation("%s", why);
                });
        Identity.Start start =
                Identity.start(ports.disk(), ports.entropy(), options.name(), initialCluster);
        OutdatedReplicas outdated = new OutdatedReplicas(catalog, startOptions.trustData());
        FolderHistory folder = new FolderHistory(ports.disk(), outdated);
        identity = start.identity().after(folder.latestIncarnation());
        NodeId self = identity.id();
        NodeEntry ownEntry =
                new NodeEntry(self, options.name(), options.address(), options.adminAddress());
        Randomness random = new Randomness(ports.entropy().nextLong());
        TicketSequence tickets = new TicketSequence();
        clock = new HostClock(ports.clock(), options.replication().maxClockErrorMillis());
        timers = new Timers(Math.max(1, options.replication().heartbeatInterval().toNanos() / 4));
        outgoing =
                new OutgoingFrames(
                        ports.network(), identity.cluster(), self, identity.incarnation());
        NodeLog nodeLog = NodeLog.recover(ports.disk(), options.log()).log();
        MessageSender sender = new MessageSender(outgoing);
        tracer = new RequestTracer(self, observer, sender);
        log = new LogWriter(nodeLog, tickets, tracer, options.diskStallAfter().toNanos());
        store =
                new StoreWriter(
                        ports.store(), nodeLog, this::activeVersion, options.flushAfterBytes());
        rows = new RowCache(options.rowCacheBytes());
        snapshots =
                new SnapshotTransfers(
                        ports.store(),
                        rows,
                        store,
                        log,
                        options.replication().snapshotChunkBytes());
        versionGc = new VersionGc(store, catalog, this::activeVersion);
        CatalogFile file = new CatalogFile(ports.disk());
        catalog.replaceAll(BootstrapRows.of(identity.initialCluster()), 0);
        file.load(catalog);
        MemberVersions members = new MemberVersions();
        versions =
                new ClusterVersionTracker(
                        self, program.supported(), catalog, members, ports.disk(), ports.store());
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
                                versions),
                        snapshots,
                        outdated,
                        observer);
        SystemTableRequests calls =
                new SystemTableRequests(self, new ClientId(ports.entropy().nextLong()));
        SystemTableRequests moves =
                new SystemTableRequests(self, new ClientId(ports.entropy().nextLong()));
        SystemTableRequests replacementCalls =
                new SystemTableRequests(self, new ClientId(ports.entropy().nextLong()));
        LivenessActor liveness =
                new LivenessActor(
                        self,
                        identity.incarnation(),
                        options.liveness(),
                        random.stream("liveness"));

        actors =
                new NodeActors(
                        self,
                        liveness,
                        new CatalogPublisher(
                                catalog,
                                calls,
                                identity.initialCluster(),
                                ownEntry,
                                program.ofNewCluster()),
                        new CatalogFetcher(catalog, calls),
                        new ClusterOperations(
                                catalog,
                                calls,
                                Protocols.names(),
                                liveness::liveness,
                                options.defaultLevel(),
                                members),
                        new NodeJobRunner(
                                catalog,
                                moves,
                                self,
                                liveness::liveness,
                                liveness::aliveFor,
                                members),
                        new ReplicaReplacer(catalog, replacementCalls, self, replicas),
                        new TransactionCoordinator<>(
                                self,
                                new ClientId(random.stream("coordinator").nextLong()),
                                new CatalogShardDirectory(catalog, this::fetchCatalog)),
                        tickets,
                        timers,
                        runQueue);
        actors.livenessSlot.states(versions.program().newest(), versions.required());
        requests =
                new RequestDispatcher(
                        self,
                        replicas,
                        actors,
                        sender,
                        timers,
                        catalog,
                        random.stream("router"),
                        observer,
                        tracer,
                        clock.now());
        events =
                new ReplicaEvents(
                        replicas, actors, requests, timers, store, catalog, observer, tracer);
        peers = new PeerProcesses(ports.disk(), catalog, options.liveness().suspectAfter());
        lookup =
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
        outboxes =
                new OutboxExecutor(
                        log, store, snapshots, outgoing, observer, tracer, requests, events);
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
                        observer);
        replicas.recover();
        for (ReplicaSlot<?> slot : replicas.all()) events.opened(slot);
        actors.start();
        Invariant.check(!self.isNone() && !self.isClient(), "node %s has no id", options.name());
        ports.disk().sync(start.toSync(), IDENTITY_TICKET);
    }

    private void fetchCatalog() {
        requests.catalogIsStale();
    }

    /// The actor that a timer belongs to; null if its replica is gone.
    @Nullable ActorSlot<?> owner(ActorAddress address) {
        if (address.shard().isNone()) return actors.at(address.replica());
        ReplicaSlot<?> slot = replicas.of(address.shard());
        return slot != null && slot.replica().equals(address.replica()) ? slot.actor : null;
    }

    /// For the components that are created before [#versions].
    private int activeVersion() {
        return versions.active();
    }
}
