package io.capstan.sim.byzantine;

import io.capstan.client.ClientCore;
import io.capstan.client.ClientOptions;
import io.capstan.client.FinishedRequest;
import io.capstan.client.OutboundFrame;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.keys.PrivateKeys;
import io.capstan.core.keys.PublicKeys;
import io.capstan.core.port.Network;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.keys.Attestations;
import io.capstan.node.keys.NodeKeys;
import io.capstan.node.keys.WitnessedLies;
import io.capstan.node.router.Router;
import io.capstan.node.router.RouterContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A real client and four real routers around made-up replicas of one table with two shards, which
/// meet at the key `m`. The client's first contact is [#contact]. Messages take no time.
final class FourVoters {
    static final TableId TABLE = new TableId(7);
    static final ShardId LEFT = new ShardId(10);
    static final ShardId RIGHT = new ShardId(11);
    static final NodeId ENDPOINT = NodeId.client(1);
    static final List<NodeId> NODES =
            List.of(new NodeId(1), new NodeId(2), new NodeId(3), new NodeId(4));
    private static final List<PrivateKeys> KEYS =
            NODES.stream().map(node -> new PrivateKeys(Bytes.ofLong(node.value()))).toList();

    /// What the replica on a node answers; empty for silence.
    BiFunction<NodeId, Request, Optional<NodeOutcome>> replicas =
            (_, request) -> Optional.of(truth(request));

    /// What the first contact makes of a request, and of an envelope for the client.
    UnaryOperator<Request> requestsAtContact = request -> request;

    Function<Envelope, List<Envelope>> envelopesOfContact = List::of;

    /// Another name under which the first contact repeats its frames.
    Optional<NodeId> linkOfContact = Optional.empty();

    /// The nodes that get no frames from the client.
    List<NodeId> unreachable = List.of();

    boolean allowsAttestations = true;

    final Map<NodeId, Node> nodes = new TreeMap<>();
    final ClientCore client =
            new ClientCore(
                    ENDPOINT, new ClientId(1), NODES, new Randomness(1), ClientOptions.DEFAULT);
    final NodeId contact = client.contact();
    private final Catalog catalog = new Catalog();
    private final ArrayDeque<Runnable> network = new ArrayDeque<>();
    private long millis = 1_000_000;
    private long lamport;

    FourVoters() {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        TablePolicy policy =
                TablePolicy.DEFAULT.withProtocol(
                        "made_up", EnumSet.of(Trait.ONE_ORDER, Trait.BYZANTINE), new TreeMap<>());
        rows.put(
                CatalogKeys.table("t"),
                TableEntryCodec.INSTANCE.encode(new TableEntry(TABLE, "t", policy)));
        addShard(rows, LEFT, new KeyRange(Bytes.EMPTY, Bytes.utf8("m")));
        addShard(rows, RIGHT, new KeyRange(Bytes.utf8("m"), Bytes.EMPTY));
        for (NodeId node : NODES) {
            rows.put(PublicKeys.rowKey(node), keysOf(node).publicKeys().encode());
            nodes.put(node, new Node(node));
        }
        catalog.replaceAll(rows, 1);
    }

    private static void addShard(Map<Bytes, Bytes> rows, ShardId id, KeyRange range) {
        List<Member> members =
                NODES.stream().map(node -> new Member(new ReplicaId(node.value()), node)).toList();
        Configuration voters =
                Configuration.ofVoters(members.stream().map(Member::replica).toList());
        ShardDescriptor shard =
                new ShardDescriptor(id, TABLE, Partitioning.RANGE, range, 1, members, voters);
        rows.put(CatalogKeys.shard(id), ShardDescriptorCodec.INSTANCE.encode(shard));
    }

    static PrivateKeys keysOf(NodeId node) {
        return KEYS.get(NODES.indexOf(node));
    }

    /// Each shard has one row.
    static NodeOutcome truth(Request request) {
        return answer(request, "true", 5);
    }

    static NodeOutcome answer(Request request, String value, long index) {
        HybridTime stamp = HybridTime.ofMillis(1);
        Row row =
                new Row(
                        Bytes.utf8(request.shard().equals(LEFT) ? "a" : "m"),
                        Bytes.utf8(value),
                        stamp,
                        Bytes.EMPTY);
        Result result =
                request.operation() instanceof Query
                        ? new Result.Rows(List.of(row), Bytes.EMPTY)
                        : Result.WRITTEN;
        return new Outcome.Done(result, request.shard(), ReadPosition.atIndex(index, stamp), stamp);
    }

    FourVoters withClientKey() {
        client.requireAttestations(TABLE, NODES.size(), new Randomness(2)::nextLong);
        return this;
    }

    NodeOutcome run(Consistency level, Operation operation) {
        client.submit(millis * 1_000_000, millis, TABLE, level, operation, Duration.ofSeconds(5));
        while (true) {
            client.drainFrames().forEach(frame -> network.add(() -> fromClient(frame)));
            if (!network.isEmpty()) {
                network.remove().run();
                continue;
            }
            List<FinishedRequest> results = client.drainResults();
            if (!results.isEmpty()) return results.getFirst().outcome();
            millis += 10;
            client.elapsed(millis * 1_000_000);
            nodes.values().forEach(node -> node.router.run(now()));
        }
    }

    private void fromClient(OutboundFrame out) {
        if (unreachable.contains(out.to())) return;
        Frame frame = FrameCodec.decode(out.frame());
        lamport = Math.max(lamport, frame.header().lamport());
        frame.envelopes().forEach(envelope -> node(out.to()).received(ENDPOINT, envelope));
    }

    Node node(NodeId id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private CurrentTime now() {
        return new CurrentTime(
                millis * 1_000_000, TimeInterval.around(millis, 0), HybridTime.ofMillis(millis));
    }

    static Envelope outcomeEnvelope(RequestId id, NodeOutcome outcome) {
        Bytes body =
                RequestIdCodec.INSTANCE.encode(id).concat(OutcomeCodec.INSTANCE.encode(outcome));
        return Envelope.ofNode(Envelope.OUTCOME, body);
    }

    final class Node implements RouterContext {
        final NodeId id;
        final WitnessedLies lies = new WitnessedLies(catalog, _ -> {});
        final Attestations attestations;
        final Router router;

        Node(NodeId id) {
            this.id = id;
            Keyring keyring =
                    new Keyring(
                            () -> Optional.of(keysOf(id)),
                            node -> NodeKeys.published(catalog, node));
            attestations = new Attestations(id, catalog, keyring, lies, this::send);
            router = new Router(this, catalog, new Randomness(id.value()), attestations);
        }

        void received(NodeId from, Envelope envelope) {
            attestations.startTurn();
            if (envelope.kind() != Envelope.REQUEST) {
                attestations
                        .received(from, envelope, (_, _, _) -> allowsAttestations)
                        .ifPresent(vote -> router.voted(now(), vote));
                return;
            }
            Request request = RequestCodec.INSTANCE.decode(envelope.body());
            router.requested(
                    now(), id.equals(contact) ? requestsAtContact.apply(request) : request, 0);
        }

        private void send(NodeId to, Envelope envelope) {
            network.add(() -> {
                if (!to.isClient()) node(to).received(id, envelope);
                else
                    toClient(
                            id.equals(contact)
                                    ? envelopesOfContact.apply(envelope)
                                    : List.of(envelope));
            });
        }

        private void toClient(List<Envelope> envelopes) {
            Frame.Header header =
                    new Frame.Header(
                            Network.Priority.DATA,
                            new ClusterId(1),
                            id,
                            1,
                            now().hybrid(),
                            ++lamport);
            Bytes frame = FrameCodec.encode(new Frame(header, envelopes));
            client.received(id, frame, millis * 1_000_000);
            if (id.equals(contact))
                linkOfContact.ifPresent(link -> client.received(link, frame, millis * 1_000_000));
        }

        @Override
        public void ask(NodeId voter, Request request) {
            network.add(() ->
                    replicas.apply(voter, request)
                            .flatMap(outcome ->
                                    node(voter).attestations.answer(id, request, outcome))
                            .ifPresent(vote -> router.voted(now(), vote)));
        }

        @Override
        public void deliver(NodeId origin, RequestId request, NodeOutcome outcome) {
            send(origin, outcomeEnvelope(request, outcome));
        }

        @Override
        public NodeId self() {
            return id;
        }

        @Override
        public boolean hasReplica(ShardId shard) {
            return true;
        }

        @Override
        public Liveness liveness(NodeId node) {
            return Liveness.ALIVE;
        }

        @Override
        public void coordinate(Request request) {}

        @Override
        public void served(Request request, long tag, ShardDescriptor shard, NodeId node) {}

        @Override
        public void finished(Request request, long begunNanos, NodeOutcome outcome) {}

        @Override
        public void catalogIsStale() {}
    }
}
