package io.capstan.replication.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.replication.pbft.message.PayloadCodec;
import io.capstan.replication.pbft.message.PbftMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A replica and a small host for it. Its state is the list of the commands that it has applied.
final class TestMember {
    private static final ReplicationOptions OPTIONS = options();
    private static final List<Keyring> KEYS =
            Stream.of(1, 2, 3, 4, 5, 6, 7).map(id -> Keyring.ofSeed(new NodeId(id))).toList();

    final ActorAddress address;
    final Keyring keys;
    final ArrayDeque<ActorInput<PbftMessage>> inputs = new ArrayDeque<>();
    final List<Command> applied = new ArrayList<>();
    final List<ActorEvent> events = new ArrayList<>();
    final List<RequestId> answeredQueries = new ArrayList<>();
    final List<NodeOutcome> replies = new ArrayList<>();
    boolean isDiskStalled;
    Replica<PbftMessage> replica;

    private final TestGroup group;
    private final ShardDescriptor descriptor;
    private final NavigableMap<Long, Entry> log = new TreeMap<>();
    private final Map<Timer, Long> timers = new LinkedHashMap<>();
    private final List<Runnable> untilSync = new ArrayList<>();
    private final Outbox<PbftMessage> out = new Effects();
    private Optional<Bytes> hardState = Optional.empty();
    private long previousIndex;
    private long appliedIndex;
    private long tickets;

    TestMember(TestGroup group, int id, ShardDescriptor descriptor) {
        this.group = group;
        this.descriptor = descriptor;
        address = new ActorAddress(new NodeId(id), descriptor.shard(), new ReplicaId(id));
        keys = KEYS.get(id - 1);
        replica = open();
    }

    private static ReplicationOptions options() {
        ReplicationOptions usual = ReplicationOptions.DEFAULT;
        int retainedEntries = 8;
        return new ReplicationOptions(
                usual.heartbeatInterval(),
                usual.electionTimeout(),
                0.01,
                250,
                1024,
                1 << 20,
                64,
                1 << 20,
                1024,
                1 << 20,
                1024,
                retainedEntries,
                1024,
                1,
                1024,
                1,
                usual.quiesceAfter(),
                false,
                usual.maxCellRowBytes());
    }

    void restart() {
        inputs.clear();
        timers.clear();
        untilSync.clear();
        replica = open();
    }

    private Replica<PbftMessage> open() {
        inputs.add(new ActorInput.TimerFired<>(Timer.START));
        ReplicaContext context =
                new ReplicaContext(
                        descriptor,
                        address.replica(),
                        address.node(),
                        new ProtocolRegistry(List.of(PbftRules.INSTANCE))
                                .parse(
                                        new TreeMap<>(
                                                Map.of(
                                                        "replication",
                                                        "pbft",
                                                        "replicas",
                                                        "" + group.replicas)))
                                .orElseThrow(),
                        new Randomness(1),
                        OPTIONS,
                        ClusterVersion.NEVER_RAISED,
                        HybridTime.ZERO,
                        () -> Localities.NONE,
                        keys,
                        ShardPrograms.BUILT_IN,
                        (_, _) -> false,
                        false);
        long last = log.isEmpty() ? previousIndex : log.lastKey();
        return new PbftProtocol()
                .open(
                        context,
                        new RecoveredState(
                                address.replica(),
                                hardState,
                                previousIndex,
                                1,
                                List.of(),
                                last,
                                appliedIndex,
                                1,
                                descriptor,
                                List.of(),
                                Optional.empty(),
                                new DotSet(),
                                hardState.isEmpty()));
    }

    long view() {
        return replica.status().term();
    }

    boolean hasTimers() {
        return !timers.isEmpty();
    }

    /// Returns whether there was something to do.
    boolean turn(GroupInvariants<PbftMessage> invariants) {
        for (Timer timer : List.copyOf(timers.keySet()))
            if (timers.getOrDefault(timer, 0L) <= group.now().monotonicNanos()
                    && timers.remove(timer) != null) inputs.add(new ActorInput.TimerFired<>(timer));
        if (inputs.isEmpty() && (isDiskStalled || untilSync.isEmpty())) return false;
        long appliedBefore = appliedIndex;
        boolean hasInputs = !inputs.isEmpty();
        for (int left = inputs.size(); left > 0; left--)
            replica.on(group.now(), inputs.remove(), out);
        if (hasInputs) replica.afterInputs(group.now(), out);
        replica.checkInvariants();
        invariants.checkAfterStep(address.replica(), replica);
        if (!isDiskStalled && !untilSync.isEmpty()) {
            untilSync.forEach(Runnable::run);
            untilSync.clear();
            inputs.add(new ActorInput.RecordsDurable<>(tickets));
        }
        if (appliedIndex != appliedBefore)
            inputs.add(new ActorInput.EntriesApplied<>(new Position.LogIndex(appliedIndex)));
        return true;
    }

    private void write(LogRecord record) {
        switch (record) {
            case LogRecord.Append(List<Entry> entries) ->
                    entries.forEach(entry -> log.put(entry.index(), entry));
            case LogRecord.HardState(Bytes state) -> hardState = Optional.of(state);
            case LogRecord.TruncateSuffix(long from) -> log.tailMap(from, true).clear();
            case LogRecord.Compact(long upTo) -> dropUpTo(upTo);
            case LogRecord.Reset _ -> throw new AssertionError("only the host resets a log");
        }
    }

    private void dropUpTo(long index) {
        log.headMap(index, true).clear();
        previousIndex = index;
    }

    private FetchResult read(FetchRequest what) {
        if (what instanceof FetchRequest.Entries wanted)
            return new FetchResult.Entries(
                    List.copyOf(log.subMap(wanted.from(), wanted.until()).values()));
        WireWriter rows = new WireWriter();
        ListCodec.write(applied, CommandCodec.INSTANCE, rows);
        return new FetchResult.Chunk(
                new SnapshotChunk(appliedIndex, 1, descriptor, 0, true, rows.take()));
    }

    private final class Effects implements Outbox<PbftMessage> {
        @Override
        public long persist(LogRecord record) {
            untilSync.add(() -> write(record));
            return ++tickets;
        }

        @Override
        public void send(ActorAddress to, PbftMessage message) {
            group.transmit(
                    new TestGroup.Sent(
                            (int) address.replica().value(),
                            (int) to.replica().value(),
                            PayloadCodec.INSTANCE.decode(message.body())));
        }

        @Override
        public void sendWhenDurable(long ticket, ActorAddress to, PbftMessage message) {
            untilSync.add(() -> send(to, message));
        }

        @Override
        public void apply(
                Position at,
                long term,
                HybridTime stamp,
                Command command,
                ReplicaEvidence holders) {
            skip(at, term, stamp);
            applied.add(command);
        }

        @Override
        public void skip(Position at, long term, HybridTime stamp) {
            assertThat(at.index()).isEqualTo(++appliedIndex).isIn(log.keySet());
        }

        @Override
        public void applyConfiguration(
                Position at, long term, HybridTime stamp, ShardDescriptor next) {
            throw new AssertionError("nobody has asked for " + next);
        }

        @Override
        public void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {
            answeredQueries.add(id);
        }

        @Override
        public void reply(RequestId id, NodeOutcome outcome) {
            replies.add(outcome);
        }

        @Override
        public void call(Request request) {}

        @Override
        public long fetch(FetchRequest what) {
            long ticket = ++tickets;
            untilSync.add(() -> inputs.add(new ActorInput.FetchCompleted<>(ticket, read(what))));
            return ticket;
        }

        @Override
        public long installChunk(SnapshotChunk chunk) {
            applied.clear();
            applied.addAll(ListCodec.read(new WireReader(chunk.data()), CommandCodec.INSTANCE));
            appliedIndex = chunk.index();
            dropUpTo(appliedIndex);
            return ++tickets;
        }

        @Override
        public void markStable(VectorClock everywhere) {}

        @Override
        public void forgetWrittenKeys(VectorClock mutations) {}

        @Override
        public void schedule(Timer timer, Duration after) {
            timers.put(timer, group.now().monotonicNanos() + after.toNanos());
        }

        @Override
        public void cancel(Timer timer) {
            timers.remove(timer);
        }

        @Override
        public void publish(ActorEvent event) {
            events.add(event);
        }
    }
}
