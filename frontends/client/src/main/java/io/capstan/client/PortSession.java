package io.capstan.client;

import io.capstan.core.Internal;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A session inside a node, over its [RequestPort]. It gives requests their ids, keeps the order of
/// the writes to a row and the session token, and falls back to weaker levels.
///
/// The port loses nothing, so attempts have no timeout: the router alone deals with silent
/// replicas, elections and moves. A request goes in again, under the same id, only if the node
/// hands it back with time left. That happens while the node starts, while a shard has no quorum,
/// after a refusal for overload, and when a coordinator does not know the outcome of a commit.
///
/// Invariant: it learns no time that is far ahead of the node's clock. All connections of the node
/// share it, and the node would refuse all their requests.
public final class PortSession implements SessionCore {

    /// A node forgets a request after a minute, and then cannot answer it.
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(62);

    private final RequestPort port;
    private final NodeId endpoint;
    private final NodeId contact;
    private final OpenRequests open;

    /// A call neither waits nor is repeated, so it needs no number and no expiry.
    private final RequestTag callTag;

    private final RequestPort.Receiver receiver;

    /// `endpoint` and `id` are drawn for this session and never reused. Results name `contact` as
    /// their node. The owner's `receiver` must call [#answered].
    public PortSession(
            RequestPort port,
            RequestPort.Receiver receiver,
            NodeId endpoint,
            ClientId id,
            NodeId contact,
            Randomness random,
            ClientOptions options) {
        this.port = port;
        this.receiver = receiver;
        this.endpoint = endpoint;
        this.contact = contact;
        callTag = new RequestTag(new RequestId(id, 0), 0, HybridTime.MAX);
        open = new OpenRequests(endpoint, id, options, random);
    }

    @Override
    public long submit(long now, long wallMillis, ClientRequest request, Requester requester) {
        HybridTime begun = clusterTime(now, wallMillis);
        open.window.stamps.forgetFuture(begun);
        long ticket = open.start(request, requester, begun, false, now);
        sendWaiting(now);
        return ticket;
    }

    /// See [RequestPort#tryCall]; from any thread. The owner passes an answer on to [#observe].
    @Internal
    public @Nullable NodeOutcome tryCall(ClientRequest asked, Requester requester) {
        if (!(asked.ask() instanceof Query query)
                || asked.levels().size() != 1
                || requester.isBackground()) return null;
        SessionToken token = open.session.token();
        var request =
                new Request(
                        callTag,
                        endpoint,
                        asked.table(),
                        asked.shard(),
                        0,
                        asked.levels().getFirst(),
                        asked.replicaCount(),
                        token,
                        asked.trace(),
                        query);
        NodeOutcome outcome =
                port.tryCall(
                        new RequestPort.Call(
                                request, 0, token.seen(), requester.user(), false, false));
        return outcome instanceof Outcome.Done done && isFarAhead(done) ? null : outcome;
    }

    private boolean isFarAhead(Outcome.Done done) {
        return port.isFarAhead(Session.latestTimeIn(done));
    }

    /// The newest timestamp in any of its answers; from any thread.
    @Internal
    public HybridTime seen() {
        return open.session.token().seen();
    }

    /// Adds an answer to the session's token.
    @Internal
    public void observe(Outcome.Done done) {
        open.session.observe(done, port.time());
    }

    /// Makes this the session of many clients, whose requests have nothing to do with each other.
    /// It then keeps neither the order of writes nor what it has seen.
    @Internal
    public void share() {
        open.isShared = true;
    }

    /// Whether a request would be sent at once.
    @Internal
    public boolean hasRoom() {
        return open.window.isOpen();
    }

    private void sendWaiting(long now) {
        open.sendWaiting(now, pending -> attempt(pending, now));
    }

    private void attempt(PendingRequest pending, long now) {
        RequestPort.Call call =
                new RequestPort.Call(
                        pending.numbered(),
                        OpenRequests.millisForNode(pending, now),
                        open.seen(),
                        pending.requester.user(),
                        pending.requester.isBackground(),
                        pending.levelAttempts > 0);
        pending.attemptStarted(contact, 0);
        if (port.submit(call, receiver))
            open.schedule.schedule(pending, now + LONGEST_SILENCE.toNanos());
        else
            refused(
                    pending,
                    new Refusal(
                            ErrorCode.OVERLOADED,
                            "too many requests wait for the node; retry later"),
                    now);
    }

    /// The node has answered an attempt.
    public void answered(RequestId id, NodeOutcome outcome, long now) {
        PendingRequest pending = open.window.of(id).orElse(null);
        if (pending == null || !pending.awaiting) return;
        switch (outcome) {
            case Outcome.Done done -> done(pending, done, now);
            case Refusal refused -> refused(pending, refused, now);
            case Outcome.Redirected unused -> {
                pending.failedCleanly();
                open.pause(pending, now);
            }
            case Outcome.Unknown unknown -> {
                pending.lastUnknown = Optional.of(unknown);
                pending.outcomeUnknown();
                open.pause(pending, now);
            }
        }
        sendWaiting(now);
    }

    private void done(PendingRequest pending, Outcome.Done done, long now) {
        if (done.result() instanceof Result.NewestTimestamp) {
            open.confirmStartTime(pending, done.stamp());
            return;
        }
        if (!open.isShared && !Session.ignores(pending.request)) {
            if (!isFarAhead(done)) open.session.observe(pending.request.table(), done, port.time());
            else if (!readsNewestRows(pending)) {
                failForFutureTime(pending, done, now);
                return;
            }
        }
        open.finish(pending, done, contact, now);
    }

    /// Its answer depends on no time, whereas a snapshot would lack the rows from the future.
    private static boolean readsNewestRows(PendingRequest pending) {
        return (pending.operation() instanceof Query.Get
                        || pending.operation() instanceof Query.Scan)
                && (pending.level().equals(Consistency.LINEARIZABLE)
                        || pending.level().equals(Consistency.EVENTUAL));
    }

    private void failForFutureTime(PendingRequest pending, Outcome.Done done, long now) {
        String why =
                done.shard()
                        + " was written at a time "
                        + (Session.latestTimeIn(done).millis() - port.time().millis())
                        + " ms ahead of this node's clock; see `capstan status`";
        if (pending.operation() instanceof Query)
            refused(pending, new Refusal(ErrorCode.CLOCK_AHEAD, why), now);
        else open.finish(pending, new Outcome.Unknown(why), contact, now);
    }

    private void refused(PendingRequest pending, Refusal refused, long now) {
        pending.failedCleanly();
        Optional<Duration> wait = refused.retryAfter();
        if (wait.isPresent()) open.shed(pending, contact, refused, wait.get(), now);
        else if (!open.settles(pending, contact, true, refused, now)) open.pause(pending, now);
    }

    @Override
    public void elapsed(long now) {
        for (PendingRequest due = open.nextDue(now); due != null; due = open.nextDue(now)) {
            if (now >= due.deadlineNanos)
                open.finish(due, OutcomeRules.atDeadline(due), NodeId.NONE, now);
            else if (now >= due.levelDeadlineNanos) open.fallBack(due);
            else attempt(due, now);
        }
        sendWaiting(now);
    }

    @Override
    public long nextTimerNanos() {
        return open.nextTimerNanos();
    }

    @Override
    public List<FinishedRequest> drainResults() {
        return open.drainResults();
    }

    @Override
    public void close(long now) {
        open.close(now);
        port.close(endpoint);
    }

    @Override
    public Session session() {
        return open.session;
    }

    @Internal
    @Override
    public void onTableReplaced(Consumer<TableCopy> listener) {
        open.replaced.setListener(listener);
    }

    @Override
    public String exportSession() {
        return SessionTokenText.print(
                new SessionTokenText.ClusterToken(port.cluster(), open.session.token()));
    }

    @Override
    public Optional<Refusal> importSession(SessionTokenText.ClusterToken carried) {
        return open.session.merge(carried, port.cluster(), port.time());
    }

    /// An idle node has not read its clock for a while.
    @Override
    public HybridTime clusterTime(long now, long wallMillis) {
        return HybridTime.ofMillis(Math.max(wallMillis, port.time().millis()));
    }

    @Override
    public boolean hasHeardFromNode() {
        return true;
    }
}
