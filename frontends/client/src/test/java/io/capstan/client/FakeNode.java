package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.port.Network;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.LeaderHint;
import io.capstan.core.wire.LeaderHintCodec;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.RequestMarks;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A fake node for one session: shows what the session sends, answers as nodes would, and lets time
/// pass.
final class FakeNode {
    static final NodeId N1 = new NodeId(1);
    static final NodeId N2 = new NodeId(2);
    static final NodeId N3 = new NodeId(3);
    static final TableId TABLE = new TableId(7);
    static final ClusterId CLUSTER = new ClusterId(99);
    static final Bytes KEY = Bytes.utf8("k");
    static final NodeOutcome DONE =
            new Outcome.Done(
                    Result.WRITTEN,
                    new ShardId(4),
                    ReadPosition.atIndex(10, HybridTime.ofMillis(5)),
                    HybridTime.ofMillis(5));

    /// A request and the contact that it was sent to.
    record SentRequest(
            NodeId to, Request request, long remainingMillis, long hintTag, RequestMarks marks) {}

    final NodeId endpoint = NodeId.client(5);
    final ClientCore session;
    long now = 1_000_000_000L;

    /// The newest Lamport time of both sides.
    private long lamport;

    /// How far the client's wall clock is ahead of the cluster's.
    long wallErrorMillis;

    private int puts;

    FakeNode(ClientOptions options, NodeId... contacts) {
        this(options, false, List.of(contacts));
    }

    private FakeNode(ClientOptions options, boolean isDirect, List<NodeId> contacts) {
        session =
                new ClientCore(
                        endpoint, new ClientId(42), contacts, new Randomness(3), options, isDirect);
    }

    /// A session that follows hints, and has found this node behind its only contact.
    static FakeNode direct(NodeId contact, NodeId behind) {
        FakeNode node = new FakeNode(ClientOptions.DEFAULT, true, List.of(contact));
        node.session.received(contact, node.frame(behind, CLUSTER, List.of()), node.now);
        return node;
    }

    static LeaderHint hint(String from, String until, NodeId leader) {
        var range = new KeyRange(Bytes.utf8(from), Bytes.utf8(until));
        long tag = LeaderHint.MIN_TAG + leader.value();
        return new LeaderHint(TABLE, Partitioning.RANGE, range, leader, leader + ":1", tag);
    }

    void sendHint(NodeId connection, NodeId node, LeaderHint hint) {
        var envelope = Envelope.ofNode(Envelope.LEADER_HINT, LeaderHintCodec.INSTANCE.encode(hint));
        session.received(connection, frame(node, CLUSTER, List.of(envelope)), now);
    }

    /// A session that has heard of the cluster before.
    static FakeNode withThree() {
        return connected(ClientOptions.DEFAULT, N1, N2, N3);
    }

    /// As [#withThree], with other contacts.
    static FakeNode connected(ClientOptions options, NodeId... contacts) {
        FakeNode node = new FakeNode(options, contacts);
        node.session.received(contacts[0], node.frame(contacts[0], CLUSTER, List.of()), node.now);
        return node;
    }

    private long wallMillis() {
        return now / 1_000_000 + wallErrorMillis;
    }

    long submit(Operation ask) {
        return submit(ask, Duration.ofSeconds(10));
    }

    long submit(Operation ask, Duration deadline) {
        return session.submit(now, wallMillis(), TABLE, Consistency.LINEARIZABLE, ask, deadline);
    }

    /// Submits a read of [#KEY] with these options; the table's own level is linearizable.
    long read(ReadOptions options) {
        return submit(Requests.get(KEY), options);
    }

    long submit(Operation ask, ReadOptions options) {
        ClientRequest request =
                new ClientRequest(
                        TABLE,
                        ShardId.NONE,
                        options.levels(Consistency.LINEARIZABLE),
                        ask,
                        TraceContext.NONE,
                        options.deadline().orElse(Duration.ofSeconds(10)));
        return session.submit(now, wallMillis(), request);
    }

    /// Writes a row of its own.
    long put() {
        return submit(Requests.put(Bytes.utf8("k" + ++puts), Bytes.utf8("v")));
    }

    List<SentRequest> sent() {
        List<SentRequest> sent = new ArrayList<>();
        for (OutboundFrame outgoing : session.drainFrames()) {
            Frame frame = FrameCodec.decode(outgoing.frame());
            lamport = Math.max(lamport, frame.header().lamport());
            for (Envelope envelope : frame.envelopes())
                sent.add(
                        new SentRequest(
                                outgoing.to(),
                                RequestCodec.INSTANCE.read(new WireReader(envelope.body())),
                                envelope.remainingMillis(),
                                envelope.epoch(),
                                RequestMarks.of(envelope)));
        }
        return sent;
    }

    static Frame.Header header(OutboundFrame outgoing) {
        return FrameCodec.decode(outgoing.frame()).header();
    }

    SentRequest onlySent() {
        List<SentRequest> sent = sent();
        if (sent.size() != 1) throw new AssertionError("sent " + sent);
        return sent.getFirst();
    }

    void answer(SentRequest to, NodeOutcome outcome) {
        answer(to.to(), to.to(), to.request().id(), outcome, CLUSTER);
    }

    void answer(NodeId contact, NodeId node, RequestId id, NodeOutcome outcome, ClusterId cluster) {
        session.received(contact, answer(node, id, outcome, cluster), now);
    }

    /// A frame with this answer.
    Bytes answer(NodeId node, RequestId id, NodeOutcome outcome, ClusterId cluster) {
        WireWriter body = new WireWriter();
        RequestIdCodec.INSTANCE.write(id, body);
        OutcomeCodec.INSTANCE.write(outcome, body);
        Envelope envelope =
                new Envelope(
                        Envelope.OUTCOME,
                        ShardId.NONE,
                        ReplicaId.NONE,
                        ReplicaId.NONE,
                        0,
                        TraceContext.NONE,
                        0,
                        body.bytes());
        return frame(node, cluster, List.of(envelope));
    }

    private Bytes frame(NodeId node, ClusterId cluster, List<Envelope> envelopes) {
        Frame.Header header =
                new Frame.Header(
                        Network.Priority.DATA,
                        cluster,
                        node,
                        1,
                        HybridTime.ofMillis(now / 1_000_000),
                        ++lamport);
        return FrameCodec.encode(new Frame(header, envelopes));
    }

    /// A node refuses the connection and gives the reason.
    void refuseConnection(NodeId contact, Refusal why) {
        Envelope envelope =
                new Envelope(
                        Envelope.REFUSED,
                        ShardId.NONE,
                        ReplicaId.NONE,
                        ReplicaId.NONE,
                        0,
                        TraceContext.NONE,
                        0,
                        OutcomeCodec.INSTANCE.encode(why));
        Frame.Header nobody =
                new Frame.Header(
                        Network.Priority.DATA,
                        ClusterId.UNKNOWN,
                        NodeId.NONE,
                        1,
                        HybridTime.ZERO,
                        1);
        session.received(contact, FrameCodec.encode(new Frame(nobody, List.of(envelope))), now);
    }

    static NodeOutcome refused(ErrorCode code) {
        return new Refusal(code, "refused with " + code);
    }

    /// Advances the time to the session's next timer.
    void toNextTimer() {
        now = session.nextTimerNanos();
        session.elapsed(now);
    }

    void advance(Duration time) {
        now += time.toNanos();
        session.elapsed(now);
    }

    NodeOutcome onlyOutcome() {
        return onlyResult().outcome();
    }

    FinishedRequest onlyResult() {
        List<FinishedRequest> finished = session.drainResults();
        if (finished.size() != 1) throw new AssertionError("finished " + finished);
        return finished.getFirst();
    }
}
