package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.port.Entropy;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One client session: accepts requests, has them carried out ([PendingRequests]), and remembers
/// what it has seen of the cluster.
///
/// It owns no thread, clock or socket: time and frames come in as arguments, frames and results
/// leave through [#drainFrames] and [#drainResults]. One thread at a time.
public final class ClientCore implements SessionCore {
    /// The most bytes of keys and values in one request; a larger one is refused without being
    /// sent.
    public static final int MAX_REQUEST_BYTES = 4 << 20;

    private final Contacts contacts;
    private final DirectRoutes routes;
    private final FramePacker frames;
    private final OpenRequests open;
    private final AttestedTables attested;
    private final PendingRequests requests;

    private final ClusterClock clock = new ClusterClock();

    /// `endpoint` and `id` are drawn for this session and never reused. `contacts`: the nodes to
    /// ask, at least one.
    public ClientCore(
            NodeId endpoint,
            ClientId id,
            List<NodeId> contacts,
            Randomness random,
            ClientOptions options) {
        this(endpoint, id, contacts, random, options, false);
    }

    /// If it `isDirect`, the session also asks the leaders of shards ([DirectRoutes]), and its
    /// caller must carry out [#drainLinkChanges].
    public ClientCore(
            NodeId endpoint,
            ClientId id,
            List<NodeId> contacts,
            Randomness random,
            ClientOptions options,
            boolean isDirect) {
        Invariant.check(endpoint.isClient(), "%s is no client's endpoint", endpoint);
        this.contacts = new Contacts(contacts, random);
        this.routes = new DirectRoutes(isDirect, random);
        this.open = new OpenRequests(endpoint, id, options, random);
        this.frames = new FramePacker(endpoint);
        this.attested = new AttestedTables(endpoint, id, contacts, frames);
        this.requests = new PendingRequests(open, this.contacts, routes, frames, clock, attested);
    }

    /// The table's replicas may lie: from now on an answer counts only if f+1 of them have
    /// authenticated it for this session. The session's secret is drawn from `entropy`, once.
    public void requireAttestations(TableId table, int replicas, Entropy entropy) {
        attested.add(table, replicas, entropy);
    }

    /// From now on it retries as the first releases do, without a budget or `retry_after`. The
    /// simulator shows with it what those are for.
    public void retryWithoutLimits() {
        requests.isUnlimited = true;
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

    /// The contact that the next request is sent to.
    public NodeId contact() {
        return contacts.current();
    }

    @Override
    public String exportSession() {
        return SessionTokenText.print(
                new SessionTokenText.ClusterToken(frames.cluster(), open.session.token()));
    }

    @Override
    public Optional<Refusal> importSession(SessionTokenText.ClusterToken carried) {
        return open.session.merge(carried, frames.cluster(), clock.newest());
    }

    @Override
    public HybridTime clusterTime(long monotonicNanos, long wallMillis) {
        return clock.at(monotonicNanos, wallMillis);
    }

    @Override
    public boolean hasHeardFromNode() {
        return !clock.newest().equals(HybridTime.ZERO);
    }

    @Override
    public void close(long monotonicNanos) {
        open.close(monotonicNanos);
    }

    /// The number of unfinished requests, waiting or in flight.
    public int unfinished() {
        return open.size();
    }

    /// Whether this step of a transaction commits a row, or queues for its lock, that a command
    /// with at most this ticket still has to write.
    @Internal
    public boolean wouldOvertake(ClientRequest step, long ticket) {
        return open.wouldOvertake(step, ticket);
    }

    /// The number of received frames that were malformed or from another cluster.
    public long droppedFrames() {
        return frames.dropped();
    }

    /// Sends a request to the shard that owns the first key. Returns the ticket of its
    /// [result][FinishedRequest].
    public long submit(
            long monotonicNanos,
            long wallMillis,
            TableId table,
            Consistency level,
            Operation operation,
            Duration deadline) {
        return submit(monotonicNanos, wallMillis, table, ShardId.NONE, level, operation, deadline);
    }

    /// Sends a request to this shard: for scans, which go shard by shard.
    public long submit(
            long monotonicNanos,
            long wallMillis,
            TableId table,
            ShardId shard,
            Consistency level,
            Operation operation,
            Duration deadline) {
        ClientRequest request =
                new ClientRequest(
                        table, shard, List.of(level), operation, TraceContext.NONE, deadline);
        return submit(monotonicNanos, wallMillis, request);
    }

    /// Sends this request.
    public long submit(long monotonicNanos, long wallMillis, ClientRequest request) {
        return submit(monotonicNanos, wallMillis, request, Requester.FOREGROUND);
    }

    @Override
    public long submit(
            long monotonicNanos, long wallMillis, ClientRequest request, Requester requester) {
        // A read may go out with a wrong time: it is refused at most, and goes out again.
        boolean asksTime =
                !(request.ask() instanceof Query) && !clock.isKnown(monotonicNanos, wallMillis);
        HybridTime begun = clock.at(monotonicNanos, wallMillis);
        long ticket = open.start(request, requester, begun, asksTime, monotonicNanos);
        requests.sendWaiting(monotonicNanos);
        return ticket;
    }

    /// A frame has arrived from a contact, or over a link.
    public void received(NodeId from, Bytes frame, long monotonicNanos) {
        FramePacker.ReceivedFrame delivery = frames.unpack(frame);
        delivery.refusal().ifPresent(why -> requests.connectionRefused(from, why));
        contacts.nodeIdLearned(delivery.node(), from);
        contacts.heard(from, delivery.lamport());
        routes.received(delivery, contacts.contains(from) ? from : NodeId.NONE, monotonicNanos);
        clock.observe(delivery.hybrid(), monotonicNanos);
        requests.proofsReceived(from, delivery, monotonicNanos);
        requests.received(from, delivery.lamport(), delivery.answers(), monotonicNanos);
    }

    /// The connection to a contact was lost: its waiting requests are sent elsewhere.
    public void connectionLost(NodeId contact, long monotonicNanos) {
        requests.connectionLost(contact, monotonicNanos);
    }

    /// No connection to a contact could be made: its waiting requests never left.
    public void notConnected(NodeId contact, long monotonicNanos) {
        requests.notConnected(contact, monotonicNanos);
    }

    /// Like [#notConnected], for a known reason. If that `isFinal`, the requests end with it.
    public void loginRefused(NodeId contact, Refusal why, boolean isFinal, long monotonicNanos) {
        requests.connectionRefused(contact, why);
        if (isFinal) requests.refuseUnsent(contact, why, monotonicNanos);
        else requests.notConnected(contact, monotonicNanos);
    }

    /// The links to open and close since the last call, in that order.
    public List<LinkChange> drainLinkChanges() {
        return routes.drainLinkChanges();
    }

    /// The expected node is at the other end of the link, and has accepted the login.
    public void linkOpened(NodeId link) {
        routes.linkOpened(link);
        frames.introduce(link);
    }

    /// The link could not be opened, or has ended: its waiting requests go to the contact.
    public void linkFailed(NodeId link, boolean isLoginRefused, long monotonicNanos) {
        if (isLoginRefused) routes.loginRefused(link);
        requests.connectionLost(link, monotonicNanos);
    }

    @Override
    public void elapsed(long monotonicNanos) {
        requests.elapsed(monotonicNanos);
    }

    /// Whether [#elapsed] would give up an attempt at this time.
    public boolean givesUp(long monotonicNanos) {
        return open.hasAttemptDue(monotonicNanos);
    }

    @Override
    public long nextTimerNanos() {
        return open.nextTimerNanos();
    }

    /// The frames to send now, one per contact if they fit.
    public List<OutboundFrame> drainFrames() {
        return frames.drainFrames(open.seen());
    }

    @Override
    public List<FinishedRequest> drainResults() {
        return open.drainResults();
    }

    /// @deprecated use [#MAX_REQUEST_BYTES]
    @Deprecated public static final int MAX_ASK_BYTES = MAX_REQUEST_BYTES;

    /// @deprecated use [#exportSession]
    @Deprecated
    public String token() {
        return exportSession();
    }

    /// @deprecated use [#importSession]
    @Deprecated
    public Optional<Refusal> join(TokenText.Carried carried) {
        return importSession(new SessionTokenText.ClusterToken(carried.cluster(), carried.token()));
    }

    /// @deprecated use [#unfinished]
    @Deprecated
    public int unsettled() {
        return unfinished();
    }

    /// @deprecated use [#submit(long, long, ClientRequest)]
    @Deprecated
    public long submit(long monotonicNanos, long wallMillis, Errand errand) {
        return submit(monotonicNanos, wallMillis, errand.toClientRequest());
    }

    /// @deprecated use [#connectionLost]
    @Deprecated
    public void lost(NodeId contact, long monotonicNanos) {
        connectionLost(contact, monotonicNanos);
    }

    /// @deprecated use [#notConnected]
    @Deprecated
    public void unreached(NodeId contact, long monotonicNanos) {
        notConnected(contact, monotonicNanos);
    }

    /// @deprecated use [#drainResults]
    @Deprecated
    public List<Finished> drainFinished() {
        return drainResults().stream().<Finished>map(FinishedRequest::toPublic).toList();
    }
}
