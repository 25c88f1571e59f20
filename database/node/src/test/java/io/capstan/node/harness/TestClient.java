package io.capstan.node.harness;

import io.capstan.core.Bytes;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.WireReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// A client that asks one node at a time and waits for the answer.
public final class TestClient {
    private final TestCluster cluster;
    private final ClientId id;
    private final NodeId endpoint;
    private final Map<RequestId, NodeOutcome> answers = new TreeMap<>();
    private long last;
    private long leadMillis;
    private long lamport;
    private boolean repeating;
    private ClusterId clusterId = ClusterId.UNKNOWN;

    TestClient(TestCluster cluster, long number) {
        this.cluster = cluster;
        id = new ClientId(1_000 + number);
        endpoint = NodeId.client(number);
    }

    NodeId endpoint() {
        return endpoint;
    }

    /// From now on the client expects this cluster.
    public void assumeCluster(ClusterId other) {
        clusterId = other;
    }

    void receive(Bytes frame) {
        for (Envelope envelope : FrameCodec.decode(frame).envelopes()) {
            if (envelope.completesOutcome()) continue;
            WireReader in = new WireReader(envelope.body());
            RequestId answered = RequestIdCodec.INSTANCE.read(in);
            answers.put(answered, OutcomeCodec.INSTANCE.read(in));
        }
    }

    public void setClockAhead(Duration lead) {
        leadMillis = lead.toMillis();
    }

    public RequestTag nextTag() {
        last++;
        HybridTime expiry = HybridTime.ofMillis(cluster.wallMillis() + leadMillis + 20_000);
        return new RequestTag(new RequestId(id, last), last, expiry);
    }

    public Request request(TableId table, Consistency level, Function<RequestTag, Operation> ask) {
        RequestTag tag = nextTag();
        return new Request(
                tag,
                endpoint,
                table,
                ShardId.NONE,
                0,
                level,
                SessionToken.NONE,
                TraceContext.NONE,
                ask.apply(tag));
    }

    /// The second request under the number of the first.
    public Request reuseNumber(Request first, Request second) {
        RequestTag tag = new RequestTag(first.id(), first.id().number(), second.tag().expiry());
        Command.ConditionalWrite change = (Command.ConditionalWrite) second.operation();
        return new Request(
                tag,
                endpoint,
                second.table(),
                ShardId.NONE,
                0,
                second.level(),
                SessionToken.NONE,
                TraceContext.NONE,
                new Command.ConditionalWrite(tag, change.conditions(), change.mutations()));
    }

    /// Sends without waiting.
    public void send(TestNode to, Request request) {
        send(endpoint, clusterId, to, request);
    }

    /// Sends like another node's router, which may write the system table. No answer arrives.
    public void sendAsNode(TestNode to, Request request) {
        NodeId peer = new NodeId(id.value());
        send(peer, cluster.founding().id(), to, request.withOrigin(peer));
    }

    private void send(NodeId from, ClusterId ofCluster, TestNode to, Request request) {
        Envelope envelope =
                new Envelope(
                        Envelope.REQUEST,
                        ShardId.NONE,
                        ReplicaId.NONE,
                        ReplicaId.NONE,
                        0,
                        TraceContext.NONE,
                        20_000,
                        RequestCodec.INSTANCE.encode(request));
        Frame.Header header =
                new Frame.Header(Priority.DATA, ofCluster, from, 1, HybridTime.ZERO, ++lamport);
        Bytes frame = FrameCodec.encode(new Frame(header, List.of(envelope)));
        cluster.schedule(() -> cluster.deliver(from, to, frame));
        if (repeating) cluster.schedule(() -> cluster.deliver(from, to, frame));
    }

    /// From now on every frame is delivered twice.
    public void repeatFrames(boolean twice) {
        repeating = twice;
    }

    /// The answer to a request, if it has arrived.
    public Optional<NodeOutcome> answer(Request request) {
        return Optional.ofNullable(answers.get(request.id()));
    }

    public NodeOutcome ask(TestNode at, Request request) {
        answers.remove(request.id());
        send(at, request);
        return await(request);
    }

    /// Waits for the answer to a request that was sent.
    public NodeOutcome await(Request request) {
        cluster.runUntil(
                "an answer to " + request.operation(), () -> answers.containsKey(request.id()));
        return Objects.requireNonNull(answers.get(request.id()));
    }

    public TableId createTable(TestNode at, String name, TablePolicy policy) {
        return tableOf(askToCreate(at, name, policy));
    }

    /// The table in the answer of a creation.
    public static TableId tableOf(NodeOutcome outcome) {
        return TableEntryCodec.INSTANCE.decode(rows(outcome).getFirst().value()).id();
    }

    public NodeOutcome askToCreate(TestNode at, String name, TablePolicy policy) {
        return ask(at, creation(name, policy));
    }

    public NodeOutcome administer(TestNode at, ShardId shard, AdminOperation operation) {
        Request request = request(TableId.SYSTEM, Consistency.LINEARIZABLE, tag -> operation);
        return ask(at, request.withShard(shard, 0));
    }

    public Request creation(String name, TablePolicy policy) {
        return request(
                TableId.SYSTEM,
                Consistency.LINEARIZABLE,
                tag -> new AdminOperation.CreateTable(name, policy));
    }

    public Request putBoth(TableId table, String one, String other) {
        return request(
                table,
                Consistency.LINEARIZABLE,
                tag ->
                        new Command.ConditionalWrite(
                                tag,
                                List.of(),
                                List.of(
                                        new Mutation.Put(Bytes.utf8(one), Bytes.EMPTY),
                                        new Mutation.Put(Bytes.utf8(other), Bytes.EMPTY))));
    }

    public Request putRequest(TableId table, String key, String value) {
        return request(
                table,
                Consistency.LINEARIZABLE,
                tag ->
                        new Command.ConditionalWrite(
                                tag,
                                List.of(),
                                List.of(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value)))));
    }

    public NodeOutcome put(TestNode at, TableId table, String key, String value) {
        return ask(at, putRequest(table, key, value));
    }

    public NodeOutcome delete(TestNode at, TableId table, String key) {
        return ask(
                at,
                request(
                        table,
                        Consistency.LINEARIZABLE,
                        tag ->
                                new Command.ConditionalWrite(
                                        tag,
                                        List.of(),
                                        List.of(new Mutation.Delete(Bytes.utf8(key))))));
    }

    public NodeOutcome compareAndSet(
            TestNode at, TableId table, String key, String expected, String value) {
        return ask(
                at,
                request(
                        table,
                        Consistency.LINEARIZABLE,
                        tag ->
                                new Command.ConditionalWrite(
                                        tag,
                                        List.of(
                                                new Condition.ValueIs(
                                                        Bytes.utf8(key), Bytes.utf8(expected))),
                                        List.of(
                                                new Mutation.Put(
                                                        Bytes.utf8(key), Bytes.utf8(value))))));
    }

    /// The value, or "" where the key has none.
    public String get(TestNode at, TableId table, String key, Consistency level) {
        NodeOutcome outcome = ask(at, read(table, key, level));
        List<Row> rows = rows(outcome);
        return rows.isEmpty() ? "" : rows.getFirst().value().utf8();
    }

    public Request read(TableId table, String key, Consistency level) {
        return request(table, level, tag -> new Query.Get(List.of(Bytes.utf8(key))));
    }

    public String get(TestNode at, TableId table, String key) {
        return get(at, table, key, Consistency.LINEARIZABLE);
    }

    /// All keys of the table, page by page.
    public NodeOutcome page(TestNode at, TableId table, int limit, Bytes after) {
        return ask(
                at,
                request(
                        table,
                        Consistency.LINEARIZABLE,
                        tag -> new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, limit, after)));
    }

    public List<String> scan(TestNode at, TableId table, int limit) {
        List<String> keys = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        do {
            NodeOutcome outcome = page(at, table, limit, after);
            rows(outcome).forEach(row -> keys.add(row.key().utf8()));
            after = ((Result.Rows) ((Outcome.Done) outcome).result()).continuation();
        } while (!after.isEmpty());
        return keys;
    }

    public static List<Row> rows(NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done done && done.result() instanceof Result.Rows rows)
            return rows.rows();
        throw new AssertionError("no rows: " + outcome);
    }
}
