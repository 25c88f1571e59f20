package io.capstan.replication.quorum;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.replication.merge.MutationHeader;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// Runs one replica without its peers; the test sends and receives their messages. Replicas 1 to 3
/// hold rows, 4 and 5 are spares, each on the node with its number. Writes become durable only when
/// the test calls [#sync], and only then are their rows visible.
public final class ReplicaHarness implements NoOpOutbox {
    /// A message that the replica has sent, and the receiver.
    public record SentMessage(long to, QuorumMessage message) {}

    public static final ShardDescriptor SHARD =
            new ShardDescriptor(
                    new ShardId(4),
                    new TableId(9),
                    Partitioning.RANGE,
                    KeyRange.ALL,
                    1,
                    LongStream.rangeClosed(1, 5).mapToObj(ReplicaHarness::member).toList(),
                    Configuration.ofVoters(ids(1, 2, 3)).withSpares(ids(4, 5)));

    private final long self;
    private final TablePolicy policy;
    private final TreeMap<Long, Entry> log = new TreeMap<>();
    private final Map<Long, SentMessage> afterSync = new LinkedHashMap<>();
    private final List<ActorInput<QuorumMessage>> answers = new ArrayList<>();
    private final List<SentMessage> sent = new ArrayList<>();
    private final TreeMap<Bytes, VersionedRow> rows = new TreeMap<>();
    private final Map<Long, FetchRequest.Rows> pendingLookups = new LinkedHashMap<>();
    public final List<NodeOutcome> replies = new ArrayList<>();
    public final List<ActorEvent> events = new ArrayList<>();

    /// The last delay of each timer that the replica has set.
    public final Map<Timer, Duration> timers = new LinkedHashMap<>();

    /// The requests that it has sent to the system group.
    final List<Request> calls = new ArrayList<>();

    /// The mutations that it has found to be stable.
    VectorClock stable = VectorClock.EMPTY;

    private Optional<Bytes> hardState = Optional.empty();
    private Replica<QuorumMessage> replica;
    private long tickets;
    private long requests;
    private long applied;
    private boolean storeStalled;
    private long millis = 1_000_000;

    public ReplicaHarness(long self, Map<String, String> options) {
        this.self = self;
        TreeMap<String, String> all = new TreeMap<>(options);
        all.put("replication", "quorum");
        all.putIfAbsent("conflict", "lww");
        policy = PolicyOptions.parse(all).orElseThrow();
        replica = open();
    }

    static Member member(long number) {
        return new Member(new ReplicaId(number), new NodeId(number));
    }

    public static List<ReplicaId> ids(long... numbers) {
        return LongStream.of(numbers).mapToObj(ReplicaId::new).toList();
    }

    private Replica<QuorumMessage> open() {
        ReplicaId id = new ReplicaId(self);
        RecoveredState recovered =
                new RecoveredState(
                        id,
                        hardState,
                        0,
                        0,
                        List.of(),
                        log.isEmpty() ? 0 : log.lastKey(),
                        applied,
                        0,
                        SHARD,
                        List.of(),
                        Optional.empty(),
                        new DotSet(),
                        true);
        ReplicaContext seat =
                new ReplicaContext(
                        SHARD,
                        id,
                        new NodeId(self),
                        policy,
                        new Randomness(self),
                        ReplicationOptions.DEFAULT);
        return new QuorumProtocol().open(seat, recovered);
    }

    // ---- what the test does -----------------------------------------------------------------

    public HybridTime now() {
        return HybridTime.ofMillis(millis);
    }

    public void advance(long more) {
        millis += more;
    }

    public void receive(long from, QuorumMessage message) {
        deliver(new ActorInput.MessageReceived<>(address(from), message));
    }

    /// A write that replica 1 coordinates, with the row `k` followed by the write's number.
    public QuorumMessage.Write write(long ask, long number) {
        Dot dot = new Dot(new WriterIncarnation(new ReplicaId(1), 1), number);
        RequestId writer = new RequestId(new ClientId(1), number);
        MutationHeader name = new MutationHeader(dot, now(), writer, now(), HybridTime.ZERO);
        Mutation put = new Mutation.Put(Bytes.utf8("k" + number), Bytes.utf8("v"));
        VersionedRow row = new VersionedRow(put.key(), name.version(put, VectorClock.EMPTY));
        return new QuorumMessage.Write(
                ask,
                new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(dot), List.of(row)),
                new Watermark(VectorClock.EMPTY, HybridTime.ZERO, now(), 1));
    }

    public void livenessChanged(long node, Liveness liveness) {
        deliver(new ActorInput.PeerLivenessChanged<>(new NodeId(node), liveness));
    }

    public void fillDisk() {
        deliver(
                new ActorInput.PressureChanged<>(
                        new ResourcePressure(
                                ResourcePressure.Resource.DISK, ResourcePressure.Level.FULL)));
    }

    public void request(Request request) {
        deliver(new ActorInput.RequestReceived<>(request));
    }

    /// A write request of client 1.
    public Request writeRequest(ReplicaCount replies, Mutation... mutations) {
        RequestTag tag = tag();
        return request(
                tag,
                Consistency.EVENTUAL,
                SessionToken.NONE,
                replies,
                new Command.ConditionalWrite(tag, List.of(), List.of(mutations)));
    }

    /// A read request of a session that has seen these events.
    public Request readRequest(Bytes key, Consistency level, VectorClock seen) {
        ReadPosition reached = new ReadPosition(new Position.SeenEvents(seen), now());
        SessionToken token = SessionToken.NONE.advance(SHARD.shard(), reached, now());
        Query get = new Query.Get(List.of(key));
        return request(tag(), level, token, ReplicaCount.AS_TABLE, get);
    }

    private RequestTag tag() {
        RequestId id = new RequestId(new ClientId(1), ++requests);
        return new RequestTag(id, 0, now(), HybridTime.ofMillis(millis + 10_000));
    }

    private static Request request(
            RequestTag tag,
            Consistency level,
            SessionToken token,
            ReplicaCount replies,
            Operation ask) {
        return new Request(
                tag,
                NodeId.client(1),
                SHARD.table(),
                SHARD.shard(),
                1,
                level,
                replies,
                token,
                TraceContext.NONE,
                ask);
    }

    /// From now on the store applies nothing.
    public void stallStore() {
        storeStalled = true;
    }

    public void fire(Timer timer) {
        deliver(new ActorInput.TimerFired<>(timer));
    }

    /// Makes everything written so far durable.
    public void sync() {
        sent.addAll(afterSync.values());
        afterSync.clear();
        deliver(new ActorInput.RecordsDurable<>(tickets));
    }

    /// Crashes and restarts the replica with what its disk holds.
    public void restart() {
        afterSync.clear();
        sent.clear();
        replica = open();
        fire(Timer.START);
    }

    /// The messages that it has sent since the last call.
    public List<SentMessage> takeSent() {
        List<SentMessage> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    public String status() {
        return replica.status().detail();
    }

    private void deliver(ActorInput<QuorumMessage> input) {
        step(input);
        while (!answers.isEmpty()) step(answers.removeFirst());
    }

    private void step(ActorInput<QuorumMessage> input) {
        long nanos = millis * 1_000_000;
        replica.on(new CurrentTime(nanos, TimeInterval.around(millis, 0), now()), input, this);
        replica.checkInvariants();
    }

    private static ActorAddress address(long number) {
        return new ActorAddress(new NodeId(number), SHARD.shard(), new ReplicaId(number));
    }

    // ---- what the replica does --------------------------------------------------------------

    @Override
    public long persist(LogRecord record) {
        if (record instanceof LogRecord.Append(List<Entry> entries))
            entries.forEach(entry -> log.put(entry.index(), entry));
        if (record instanceof LogRecord.HardState(Bytes state)) hardState = Optional.of(state);
        return ++tickets;
    }

    @Override
    public void send(ActorAddress to, QuorumMessage message) {
        sent.add(new SentMessage(to.replica().value(), message));
    }

    @Override
    public void sendWhenDurable(long ticket, ActorAddress to, QuorumMessage message) {
        afterSync.put(afterSync.size() + 1L, new SentMessage(to.replica().value(), message));
    }

    @Override
    public void apply(
            Position at, long term, HybridTime stamp, Command command, ReplicaEvidence holders) {
        for (VersionedRow row : ((Command.Merge) command).rows()) rows.put(row.key(), row);
        skip(at, term, stamp);
    }

    @Override
    public void applyConfiguration(
            Position at, long term, HybridTime stamp, ShardDescriptor shard) {
        skip(at, term, stamp);
    }

    @Override
    public void skip(Position at, long term, HybridTime stamp) {
        if (storeStalled) return;
        applied = at.index();
        answers.add(new ActorInput.EntriesApplied<>(at));
        lookUp();
    }

    private void lookUp() {
        pendingLookups
                .entrySet()
                .removeIf(each -> {
                    if (each.getValue().notBefore() > applied) return false;
                    FetchResult found =
                            new FetchResult.Rows(List.copyOf(rows.values()), Bytes.EMPTY);
                    answers.add(new ActorInput.FetchCompleted<>(each.getKey(), found));
                    return true;
                });
    }

    @Override
    public long fetch(FetchRequest what) {
        long ticket = ++tickets;
        if (what instanceof FetchRequest.Entries(long from, long until, int _)) {
            FetchResult entries =
                    new FetchResult.Entries(List.copyOf(log.subMap(from, until).values()));
            answers.add(new ActorInput.FetchCompleted<>(ticket, entries));
        } else if (what instanceof FetchRequest.Rows wanted) {
            pendingLookups.put(ticket, wanted);
            lookUp();
        }
        return ticket;
    }

    @Override
    public void schedule(Timer timer, Duration after) {
        timers.put(timer, after);
    }

    @Override
    public void call(Request request) {
        calls.add(request);
    }

    @Override
    public void publish(ActorEvent event) {
        events.add(event);
    }

    @Override
    public void markStable(VectorClock held) {
        stable = held;
    }

    @Override
    public void reply(RequestId id, NodeOutcome outcome) {
        replies.add(outcome);
    }
}
