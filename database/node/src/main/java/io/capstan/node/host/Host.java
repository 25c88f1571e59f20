package io.capstan.node.host;

import io.capstan.core.Bytes;
import io.capstan.core.actor.ActorAddress;
import io.capstan.core.actor.ActorInput;
import io.capstan.core.actor.Liveness;
import io.capstan.core.actor.Message;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.time.CurrentTime;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.Timers;
import io.capstan.node.catalog.RemovedNodeNotice;
import io.capstan.node.dispatch.AccessControl;
import io.capstan.node.handshake.FolderHistory;
import io.capstan.node.handshake.PeerProcesses;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.identity.InitialCluster;
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.replica.CorruptRecord;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.version.ClusterVersionTracker;
import io.capstan.node.version.ProgramVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A complete node that does no I/O of its own.
///
/// The owner (an event loop, or the simulator) passes inputs in with [#received], [#synced],
/// [#syncFailed] and [#flushed], which only buffer, and calls [#turn] whenever [#hasWork] or the
/// time of [#nextTimerNanos] has come. One thread at a time.
///
/// A turn takes all waiting inputs, then reads the clocks, steps the actors, and then carries out
/// their effects once ([OutboxExecutor] has the order). A node does not take part before its
/// identity is durable; until then inputs wait. Its actors run only once the [Handshakes] allow it.
public final class Host {
    /// The most frames that can be passed in between two turns; beyond it some are dropped.
    public static final int MAX_FRAMES = IncomingFrames.MAX_FRAMES;

    /// How often expired requests that wait at replicas are removed.
    private static final long EXPIRY_CHECK_NANOS = 1_000_000_000L;

    private final HostOptions options;
    private final HostObserver observer;
    private final HostComponents components;
    private final List<Long> syncs = new ArrayList<>();
    private final List<Long> flushes = new ArrayList<>();
    private final List<ReplicaSlot<?>> touched = new ArrayList<>();
    private long failedSync;
    private long nextExpiryCheckNanos = Long.MAX_VALUE;
    private boolean identityDurable;
    private boolean turnBeganWithSync;
    private long turns;
    private String stopped = "";
    private Optional<NodeExcluded> exclusion = Optional.empty();

    /// Recovers everything from disk and store before it returns. Throws
    /// [io.capstan.core.Invariant.Violation] if the data folder is unusable: it has lost its
    /// identity, or is new and no initial cluster is given.
    public Host(
            HostOptions options,
            Optional<InitialCluster> initialCluster,
            Ports ports,
            HostObserver observer) {
        this(
                options,
                initialCluster,
                ports,
                observer,
                ProgramVersions.WITHOUT_RAISING,
                StartOptions.DEFAULT);
    }

    /// The same for a program that supports other cluster versions, or raises a new cluster.
    public Host(
            HostOptions options,
            Optional<InitialCluster> initialCluster,
            Ports ports,
            HostObserver observer,
            ProgramVersions program,
            StartOptions start) {
        this.options = options;
        this.observer = observer;
        components = new HostComponents(options, initialCluster, ports, observer, program, start);
    }

    /// A frame has arrived. It is dropped if too much is waiting already, data frames before
    /// liveness frames.
    public void received(NodeId from, Bytes frame) {
        if (!components.incoming.offer(from, frame))
            observer.frameRefused(from, "too many frames are waiting");
    }

    /// The sync with this ticket is complete.
    public void synced(long ticket) {
        if (ticket == HostComponents.IDENTITY_TICKET) identityDurable = true;
        else if (ticket == CatalogSync.TICKET) components.catalogSync.saved();
        else if (ticket == ClusterVersionTracker.TICKET) versionRequired();
        else if (ticket == FolderHistory.TICKET) components.handshakes.historySynced();
        else if (ticket == PeerProcesses.TICKET) components.peers.synced();
        else syncs.add(ticket);
    }

    private void versionRequired() {
        components.versions.synced();
        components.actors.livenessSlot.states(
                components.versions.program().newest(), components.versions.required());
    }

    /// The sync with this ticket failed. What the device holds is unknown now, so the node's data
    /// path stops.
    public void syncFailed(long ticket) {
        if (ticket == CatalogSync.TICKET) components.catalogSync.saveFailed();
        else if (ticket == PeerProcesses.TICKET) components.peers.synced();
        else failedSync = ticket;
    }

    /// The store's flush with this ticket is complete.
    public void flushed(long ticket) {
        flushes.add(ticket);
    }

    /// Whether a turn would do something now, apart from due timers.
    public boolean hasWork() {
        if (exclusion.isPresent())
            return !components.incoming.isEmpty() || components.catalogSync.isUnsaved();
        if (!stopped.isEmpty()) return false;
        if (failedSync != 0) return true;
        if (!components.handshakes.isServing())
            return identityDurable && (turns == 0 || !components.incoming.isEmpty());
        return identityDurable
                && (!components.incoming.isEmpty()
                        || !components.runQueue.isEmpty()
                        || !syncs.isEmpty()
                        || !flushes.isEmpty()
                        || components.store.hasWork()
                        || components.snapshots.hasWork());
    }

    /// Takes all waiting inputs and due timers, reads the clock after that, steps the actors, then
    /// carries out their effects once.
    public void turn() {
        if (exclusion.isPresent()) {
            rejectAll(receiveFrames());
            return;
        }
        if (failedSync != 0) stop("sync " + failedSync + " failed; what the disk holds is unknown");
        if (!identityDurable || !stopped.isEmpty()) return;
        turns++;
        CurrentTime now = takeInputs();
        if (mayServe()) deliverInputs(now);
        if (!mayServe()) {
            rejectAll(now);
            return;
        }
        long nanos = now.monotonicNanos();
        components.catalogSync.apply(nanos);
        components.versions.follow(nanos);
        Optional<String> tooOld = components.versions.refusal();
        if (tooOld.isPresent()) {
            stop(tooOld.get());
            return;
        }
        runCoordinator(now);
        List<ActorSlot<?>> stepped = step(now);
        components.catalogSync.checkPeerVersions();
        components.lookup.askIfDue(components.actors.liveness.newestCatalogVersion(), nanos);
        if (!components.outboxes.persist(stepped, nanos)) {
            stop("the disk of the log failed");
            return;
        }
        carryOut(stepped, now);
        runCoordinator(now);
        sendFrames(now);
    }

    /// Changed grants take effect first, because a frame may acknowledge them.
    private void sendFrames(CurrentTime now) {
        components.requests.access().catalogUpdated(components.catalog);
        components.outgoing.flush(now.hybrid(), components.incoming.lamport());
    }

    /// Returns and clears the waiting tickets; later ones wait for the next turn.
    private static List<Long> drain(List<Long> waiting) {
        List<Long> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    /// Takes the inputs, and reads the time after that.
    private CurrentTime takeInputs() {
        List<Long> flushed = drain(flushes);
        for (long ticket : flushed) components.store.flushed(ticket);
        components.snapshots.activateFlushed(components.events);
        List<Long> synced = drain(syncs);
        for (long ticket : synced) components.log.synced(ticket);
        turnBeganWithSync = !synced.isEmpty();
        CurrentTime now = receiveFrames();
        components.handshakeEffects.limitOutdatedReplicas(id());
        components.handshakes.advance();
        components.catalogSync.reportNodes();
        components.requests.access().catalogUpdated(components.catalog);
        return now;
    }

    private CurrentTime receiveFrames() {
        components.incoming.markTurn();
        components.clock.read();
        components.handshakes.startTurn(components.clock.monotonicNanos());
        components.incoming.drain(components.clock.wallMillis(), components.messages);
        return components.clock.now();
    }

    private void deliverInputs(CurrentTime now) {
        components.requests.startTurn(now);
        components.messages.deliver();
        components.requests.router().elapsed(now);
        components.requests.participants().elapsed(now.monotonicNanos());
        fire(now.monotonicNanos());
        components.resources.check(now.monotonicNanos());
        forgetExpired(now.monotonicNanos());
    }

    private void fire(long nanos) {
        for (Timers.DueTimer due = components.timers.poll(nanos);
                due != null;
                due = components.timers.poll(nanos)) {
            ActorSlot<?> owner = components.owner(due.owner());
            if (owner != null) fire(owner, due);
        }
    }

    private static <M extends Message> void fire(ActorSlot<M> owner, Timers.DueTimer due) {
        owner.offer(new ActorInput.TimerFired<>(due.timer()));
    }

    private List<ActorSlot<?>> step(CurrentTime now) {
        List<ActorSlot<?>> ready = components.runQueue.take();
        for (ActorSlot<?> slot : ready) {
            if (slot.failure() == null && !slot.step(now, observer)) reportFailure(slot);
        }
        return ready;
    }

    /// The coordinator of transactions stands between clients and replicas and persists nothing. It
    /// runs before and after the replicas, so that a commit takes no more turns than a plain write.
    private void runCoordinator(CurrentTime now) {
        ActorSlot<?> slot = components.actors.coordinatorSlot;
        if (!components.runQueue.take(slot) || slot.failure() != null) return;
        if (slot.step(now, observer)) components.outboxes.carryOut(slot, null);
        else reportFailure(slot);
    }

    private void reportFailure(ActorSlot<?> slot) {
        ReplicaSlot<?> replica = components.events.replicaOf(slot);
        Throwable why = slot.failure();
        if (why == null) return;
        if (replica != null) components.events.failed(replica, why);
        else observer.actorStopped(slot.address, why);
    }

    private void carryOut(List<ActorSlot<?>> stepped, CurrentTime now) {
        long nanos = now.monotonicNanos();
        touched.clear();
        components.outboxes.sendDurable();
        for (ActorSlot<?> slot : stepped) {
            if (slot.failure() != null) continue;
            ReplicaSlot<?> replica = components.events.replicaOf(slot);
            if (replica == null && !slot.address.shard().isNone()) continue;
            components.outboxes.carryOut(slot, replica);
            if (replica != null) touched.add(replica);
        }
        components.snapshots.installNext(nanos, components.events);
        components.versionGc.advance(nanos, now.hybrid());
        acknowledgeBeforeApplying(now);
        components.store.apply(nanos, components.requests, components.events, touched);
        for (ReplicaSlot<?> replica : touched) {
            replica.answerDueReads(components.requests);
            if (replica.takeChangedFlag()) components.versionGc.changed(replica, nanos);
            Throwable failure = replica.failure();
            if (failure != null && replica.runs()) components.events.failed(replica, failure);
        }
        components.store.flushIfDue(components.replicas.all());
        if (nextExpiryCheckNanos == Long.MAX_VALUE && !touched.isEmpty())
            nextExpiryCheckNanos = nanos + EXPIRY_CHECK_NANOS;
    }

    /// The leader waits for a follower's acknowledgement, but not for its state. So entries that
    /// nothing waits for are applied after the current sync and the messages that it releases.
    private void acknowledgeBeforeApplying(CurrentTime now) {
        boolean awaitsSync = !turnBeganWithSync && components.log.expectsSyncSoon();
        boolean mayWait = components.store.mayApplyLater();
        components.store.postpone(mayWait && awaitsSync);
        if (mayWait && !awaitsSync) sendFrames(now);
    }

    private void forgetExpired(long nanos) {
        if (nanos < nextExpiryCheckNanos) return;
        nextExpiryCheckNanos =
                components.requests.sweepWaiting() ? nanos + EXPIRY_CHECK_NANOS : Long.MAX_VALUE;
    }

    private void stop(String why) {
        stopped = why;
        components.log.syncFailed(failedSync);
        observer.actorStopped(ActorAddress.ofNode(id()), new CorruptRecord(why));
    }

    /// Whether the actors may run. If this process turns out to be excluded, they never run again.
    private boolean mayServe() {
        if (exclusion.isPresent()) return false;
        exclusion = findExclusion();
        if (exclusion.isEmpty()) return components.handshakes.isServing();
        stopped = String.valueOf(exclusion.get().getMessage());
        observer.actorStopped(ActorAddress.ofNode(id()), exclusion.get());
        return false;
    }

    private Optional<NodeExcluded> findExclusion() {
        if (components.catalog.isRemoved(id()))
            return Optional.of(new NodeExcluded(RemovedNodeNotice.stoppedMessage(options.name())));
        return components
                .handshakes
                .duplicateAddress()
                .map(address -> NodeExcluded.asDuplicate(options.name(), address));
    }

    /// Why this process must end; empty if it need not. Until it ends, it only refuses clients.
    public Optional<NodeExcluded> exclusion() {
        return exclusion;
    }

    /// What the node waits for before it is ready; empty once it is.
    public Optional<String> waitsFor() {
        return components.handshakes.waitsFor();
    }

    private Outcome.Refused refusal() {
        if (components.catalog.isRemoved(id())) return RemovedNodeNotice.refusal(options.name());
        String state = exclusion.isPresent() ? " is shutting down" : " is still starting";
        return new Outcome.Refused(
                ErrorCode.NODE_STOPS, options.name() + state + "; connect to another node");
    }

    private void rejectAll(CurrentTime now) {
        components.messages.rejectAll(refusal());
        components.catalogSync.saveNow(now.monotonicNanos());
        components.outgoing.flush(now.hybrid(), components.incoming.lamport());
    }

    /// When the next timer is due, on the clock's monotonic scale; [Long#MAX_VALUE] if there is
    /// none.
    public long nextTimerNanos() {
        if (exclusion.isPresent()) return components.catalogSync.nextSaveNanos();
        if (!identityDurable || !stopped.isEmpty()) return Long.MAX_VALUE;
        long next = components.handshakes.nextTimerNanos();
        if (!components.handshakes.isServing()) return next;
        next = Math.min(next, components.timers.nextDeadline());
        next = Math.min(next, components.requests.router().nextCheckNanos());
        next = Math.min(next, components.requests.participants().nextTickNanos());
        next = Math.min(next, components.log.nextStallNanos());
        next = Math.min(next, components.store.nextRetryNanos());
        next = Math.min(next, components.catalogSync.nextSaveNanos());
        next = Math.min(next, components.snapshots.nextCleanupNanos());
        next = Math.min(next, components.versionGc.nextRunNanos());
        next = Math.min(next, components.resources.nextCheckNanos());
        return Math.min(next, nextExpiryCheckNanos);
    }

    /// Prepares a shutdown: the node refuses new client requests with an error that sends the
    /// clients to another node, and its leaders transfer their leadership. Requests in progress
    /// continue.
    public void drain() {
        components.requests.refuseNewClients();
        components.resources.stopLeading();
    }

    /// Whether a draining node can stop: it is excluded, or every accepted request is answered and
    /// it leads no shard that another live node could lead.
    public boolean isDrained() {
        return exclusion.isPresent()
                || (components.requests.router().pending() == 0
                        && !components.replicas.leadsForOthers(this::isOtherAlive));
    }

    private boolean isOtherAlive(NodeId node) {
        return !node.equals(id()) && components.actors.liveness.liveness(node) == Liveness.ALIVE;
    }

    public NodeId id() {
        return components.identity.id();
    }

    /// What whoever writes a new format asks first; from any thread.
    public ClusterVersion clusterVersion() {
        return components.versions;
    }

    /// The node's status; call it between turns.
    public NodeStatus status() {
        return StatusBuilder.of(options, components, stopped);
    }

    /// The host's metrics; call it between turns.
    public HostMetrics metrics() {
        return HostMetrics.of(components, turns);
    }

    /// Makes the node secure. Call it before the first turn.
    public void restrictClients(AccessControl access) {
        components.requests.restrictClients(access);
    }
}
