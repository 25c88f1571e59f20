package io.capstan.node.dispatch;

import io.capstan.core.actor.ActorAddress;
import io.capstan.core.actor.ActorEvent;
import io.capstan.core.actor.ActorInput;
import io.capstan.core.actor.Liveness;
import io.capstan.core.actor.Timer;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.RetryAfter;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.CurrentTime;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.LeaderHint;
import io.capstan.core.wire.RequestMarks;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.Timers;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogChangeReads;
import io.capstan.node.catalog.CatalogCopyReads;
import io.capstan.node.catalog.CatalogFetcher;
import io.capstan.node.feed.Feeds;
import io.capstan.node.keys.Accusation;
import io.capstan.node.keys.Attestations;
import io.capstan.node.keys.Vote;
import io.capstan.node.keys.WitnessedLies;
import io.capstan.node.message.MessageSender;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.RequestTracer;
import io.capstan.node.replica.WaitingRequests;
import io.capstan.node.router.CopyGate;
import io.capstan.node.router.NodeNameRewriter;
import io.capstan.node.router.RequestValidator;
import io.capstan.node.router.Router;
import io.capstan.node.router.RouterContext;
import io.capstan.node.router.TransactionValidator;
import io.capstan.node.statistics.StatisticsCollector;
import io.capstan.transaction.coordinator.TransactionCoordinator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Dispatches requests to the router, the replicas and the node's own actors, and returns their
/// outcomes.
///
/// An outcome takes one of two paths. From a replica it goes to the node that relayed the request:
/// this node's router, or another node. From the router it goes to the request's origin: a client,
/// or an actor here.
public final class RequestDispatcher implements RouterContext, ReplicaSlot.OutcomeReceiver {
    /// With this many requests waiting, a replica does not get one that has expired on its way. The
    /// sender has given up, and the work would only delay those that can still succeed.
    private static final int BUSY_REPLICA_REQUESTS = 64;

    private final NodeId self;
    private final Replicas replicas;
    private final NodeActors actors;
    private final MessageSender messages;
    private final LocalRequests local;
    private final Timers timers;
    private final Catalog catalog;
    private final CatalogCopyReads catalogCopy;
    private final CatalogChangeReads catalogChanges;
    private final HostObserver observer;
    private final RequestTracer tracer;
    private final Router router;
    private final Attestations attestations;
    private final LeaderHints hints;
    private final StatisticsCollector statistics;
    private final Participants participants;
    private final Feeds feeds;
    private final Map<RequestId, ActorSlot<?>> callers = new LinkedHashMap<>();
    private final FullDisks fullDisks = new FullDisks();
    private final WaitingRequests actorRequests = new WaitingRequests();
    private CurrentTime now;
    private boolean stopping;
    private AccessControl access = AccessControl.INSECURE;
    private Consumer<Request> sagas = _ -> {};
    private AdmissionGate gate = (entering, _) -> admit(entering);

    public RequestDispatcher(
            NodeId self,
            Replicas replicas,
            NodeActors actors,
            MessageSender messages,
            LocalRequests local,
            Timers timers,
            Catalog catalog,
            Randomness random,
            HostObserver observer,
            RequestTracer tracer,
            StatisticsCollector statistics,
            Keyring keys,
            CurrentTime now) {
        this.self = self;
        this.replicas = replicas;
        this.actors = actors;
        this.messages = messages;
        this.local = local;
        this.timers = timers;
        this.catalog = catalog;
        catalogCopy =
                new CatalogCopyReads(
                        catalog, node -> actors.liveness.liveness(node) == Liveness.ALIVE);
        catalogChanges = new CatalogChangeReads(catalog);
        this.observer = observer;
        this.tracer = tracer;
        this.statistics = statistics;
        this.now = now;
        attestations =
                new Attestations(
                        self,
                        catalog,
                        keys,
                        new WitnessedLies(catalog, this::falseAnswerSeen),
                        messages::send);
        router = new Router(this, catalog, random, attestations);
        hints = new LeaderHints(self, catalog);
        feeds =
                new Feeds(
                        self,
                        new ClientId(random.stream("feeds").nextLong()),
                        catalog,
                        replicas,
                        this);
        participants =
                new Participants(
                        this,
                        actors,
                        replicas,
                        catalog,
                        new ClientId(random.stream("empty entries").nextLong()));
    }

    public Feeds feeds() {
        return feeds;
    }

    public Participants participants() {
        return participants;
    }

    /// Makes changed roles and grants take effect.
    public void updateAccess() {
        access.catalogUpdated(catalog);
    }

    public void restrictClients(AccessControl control) {
        access = control;
    }

    public void admitThrough(AdmissionGate admission) {
        gate = admission;
    }

    public void passSagaRequestsTo(Consumer<Request> receiver) {
        sagas = receiver;
    }

    CurrentTime now() {
        return now;
    }

    public Router router() {
        return router;
    }

    /// Starts a turn at this time.
    void startTurn(CurrentTime turn) {
        now = turn;
        attestations.startTurn();
        tracer.startTurn(turn.monotonicNanos());
    }

    // ---- requests ---------------------------------------------------------------------------

    /// A request arrived in this envelope: from a client, or relayed by another node's router.
    void requestReceived(Request request, Envelope envelope) {
        if (request.origin().isClient())
            enter(
                    new EnteringRequest(
                            request,
                            envelope.remainingMillis(),
                            envelope.epoch(),
                            access.user(request.origin()),
                            RequestMarks.of(envelope)));
        else if (!isTakenByNode(request) && !gate.holdsRelayed(request, now)) toReplica(request);
    }

    /// Lets in the requests that the request port has for this turn.
    void enterLocalRequests() {
        for (RequestPort.Call call = local.next(); call != null; call = local.next())
            enter(
                    new EnteringRequest(
                            call.request(),
                            call.remainingMillis(),
                            LeaderHint.NOT_WANTED,
                            call.user().isEmpty()
                                    ? access.user(call.request().origin())
                                    : call.user(),
                            new RequestMarks(true, call.isBackground(), call.isRetry())));
    }

    /// Refuses them instead, because the node does not serve.
    void rejectLocalRequests(Outcome.Refused why) {
        for (RequestPort.Call call = local.next(); call != null; call = local.next())
            send(call.request().origin(), call.request().id(), why);
    }

    /// The one way in for the requests of clients.
    private void enter(EnteringRequest entering) {
        Request request = entering.request();
        Optional<Outcome.Refused> denied =
                stopping ? Optional.of(nodeStopping()) : access.refusal(request, catalog);
        if (denied.isPresent()) reply(request, denied.get());
        else gate.entered(entering, now);
    }

    /// The [AdmissionGate] lets the request in.
    public void admit(EnteringRequest entering) {
        Request request = entering.request();
        if (isTakenByNode(request)) return;
        Optional<Outcome.Refused> refused =
                RequestValidator.refusal(request, catalog)
                        .or(() -> RequestValidator.expiryRefusal(request, now.hybrid()));
        if (refused.isPresent()) refuse(request, refused.get());
        else if (TransactionCoordinator.coordinates(request))
            toCoordinator(request, tracer::requestRouted);
        else route(request, entering.remainingMillis(), entering.hintTag());
    }

    /// The [AdmissionGate] turns the request away. A client that does not read `retryAfterMillis`
    /// knows no code for overload but `CAP-1103`, and gets that.
    public void shed(EnteringRequest entering, Outcome.Refused why, long retryAfterMillis) {
        Request request = entering.request();
        access.finished(request, why);
        reply(
                request,
                entering.marks().readsRetryAfter()
                        ? RetryAfter.addTo(why, retryAfterMillis)
                        : new Outcome.Refused(ErrorCode.OVERLOADED, why.message()));
    }

    /// The [AdmissionGate] lets a relayed request in.
    public void admitRelayed(Request request) {
        toReplica(request);
    }

    /// Whether a request with this id was admitted and has no outcome yet.
    public boolean isInProgress(RequestId id) {
        return router.isPending(id) || actorRequests.contains(id);
    }

    /// Takes a request that concerns no shard; false for any other.
    private boolean isTakenByNode(Request request) {
        if (request.operation() instanceof AdminOperation.StatisticsRequest wanted) {
            statistics.answer(wanted, now, outcome -> answer(request, outcome));
            return true;
        }
        if (!(request.operation() instanceof AdminOperation.ClusterAdminOperation)) return false;
        if (!actorRequests.add(request, now.monotonicNanos(), Long.MAX_VALUE)) return true;
        if (request.operation() instanceof AdminOperation.SagaRequest) toSagas(request);
        else actors.operationsSlot.offer(new ActorInput.RequestReceived<>(request));
        return true;
    }

    private void toSagas(Request request) {
        catalog.versionRefusal(Feature.SAGAS, "a saga")
                .ifPresentOrElse(
                        why -> nodeActorAnswered(new ActorOutbox.Reply(request.id(), why)),
                        () -> sagas.accept(request));
    }

    private void route(Request request, long remainingMillis, long hintTag) {
        Optional<Outcome> fromCopy = catalogCopy.answer(request);
        if (fromCopy.isPresent()) answer(request, fromCopy.get());
        else router.requested(now, tracer.requestRouted(request), remainingMillis, hintTag);
    }

    @Override
    public void coordinate(Request request) {
        toCoordinator(request, UnaryOperator.identity());
    }

    private void toCoordinator(Request request, UnaryOperator<Request> traced) {
        if (actorRequests.isFull())
            refuse(
                    request,
                    new Outcome.Refused(
                            ErrorCode.OVERLOADED,
                            self
                                    + " coordinates "
                                    + actorRequests.size()
                                    + " requests; try again later"));
        else if (actorRequests.add(request, now.monotonicNanos(), Long.MAX_VALUE))
            actors.coordinatorSlot.offer(new ActorInput.RequestReceived<>(traced.apply(request)));
    }

    private void refuse(Request request, Outcome.Refused why) {
        answer(request, why);
    }

    private void answer(Request request, Outcome outcome) {
        if (request.origin().isClient()) gate.finished(request, outcome, now.monotonicNanos(), now);
        reply(request, outcome);
    }

    private void reply(Request request, Outcome outcome) {
        observer.requestAnswered(request, outcome, now.monotonicNanos());
        replicaAnswered(request.origin(), request.id(), outcome);
    }

    /// From now on new client requests are refused. Requests in progress continue.
    public void refuseNewClients() {
        stopping = true;
    }

    private Outcome.Refused nodeStopping() {
        return new Outcome.Refused(
                ErrorCode.NODE_STOPS, self + " is shutting down; connect to another node");
    }

    /// An actor of this node sends a request to a shard, on whichever node it is.
    public void callFromActor(ActorSlot<?> caller, Request request) {
        callers.put(request.id(), caller);
        router.requested(now, request, 0);
    }

    @Override
    public void ask(NodeId node, Request request) {
        if (!tracer.isIdle()) tracer.replicaAsked(request.id(), node);
        if (node.equals(self)) toReplica(request);
        else messages.sendRequest(node, request, now.hybrid());
    }

    /// Encodes the request only once.
    @Override
    public void askAll(List<NodeId> nodes, Request request) {
        Envelope envelope = MessageSender.envelopeOf(request, now.hybrid());
        for (NodeId node : nodes) {
            if (!tracer.isIdle()) tracer.replicaAsked(request.id(), node);
            if (node.equals(self)) toReplica(request);
            else messages.send(node, envelope);
        }
    }

    private void toReplica(Request request) {
        ReplicaSlot<?> slot = replicas.of(request.shard());
        Outcome refused = slot == null ? noReplicaHere(request.shard()) : refusal(slot, request);
        if (slot == null || refused != null) {
            if (refused == null) return;
            if (slot == null) replicaAnswered(request.origin(), request.id(), refused);
            else replicaAnswered(slot, request.origin(), request, refused);
            return;
        }
        long remaining = (request.tag().expiry().millis() - now.hybrid().millis()) * 1_000_000L;
        if (remaining < 0 && slot.waiting.size() >= BUSY_REPLICA_REQUESTS) return;
        tracer.replicaReceived(request, slot.actor.address);
        if (slot.waiting.add(request, now.monotonicNanos(), remaining)) {
            statistics.count(slot, request.operation(), now);
            catalogChanges.requested(request);
            if (request.operation() instanceof FeedPoll poll)
                feeds.requested(slot, request.id(), poll, now);
            else slot.requested(request);
        }
    }

    void statisticsReceived(NodeId from, Envelope envelope) {
        statistics.received(from, envelope.body(), now);
    }

    /// A replica's message says whether its node's disk is full.
    void diskReported(NodeId node, boolean isFull) {
        fullDisks.update(node, isFull, now.monotonicNanos());
    }

    private @Nullable Outcome refusal(ReplicaSlot<?> slot, Request request) {
        if (!slot.runs())
            return new Outcome.Refused(
                    ErrorCode.REPLICA_FAILED,
                    "replica "
                            + slot.actor.address
                            + " has stopped; retry, and another replica will be asked");
        if (slot.waiting.isFull())
            return new Outcome.Refused(
                    ErrorCode.OVERLOADED,
                    WaitingRequests.MAX_WAITING
                            + " requests wait at "
                            + slot.actor.address
                            + "; try again later");
        if (request.operation().isTransactional()
                && (!slot.policy().has(Trait.TRANSACTIONS) || slot.shard().equals(ShardId.SYSTEM)))
            return TransactionValidator.notTransactional(slot.shard());
        if (!catalog.copies().isEmpty()) {
            Optional<Outcome.Refused> ofCopy =
                    new CopyGate(catalog).refusalAtReplica(slot.store, request);
            if (ofCopy.isPresent()) return ofCopy.get();
        }
        if (slot.policy().has(Trait.IN_MEMORY)) return slot.memoryRefusal(request);
        // Replicas that merge concurrent writes need no majority; each refuses for itself.
        if (slot.store.mergesConcurrentWrites()) return null;
        return fullDisks
                .refusal(request, slot.policy(), slot.store.descriptor(), now.monotonicNanos())
                .orElse(null);
    }

    /// The asking node may have an old catalog, such as one that only knows the initial cluster. So
    /// it is redirected to a node that has the shard.
    private Outcome noReplicaHere(ShardId shard) {
        Optional<NodeId> better = leaderOrMember(shard);
        if (better.isPresent()) return new Outcome.Redirected(shard, better.get(), 0);
        return new Outcome.Refused(
                ErrorCode.SHARD_MOVED,
                "there is no replica of shard "
                        + shard
                        + " on "
                        + self
                        + "; retry, and the request will be routed again");
    }

    private Optional<NodeId> leaderOrMember(ShardId shard) {
        NodeId leader = router.leader(shard);
        if (!leader.isNone() && !leader.equals(self)) return Optional.of(leader);
        return catalog.shard(shard).stream()
                .flatMap(row -> row.holders().stream())
                .map(Member::node)
                .filter(node -> !node.equals(self) && liveness(node) == Liveness.ALIVE)
                .findFirst();
    }

    // ---- outcomes ---------------------------------------------------------------------------

    /// An outcome arrived in a frame.
    void outcomeReceived(NodeId from, MessageSender.RequestOutcome answer) {
        if (!tracer.isIdle()) tracer.answerReceived(answer.id(), from);
        router.answered(now, from, answer.id(), answer.outcome());
    }

    /// Returns the answer of a replica, or of the node if it has none, to the relaying node.
    @Override
    public void replicaAnswered(NodeId relay, RequestId id, Outcome answer) {
        Outcome outcome = catalogChanges.completed(id, answer);
        if (!tracer.isIdle()) {
            tracer.replicaAnswered(id, outcome);
            if (relay.equals(self)) tracer.answerReceived(id, self);
        }
        if (relay.equals(self)) router.answered(now, self, id, outcome);
        else send(relay, id, outcome);
    }

    private void send(NodeId to, RequestId id, Outcome outcome) {
        if (!to.isClient() || !local.answer(to, id, outcome)) messages.sendOutcome(to, id, outcome);
    }

    @Override
    public void replicaAnswered(
            ReplicaSlot<?> slot, NodeId relay, Request request, Outcome answer) {
        if (feeds.takesOutcome(slot, request.id(), answer)) return;
        if (slot.policy().has(Trait.BYZANTINE) && Attestations.goesToAllVoters(request)) {
            if (!tracer.isIdle()) tracer.replicaAnswered(request.id(), answer);
            attestations.answer(relay, request, answer).ifPresent(this::voteReceived);
        } else {
            replicaAnswered(relay, request.id(), answer);
        }
    }

    /// An envelope of the exchange with replicas that may lie.
    void attestationReceived(NodeId from, Envelope envelope) {
        attestations
                .received(from, envelope, access::allowsAttestations)
                .ifPresent(this::voteReceived);
    }

    private void voteReceived(Vote vote) {
        if (!tracer.isIdle()) tracer.answerReceived(vote.id(), vote.voter());
        router.voted(now, vote);
    }

    public WitnessedLies lies() {
        return attestations.lies();
    }

    private void falseAnswerSeen(Accusation seen) {
        observer.eventPublished(
                new ActorAddress(self, seen.shard(), ReplicaId.NONE),
                new ActorEvent.LieDetected(seen.liar(), seen.lie()));
    }

    @Override
    public void served(Request request, long hintTag, ShardDescriptor shard, NodeId node) {
        if (!request.origin().isClient()) return;
        observer.requestServed(!node.equals(self));
        Optional<LeaderHint> hint = hints.after(hintTag, shard, node);
        if (hint.isPresent()) messages.sendHint(request.origin(), hint.get());
    }

    /// Returns the router's outcome to the origin.
    @Override
    public void deliver(NodeId origin, RequestId id, Outcome outcome) {
        if (!tracer.isIdle()) tracer.originAnswered(id, outcome);
        if (!origin.equals(self)) {
            send(
                    origin,
                    id,
                    origin.isClient() ? NodeNameRewriter.rewrite(outcome, catalog) : outcome);
            return;
        }
        ActorSlot<?> caller = callers.remove(id);
        if (caller != null) caller.offer(new ActorInput.CallAnswered<>(id, outcome));
    }

    /// A poll waits long, and must not bring changes to a user who has lost its grant meanwhile.
    @Override
    public Outcome permitted(Request request, Outcome outcome) {
        if (!(request.operation() instanceof FeedPoll) || !request.origin().isClient())
            return outcome;
        return outcome instanceof Outcome.Done
                ? access.refusal(request, catalog).map(Outcome.class::cast).orElse(outcome)
                : outcome;
    }

    @Override
    public void finished(Request request, long begunNanos, Outcome outcome) {
        if (!request.origin().isClient()) return;
        observer.requestAnswered(request, outcome, begunNanos);
        access.finished(request, outcome);
        gate.finished(request, outcome, begunNanos, now);
    }

    /// An actor of the node itself answers a request that it was given.
    public void nodeActorAnswered(ActorOutbox.Reply reply) {
        WaitingRequests.WaitingRequest entry = actorRequests.remove(reply.id());
        if (entry == null) return;
        finished(entry.request, entry.startNanos, reply.outcome());
        for (NodeId origin : entry.origins) deliver(origin, reply.id(), reply.outcome());
    }

    // ---- what the router needs --------------------------------------------------------------

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public boolean hasReplica(ShardId shard) {
        ReplicaSlot<?> slot = replicas.running(shard);
        return slot != null && !slot.store.isSpare();
    }

    @Override
    public Liveness liveness(NodeId node) {
        return actors.liveness.liveness(node);
    }

    @Override
    public void catalogIsStale() {
        if (actors.catalogFetcher.catalogIsStale())
            fireNow(actors.catalogFetcherSlot, CatalogFetcher.FETCH);
    }

    /// Makes this timer of one of the node's own actors fire now.
    public void fireNow(ActorSlot<?> slot, Timer timer) {
        timers.schedule(slot.address, timer, now.monotonicNanos());
    }

    /// Removes expired requests that wait at replicas; returns whether any still wait.
    public boolean sweepWaiting() {
        boolean any = false;
        actorRequests.forgetExpired(now.monotonicNanos());
        for (ReplicaSlot<?> slot : replicas.all()) any |= slot.sweepWaiting(now.monotonicNanos());
        return any || !actorRequests.isEmpty();
    }
}
