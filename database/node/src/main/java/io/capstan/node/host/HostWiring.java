package io.capstan.node.host;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.keys.PublicKeys;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.SystemGroupLookup;
import io.capstan.node.control.balance.BalanceReport;
import io.capstan.node.dispatch.MessageDispatcher;
import io.capstan.node.handshake.FolderHistory;
import io.capstan.node.handshake.Handshakes;
import io.capstan.node.handshake.LogPosition;
import io.capstan.node.handshake.PeerProcesses;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.identity.InitialCluster;
import io.capstan.node.keys.NodeKeys;
import io.capstan.node.link.Links;
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.replica.AbsentBatches;
import io.capstan.node.replica.ReplicaPolicies;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.version.ClusterVersionTracker;
import io.capstan.node.version.ProgramVersions;
import java.util.Optional;
import java.util.function.Supplier;

/// Creates and connects the objects of a node, and gives the [Host] those that it drives. The host
/// does not keep it: each object gets what it needs in its constructor.
///
/// [BaseWiring], [StorageWiring] and [ActorWiring] come first. This class adds what takes the
/// node's inputs and leads it through its life, and puts all parts in the order of a turn.
///
/// A new [HostPart] goes into [#servingParts], and a new file into [#fileSyncs].
final class HostWiring {
    /// The ticket of the identity's sync.
    private static final long IDENTITY_TICKET = -1;

    final BaseWiring base;
    final StorageWiring storage;
    final ActorWiring dispatch;
    final Lifecycle lifecycle;
    final HostInputs inputs;
    private final PeerProcesses peers;
    private final MessageDispatcher messages;
    private final HandshakeEffects handshakeEffects;
    private final Handshakes handshakes;
    private final Links links;
    private final IncomingFrames incoming;
    private final CatalogSync catalogSync;
    private final VersionSync versionSync;
    private final SnapshotInstalls snapshotInstalls;
    private final FrameSender frameSender;
    private final SavedClosedTimes closedTimes;
    private final SavedTime savedTime;
    private final SideWatch sides;

    /// The order in which random numbers are drawn here is part of every simulated run.
    HostWiring(
            HostOptions options,
            Optional<InitialCluster> initialCluster,
            Ports ports,
            HostObserver observer,
            ProgramVersions program,
            StartOptions startOptions) {
        base = new BaseWiring(options, initialCluster, ports, observer, program, startOptions);
        storage = new StorageWiring(base, this::publishKeys);
        dispatch = new ActorWiring(base, storage);
        storage.versionGc.keepDeletionsFor(
                new AbsentBatches(base.self, base.catalog, dispatch.actors.liveness::aliveFor));
        closedTimes = new SavedClosedTimes(ports.disk(), storage.store);
        sides =
                new SideWatch(
                        base.self,
                        base.catalog,
                        storage.replicas,
                        node -> dispatch.actors.liveness.liveness(node) == Liveness.ALIVE,
                        base.local,
                        closedTimes);
        storage.versionGc.keepVersionsFor(sides::holds);
        storage.snapshots.postponeFor(sides::needsPresentState);
        savedTime =
                new SavedTime(
                        ports.disk(),
                        () ->
                                dispatch.requests.ofReplicas().feeds().hasReaders()
                                        && base.isOnlyNode());
        peers = new PeerProcesses(ports.disk(), base.catalog, options.liveness().suspectAfter());
        SystemGroupLookup lookup =
                new SystemGroupLookup(
                        base.catalog,
                        ports.network(),
                        base.identity.cluster(),
                        base.ownEntry,
                        NodeId.client(base.random.stream("lookup").nextLong()),
                        startOptions.joinAddresses(),
                        peers::nodes);
        messages =
                new MessageDispatcher(
                        base.self,
                        storage.replicas,
                        dispatch.actors,
                        dispatch.requests,
                        base.sender,
                        observer,
                        base.tracer,
                        base.identity.initialCluster(),
                        base.catalog,
                        storage.versions,
                        lookup,
                        storage.fetches);
        handshakeEffects =
                new HandshakeEffects(
                        storage.log.log(),
                        dispatch.actors,
                        base.outgoing,
                        storage.replicas,
                        base.outdated,
                        dispatch.events,
                        observer);
        handshakes =
                new Handshakes(
                        base.identity,
                        base.ownEntry,
                        base.random.stream("process").nextLong(),
                        startOptions,
                        base.catalog,
                        storage.versions,
                        base.folder,
                        peers,
                        ports.network(),
                        base.outgoing,
                        base.clock.check(),
                        handshakeEffects);
        links =
                new Links(
                        base.self,
                        base.links,
                        base.outgoing,
                        ports.network(),
                        base.catalog,
                        storage.versions,
                        observer,
                        options.liveness().deadAfter());
        incoming =
                new IncomingFrames(base.identity.cluster(), base.clock.hybrid(), handshakes, links);
        catalogSync =
                new CatalogSync(
                        base.catalog,
                        storage.file,
                        ports.disk(),
                        storage.replicas,
                        new ReplicaPolicies(
                                base.self, base.catalog, storage.replicas, storage.versionGc),
                        dispatch.actors,
                        dispatch.requests,
                        dispatch.events,
                        storage.resources,
                        peers,
                        lookup,
                        observer);
        lifecycle =
                new Lifecycle(
                        base.self,
                        options.name(),
                        base.catalog,
                        handshakes,
                        storage.log,
                        ports.disk(),
                        observer);
        versionSync = new VersionSync(storage.versions, dispatch.actors, lifecycle);
        snapshotInstalls = new SnapshotInstalls(storage.snapshots, storage.memory, dispatch.events);
        inputs =
                new HostInputs(
                        base.clock,
                        incoming,
                        base.local,
                        messages,
                        handshakes,
                        storage.log,
                        storage.store,
                        snapshotInstalls,
                        observer);
        frameSender =
                new FrameSender(base.outgoing, incoming, base.local, dispatch.requests.ofClients());
    }

    /// The turn of a serving node. The order lets a request be routed, proposed, written to the log
    /// and sent to the followers in one turn, and be applied and answered in the turn of its
    /// commit.
    HostPart servingParts() {
        RequestExpiry expiry = new RequestExpiry(dispatch.requests);
        StateApplier applier =
                new StateApplier(
                        base.stripes,
                        storage.store,
                        storage.log,
                        storage.replicas,
                        dispatch.requests.ofReplicas(),
                        dispatch.events,
                        storage.versionGc,
                        expiry,
                        inputs,
                        frameSender,
                        base.ports.programs().limits().turnBytes());
        OutboxExecutor outboxes =
                new OutboxExecutor(
                        storage.log,
                        storage.store,
                        storage.snapshots,
                        base.outgoing,
                        base.observer,
                        base.tracer,
                        dispatch.requests,
                        dispatch.events,
                        dispatch.overload);
        ActorRunner runner =
                new ActorRunner(
                        base.stripes,
                        base.runQueue,
                        dispatch.actors.coordinatorSlot,
                        outboxes,
                        applier,
                        dispatch.events,
                        lifecycle,
                        base.observer);
        return new HostParts(
                lifecycle,
                // 1. Give the actors their inputs. Messages come before deadlines, so that an
                // answer or a heartbeat that has arrived is not taken for a missing one.
                messages::deliver,
                dispatch.overload,
                dispatch.requests.router(),
                dispatch.requests.participants(),
                base.reads,
                new ActorTimers(base.timers, dispatch.actors, storage.replicas),
                storage.resources,
                storage.rows,
                expiry,
                // 2. Follow the catalog, which a message may have changed, so that no actor runs
                // on a removed node, under an old policy, or in a program that is too old.
                _ -> lifecycle.checkExclusion(),
                catalogSync,
                versionSync,
                storage.keys,
                sides,
                dispatch.requests.ofNode().clockRounds(),
                // 3. Step the actors. The coordinator runs before the replicas and again after
                // them, so that a commit takes no more turns than a plain write. Only the step of
                // the liveness actor shows whether a peer has a newer catalog.
                runner::runCoordinator,
                runner,
                catalogSync::catchUp,
                dispatch.incomingMoves,
                dispatch.statistics,
                // 4. Carry out their effects, the log first; OutboxExecutor says why.
                runner::carryOut,
                // 5. Fill the store's batch. The applier writes it, so it comes last.
                storage.fetches,
                snapshotInstalls,
                storage.versionGc,
                applier,
                // Feeds read what the applier has just written.
                dispatch.requests.ofReplicas().feeds(),
                savedTime,
                // 6. Send what all parts have queued, in as few frames as possible.
                runner::runCoordinator,
                links,
                frameSender);
    }

    FileSyncs fileSyncs() {
        return new FileSyncs()
                .required(IDENTITY_TICKET, lifecycle::identitySynced)
                .required(ClusterVersionTracker.TICKET, versionSync::synced)
                .required(FolderHistory.TICKET, handshakes::historySynced)
                .required(LogPosition.TICKET, base.folder.position()::synced)
                .optional(CatalogSync.TICKET, catalogSync::saved, catalogSync::saveFailed)
                .optional(NodeKeys.TICKET, storage.keys::synced, storage.keys::syncFailed)
                .optional(SavedClosedTimes.TICKET, closedTimes::synced, closedTimes::synced)
                .optional(SavedTime.TICKET, savedTime::synced, savedTime::synced)
                .optional(PeerProcesses.TICKET, peers::synced, peers::synced);
    }

    /// Opens the replicas from disk and store, and starts the sync of the identity. Sends nothing.
    void recover() {
        versionSync.announce();
        storage.replicas.recover();
        sides.recovered();
        if (base.isOnlyNode())
            base.clock.restartAfter(
                    Math.max(storage.replicas.newestLoggedStamp().millis(), savedTime.millis()));
        storage.fetches.begin();
        for (ReplicaSlot<?> slot : storage.replicas.all()) dispatch.events.opened(slot);
        dispatch.actors.start();
        Invariant.check(
                !base.self.isNone() && !base.self.isClient(),
                "node %s has no id",
                base.options.name());
        base.ports.disk().sync(base.identityFile, IDENTITY_TICKET);
    }

    HostPart handshakes() {
        return new HandshakeRound(handshakes, handshakeEffects, catalogSync, dispatch.requests);
    }

    HostPart rejection() {
        return new RequestRejection(
                lifecycle, messages, catalogSync, frameSender, base.clock.check());
    }

    JoinProgress joinProgress() {
        return new JoinProgress(base.self, base.catalog, dispatch.actors.liveness);
    }

    Draining draining() {
        return new Draining(
                dispatch.requests, dispatch.overload, storage.resources, storage.replicas);
    }

    Supplier<Optional<BalanceReport>> balance() {
        return () -> dispatch.balancer.explain(base.clock.now());
    }

    StatusBuilder status() {
        return new StatusBuilder(
                base.identity,
                base.options.name(),
                base.catalog,
                lifecycle,
                storage.resources,
                storage.replicas,
                dispatch.actors.liveness,
                messages,
                links,
                storage.versions,
                dispatch.requests.lies(),
                dispatch.overload,
                base.clock,
                new FirstShards());
    }

    MetricsBuilder metrics() {
        return new MetricsBuilder(
                incoming,
                base.outgoing,
                dispatch.requests.router(),
                storage.replicas,
                storage.log.log(),
                storage.store,
                storage.rows,
                base.clock);
    }

    /// For the keys, which are created before [#dispatch].
    private void publishKeys(PublicKeys own) {
        dispatch.events.publishKeys(own);
    }
}
