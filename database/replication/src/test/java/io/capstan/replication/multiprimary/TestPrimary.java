package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One replica with its disk and its rows in memory. [TestPrimaries] carries its messages.
final class TestPrimary implements Outbox<MultiPrimaryMessage> {
    final long number;
    final List<NodeOutcome> replies = new ArrayList<>();
    final List<Request> calls = new ArrayList<>();
    final TreeMap<Bytes, VersionedRow> rows = new TreeMap<>();
    VectorClock released = VectorClock.EMPTY;
    boolean isDiskStalled;

    private final TestPrimaries group;
    private final ArrayDeque<ActorInput<MultiPrimaryMessage>> inputs = new ArrayDeque<>();
    private final TreeMap<Long, Entry> log = new TreeMap<>();
    private final List<LogRecord> unsynced = new ArrayList<>();
    private final Map<Timer, Long> timers = new LinkedHashMap<>();
    private ShardDescriptor descriptor;
    private Optional<Bytes> hardState = Optional.empty();
    private MultiPrimaryReplica replica;
    private long tickets;
    private long applied;

    TestPrimary(TestPrimaries group, long number, ShardDescriptor descriptor) {
        this.group = group;
        this.number = number;
        this.descriptor = descriptor;
        replica = open();
    }

    private MultiPrimaryReplica open() {
        ReplicaId id = new ReplicaId(number);
        inputs.add(new ActorInput.TimerFired<>(Timer.START));
        return new MultiPrimaryReplica(
                new ReplicaContext(
                        descriptor,
                        id,
                        new NodeId(number),
                        group.policy,
                        new Randomness(number),
                        ReplicationOptions.DEFAULT),
                new RecoveredState(
                        id,
                        hardState,
                        0,
                        0,
                        List.of(),
                        applied,
                        applied,
                        1,
                        descriptor,
                        List.of(),
                        Optional.empty(),
                        new DotSet(),
                        false));
    }

    /// Loses what is not durable.
    void restart() {
        unsynced.clear();
        inputs.clear();
        timers.clear();
        isDiskStalled = false;
        replica = open();
    }

    void offer(ActorInput<MultiPrimaryMessage> input) {
        inputs.add(input);
    }

    /// Returns whether there was something to do.
    boolean step(long millis) {
        if (!isDiskStalled && !unsynced.isEmpty()) sync();
        timers.entrySet()
                .removeIf(due ->
                        due.getValue() <= millis
                                && inputs.add(new ActorInput.TimerFired<>(due.getKey())));
        if (inputs.isEmpty()) return false;
        replica.on(
                new CurrentTime(millis * 1_000_000, TimeInterval.around(millis, 0), group.tick()),
                inputs.remove(),
                this);
        replica.checkInvariants();
        group.invariants.checkAfterStep(new ReplicaId(number), replica);
        return true;
    }

    private void sync() {
        for (LogRecord record : unsynced) {
            if (record instanceof LogRecord.Append append)
                append.entries().forEach(entry -> log.put(entry.index(), entry));
            if (record instanceof LogRecord.HardState stored)
                hardState = Optional.of(stored.state());
            if (record instanceof LogRecord.Compact compact)
                log.headMap(compact.upTo(), true).clear();
        }
        unsynced.clear();
        inputs.add(new ActorInput.RecordsDurable<>(tickets));
    }

    int logSize() {
        return log.size();
    }

    @Override
    public long persist(LogRecord record) {
        unsynced.add(record);
        return ++tickets;
    }

    @Override
    public void send(ActorAddress to, MultiPrimaryMessage message) {
        group.send(number, to.replica().value(), message);
    }

    @Override
    public void apply(
            Position at, long term, HybridTime stamp, Command command, ReplicaEvidence holders) {
        for (VersionedRow row : ((Command.Merge) command).rows())
            rows.merge(row.key(), row, ConflictRule.LWW::merge);
        skip(at, term, stamp);
    }

    @Override
    public void applyConfiguration(Position at, long term, HybridTime stamp, ShardDescriptor next) {
        descriptor = next;
        skip(at, term, stamp);
    }

    @Override
    public void skip(Position at, long term, HybridTime stamp) {
        applied = at.index();
        inputs.add(new ActorInput.EntriesApplied<>(at));
    }

    @Override
    public long fetch(FetchRequest what) {
        FetchResult found =
                switch (what) {
                    case FetchRequest.Entries range ->
                            new FetchResult.Entries(
                                    List.copyOf(log.subMap(range.from(), range.until()).values()));
                    case FetchRequest.Rows(Query.Get get, long _) ->
                            new FetchResult.Rows(
                                    get.keys().stream()
                                            .filter(rows::containsKey)
                                            .map(rows::get)
                                            .toList(),
                                    Bytes.EMPTY);
                    case FetchRequest.Rows(Query.Scan scan, long _) -> page(scan);
                    default -> throw new AssertionError(what);
                };
        inputs.add(new ActorInput.FetchCompleted<>(++tickets, found));
        return tickets;
    }

    /// Pages of two rows make a comparison take several parts.
    private FetchResult page(Query.Scan scan) {
        List<VersionedRow> rest = List.copyOf(rows.tailMap(scan.after(), false).values());
        return rest.size() <= 2
                ? new FetchResult.Rows(rest, Bytes.EMPTY)
                : new FetchResult.Rows(rest.subList(0, 2), rest.get(1).key());
    }

    @Override
    public void reply(RequestId id, NodeOutcome outcome) {
        replies.add(outcome);
    }

    @Override
    public void call(Request request) {
        calls.add(request);
    }

    @Override
    public void markStable(VectorClock everywhere) {
        released = everywhere;
    }

    @Override
    public void schedule(Timer timer, Duration after) {
        timers.put(timer, group.millis + after.toMillis());
    }

    @Override
    public void cancel(Timer timer) {
        timers.remove(timer);
    }

    @Override
    public void publish(ActorEvent event) {}

    @Override
    public void sendWhenDurable(long ticket, ActorAddress to, MultiPrimaryMessage message) {
        throw new AssertionError(message);
    }

    @Override
    public void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {
        throw new AssertionError(id);
    }

    @Override
    public long installChunk(SnapshotChunk chunk) {
        throw new AssertionError(chunk);
    }

    @Override
    public void forgetWrittenKeys(VectorClock mutations) {
        throw new AssertionError(mutations);
    }
}
