package io.capstan.node.dispatch;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.LeaderHint;
import io.capstan.core.wire.RequestMarks;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogCopyReads;
import io.capstan.node.control.AccessKeySealing;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.RequestTracer;
import io.capstan.node.router.RequestValidator;
import io.capstan.transaction.coordinator.TransactionCoordinator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The one way in for the requests of clients, from a socket or from the request port.
///
/// A request passes the [AccessControl], the [AdmissionGate] and the validation, in this order.
/// Then it goes to the router or to the [NodeRequests]. Access control and gate learn its outcome.
public final class ClientRequests {
    /// Beyond this, the oldest open one counts as a client's request.
    private static final int MAX_BACKGROUND_READS = 1_024;

    private final SequencedSet<RequestId> backgroundReads = new LinkedHashSet<>();
    private final RequestDispatcher requests;
    private final LocalRequests local;
    private final LeaderCalls calls;
    private final Catalog catalog;
    private final HostObserver observer;
    private final RequestTracer tracer;
    private final CatalogCopyReads catalogCopy;
    private boolean stopping;
    private AccessControl access = AccessControl.INSECURE;
    private AdmissionGate gate = (entering, _) -> admit(entering);

    ClientRequests(
            RequestDispatcher requests,
            LocalRequests local,
            LeaderCalls calls,
            Catalog catalog,
            HostObserver observer,
            RequestTracer tracer) {
        this.requests = requests;
        this.local = local;
        this.calls = calls;
        this.catalog = catalog;
        this.observer = observer;
        this.tracer = tracer;
        catalogCopy =
                new CatalogCopyReads(
                        catalog,
                        node -> requests.liveness(node) == Liveness.ALIVE,
                        requests::isSystemReplicaBehind);
    }

    public void restrictClients(AccessControl control) {
        access = control;
    }

    public AccessKeySealing sealing() {
        return access.sealing();
    }

    /// Makes changed roles and grants take effect.
    public void updateAccess() {
        access.catalogUpdated(catalog);
    }

    public void admitThrough(AdmissionGate admission) {
        gate = admission;
    }

    /// From now on new client requests are refused. Requests in progress continue.
    public void refuseNewClients() {
        stopping = true;
    }

    boolean allowsAttestations(NodeId client, Optional<ClientId> session, TableEntry table) {
        return access.allowsAttestations(client, session, table);
    }

    /// A request arrived in this envelope: from a client, or relayed by another node's router.
    void received(Request request, Envelope envelope) {
        if (request.origin().isClient())
            enter(
                    new EnteringRequest(
                            request,
                            envelope.remainingMillis(),
                            envelope.epoch(),
                            access.user(request.origin()),
                            RequestMarks.of(envelope)));
        else if (!requests.ofNode().takes(request) && !gate.holdsRelayed(request, requests.now()))
            requests.ofReplicas().offer(request);
    }

    /// Lets in the requests that the request port has for this turn.
    void enterLocalRequests() {
        for (RequestPort.Call call = local.next(); call != null; call = local.next()) {
            if (call.isBackground() && call.request().operation() instanceof Query)
                backgroundReads.add(call.request().id());
            if (backgroundReads.size() > MAX_BACKGROUND_READS) backgroundReads.removeFirst();
            enter(
                    new EnteringRequest(
                            call.request(),
                            call.remainingMillis(),
                            LeaderHint.NOT_WANTED,
                            chargedUser(call),
                            new RequestMarks(true, call.isBackground(), call.isRetry())));
        }
    }

    private String chargedUser(RequestPort.Call call) {
        return call.user().isEmpty() ? access.user(call.request().origin()) : call.user();
    }

    /// See [RequestPort#tryCall]. `clock` reads the machine's clocks.
    public @Nullable NodeOutcome tryCall(
            RequestPort.Call call, Supplier<@Nullable CurrentTime> clock) {
        Request request = call.request();
        ReplicaSlot<?> leader = stopping ? null : calls.leaderOf(request);
        if (leader == null) return null;
        CurrentTime now = clock.get();
        if (now == null || !now.hybrid().isAfter(call.seen())) return null;
        requests.startCall(now);
        NodeOutcome outcome = access.refusal(request, catalog).orElse(null);
        if (outcome == null)
            outcome = gate.admitCall(request, chargedUser(call), now, () -> call(leader, request));
        if (outcome != null) observer.requestAnswered(request, outcome, now.monotonicNanos());
        return outcome;
    }

    private @Nullable NodeOutcome call(ReplicaSlot<?> leader, Request request) {
        return RequestValidator.refusal(request, catalog).isPresent()
                ? null
                : calls.call(leader, request);
    }

    /// Refuses the port's requests of this turn, because the node does not serve.
    void rejectLocalRequests(Refusal why) {
        for (RequestPort.Call call = local.next(); call != null; call = local.next())
            requests.send(call.request().origin(), call.request().id(), why);
    }

    private void enter(EnteringRequest entering) {
        Request request = entering.request();
        Optional<Refusal> denied =
                stopping ? Optional.of(nodeStopping()) : access.refusal(request, catalog);
        if (denied.isPresent()) reply(request, denied.get());
        else gate.entered(entering, requests.now());
    }

    private Refusal nodeStopping() {
        return new Refusal(
                ErrorCode.NODE_STOPS,
                requests.self() + " is shutting down; connect to another node");
    }

    /// The [AdmissionGate] lets the request in.
    public void admit(EnteringRequest entering) {
        Request request = entering.request();
        if (requests.ofNode().takes(request)) return;
        Optional<Refusal> refused =
                RequestValidator.refusal(request, catalog)
                        .or(() -> RequestValidator.expiryRefusal(request, requests.now().hybrid()));
        if (refused.isPresent()) answer(request, refused.get());
        else if (!answersByCall(request, entering.hintTag())) passOn(entering);
    }

    private void passOn(EnteringRequest entering) {
        Request request = entering.request();
        if (TransactionCoordinator.coordinates(request))
            requests.ofNode().toCoordinator(request, tracer::requestRouted);
        else route(request, entering.remainingMillis(), entering.hintTag());
    }

    /// Not if several loops share the turn: they read their stripes side by side.
    private boolean answersByCall(Request request, long hintTag) {
        boolean isGet = request.operation() instanceof Query.Get;
        if (!(isGet || readsKeys(request))
                || requests.stripes().loops().count() > 1
                || request.tag().expiry().millis() <= requests.now().hybrid().millis())
            return false;
        ReplicaSlot<?> leader = calls.leaderOf(request);
        if (leader == null || requests.isInProgress(request.id())) return false;
        NodeOutcome outcome = calls.call(leader, request);
        if (outcome == null) return false;
        if (isGet)
            catalog.shard(leader.shard())
                    .ifPresent(shard -> requests.served(request, hintTag, shard, requests.self()));
        answer(request, outcome);
        return true;
    }

    private static boolean readsKeys(Request request) {
        return request.operation() instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Keys;
    }

    /// The [AdmissionGate] turns the request away. A client that does not read `retryAfterMillis`
    /// knows no code for overload but `CAP-1103`, and gets that.
    public void shed(EnteringRequest entering, Refusal why, long retryAfterMillis) {
        Request request = entering.request();
        access.finished(request, why);
        reply(
                request,
                entering.marks().readsRetryAfter()
                        ? Refusal.withRetryAfter(why, retryAfterMillis)
                        : new Refusal(ErrorCode.OVERLOADED, why.message()));
    }

    private void route(Request request, long remainingMillis, long hintTag) {
        Optional<NodeOutcome> fromCopy = catalogCopy.answer(request);
        if (fromCopy.isPresent()) answer(request, fromCopy.get());
        else
            requests.router()
                    .requested(
                            requests.now(),
                            tracer.requestRouted(request),
                            remainingMillis,
                            hintTag);
    }

    void answer(Request request, NodeOutcome outcome) {
        if (request.origin().isClient())
            gate.finished(request, outcome, requests.now().monotonicNanos(), requests.now());
        reply(request, outcome);
    }

    private void reply(Request request, NodeOutcome outcome) {
        report(request, outcome, requests.now().monotonicNanos());
        requests.ofReplicas().replicaAnswered(request.origin(), request.id(), outcome);
    }

    /// A poll waits long, and must not bring changes to a user who has lost its grant meanwhile.
    NodeOutcome permitted(Request request, NodeOutcome outcome) {
        if (!request.operation().isLongPoll() || !request.origin().isClient()) return outcome;
        return outcome instanceof Outcome.Done
                ? access.refusal(request, catalog).map(NodeOutcome.class::cast).orElse(outcome)
                : outcome;
    }

    void finished(Request request, long begunNanos, NodeOutcome outcome) {
        if (!request.origin().isClient()) return;
        report(request, outcome, begunNanos);
        access.finished(request, outcome);
        gate.finished(request, outcome, begunNanos, requests.now());
    }

    private void report(Request request, NodeOutcome outcome, long begunNanos) {
        if (!backgroundReads.isEmpty() && backgroundReads.remove(request.id()))
            observer.backgroundReadAnswered(request, outcome, begunNanos);
        else observer.requestAnswered(request, outcome, begunNanos);
    }
}
