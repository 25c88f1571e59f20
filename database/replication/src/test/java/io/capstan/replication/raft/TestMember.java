package io.capstan.replication.raft;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.HybridClock;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogState;
import io.capstan.replication.log.TermMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A small host for one replica, with its disk, its timers and a state machine (a list of texts).
///
/// Nothing is durable before [#sync] unless `autoSync`; every message goes through [TestGroup].
final class TestMember {
    /// The answers to requests, oldest first: outcomes of writes, and reads served.
    record RequestOutcome(RequestId id, NodeOutcome outcome) {}

    record ServedRead(RequestId id, long index, List<String> state, ReplicaEvidence evidence) {}

    private record TestSnapshot(long term, ShardDescriptor descriptor, List<String> texts) {}

    private static final int CHUNK_TEXTS = 4;
    private static final long WALL_ZERO_MILLIS = 1_000_000;

    final ReplicaId id;
    final ActorAddress address;
    final TestDisk disk;
    final List<OutboxCall> history = new ArrayList<>();
    final List<RequestOutcome> answers = new ArrayList<>();
    final List<ServedRead> served = new ArrayList<>();
    final List<ActorEvent> facts = new ArrayList<>();
    boolean up;
    boolean autoSync = true;
    boolean autoApply = true;
    boolean isStoreStalled;
    long wallSkewMillis;
    RaftReplica replica;

    private final TestGroup cluster;
    private final ReplicationOptions options;
    private final HybridClock hybrid = new HybridClock(1000);
    private RecordingOutbox out = new RecordingOutbox();
    private final TreeMap<String, Long> timers = new TreeMap<>();
    private final ArrayDeque<ActorInput<TermMessage>> inputs = new ArrayDeque<>();
    private final List<OutboxCall.Send> waiting = new ArrayList<>();
    private final List<OutboxCall.Serve> serving = new ArrayList<>();
    private final TreeMap<RequestId, Long> commands = new TreeMap<>();
    private final Map<Long, TestSnapshot> snapshots = new TreeMap<>();
    private long durableTicket;
    private int starts;

    TestMember(
            TestGroup cluster,
            ReplicaId id,
            ShardDescriptor descriptor,
            ReplicationOptions options) {
        this.cluster = cluster;
        this.id = id;
        this.options = options;
        this.address = new ActorAddress(new NodeId(id.value()), descriptor.shard(), id);
        this.disk = new TestDisk(descriptor);
        start();
    }

    // ------------------------------------------------------------------ life

    private void start() {
        up = true;
        Randomness random = new Randomness(id.value()).stream("life " + starts++);
        ReplicaContext seat =
                new ReplicaContext(
                        disk.descriptor, id, address.node(), TablePolicy.DEFAULT, random, options);
        replica = new RaftReplica(seat, disk.recovered(id));
        out = new RecordingOutbox();
        durableTicket = 0;
        step(new ActorInput.TimerFired<>(Timer.START));
    }

    void crash() {
        up = false;
        timers.clear();
        inputs.clear();
        waiting.clear();
        serving.clear();
        commands.clear();
        snapshots.clear();
        disk.crash();
    }

    void restart() {
        if (up) crash();
        start();
    }

    CurrentTime now() {
        long millis = WALL_ZERO_MILLIS + cluster.nanos / 1_000_000 + wallSkewMillis;
        return new CurrentTime(
                cluster.nanos, TimeInterval.around(millis, 250), hybrid.tick(millis));
    }

    // ------------------------------------------------------------------ steps

    void step(ActorInput<TermMessage> input) {
        if (!up) return;
        replica.on(now(), input, out);
        replica.checkInvariants();
        cluster.stepped(this);
        for (OutboxCall effect : out.take()) {
            history.add(effect);
            perform(effect);
        }
    }

    private void perform(OutboxCall effect) {
        switch (effect) {
            case OutboxCall.Persist(long ticket, var record) -> disk.write(ticket, record);
            case OutboxCall.Send send -> {
                if (send.ticket() <= durableTicket) cluster.send(this, send.to(), send.message());
                else waiting.add(send);
            }
            case OutboxCall.Apply apply -> apply(apply);
            case OutboxCall.Skip skip -> advanceApplied(skip.index(), skip.term());
            case OutboxCall.Adopt adopt -> {
                disk.descriptor = adopt.descriptor();
                advanceApplied(adopt.index(), adopt.term());
            }
            case OutboxCall.Serve serve -> {
                serving.add(serve);
                serve();
            }
            case OutboxCall.Reply(RequestId request, NodeOutcome outcome) ->
                    answer(request, outcome);
            case OutboxCall.Call c -> throw new IllegalStateException("raft calls nobody");
            case OutboxCall.Fetch(long _, FetchRequest.StoredChunks _) when isStoreStalled -> {}
            case OutboxCall.Fetch(long ticket, FetchRequest what) ->
                    inputs.add(new ActorInput.FetchCompleted<>(ticket, fetched(what)));
            case OutboxCall.Install(long ticket, SnapshotChunk chunk) -> install(ticket, chunk);
            case OutboxCall.Schedule(Timer timer, var after) ->
                    timers.put(timer.name(), cluster.nanos + after.toNanos());
            case OutboxCall.Cancel(Timer timer) -> timers.remove(timer.name());
            case OutboxCall.Publish(ActorEvent fact) -> facts.add(fact);
        }
    }

    private void answer(RequestId request, NodeOutcome outcome) {
        commands.remove(request);
        answers.add(new RequestOutcome(request, outcome));
    }

    private void apply(OutboxCall.Apply apply) {
        Command.ConditionalWrite operation = (Command.ConditionalWrite) apply.command();
        Mutation.Put put = (Mutation.Put) operation.mutations().getFirst();
        disk.state.add(put.value().utf8());
        if (commands.remove(operation.tag().id()) != null) {
            NodeOutcome done =
                    new Outcome.Done(
                            Result.WRITTEN,
                            address.shard(),
                            ReadPosition.atIndex(apply.index(), apply.stamp()),
                            apply.stamp(),
                            apply.holders());
            answers.add(new RequestOutcome(operation.tag().id(), done));
        }
        advanceApplied(apply.index(), apply.term());
    }

    private void advanceApplied(long index, long term) {
        if (index != disk.applied + 1)
            throw new IllegalStateException(id + " applies " + index + " after " + disk.applied);
        disk.applied = index;
        disk.appliedTerm = term;
        if (autoApply) inputs.add(new ActorInput.EntriesApplied<>(new Position.LogIndex(index)));
        serve();
    }

    private void serve() {
        serving.removeIf(one -> {
            if (one.notBefore() > disk.applied) return false;
            served.add(
                    new ServedRead(
                            one.id(), disk.applied, List.copyOf(disk.state), one.evidence()));
            return true;
        });
    }

    private FetchResult fetched(FetchRequest what) {
        return switch (what) {
            case FetchRequest.Entries(long from, long until, int maxBytes) -> {
                List<Entry> found = new ArrayList<>();
                for (Entry entry : disk.entries())
                    if (entry.index() >= from && entry.index() < until) found.add(entry);
                yield found.isEmpty() || found.getFirst().index() != from
                        ? new FetchResult.Missing("compacted")
                        : new FetchResult.Entries(found);
            }
            case FetchRequest.Chunk(long index, int number) -> chunk(index, number);
            case FetchRequest.Rows _,
                    FetchRequest.LiveRows _,
                    FetchRequest.RowWeights _,
                    FetchRequest.Mutations _ ->
                    new FetchResult.Missing("a log orders all");
            case FetchRequest.StoredChunks _ -> new FetchResult.StoredChunks();
            case FetchRequest.Digest d ->
                    new FetchResult.Digest(disk.applied, disk.state.hashCode());
        };
    }

    private FetchResult chunk(long index, int number) {
        long at = number == 0 && index == 0 ? disk.applied : index;
        if (number == 0)
            snapshots.putIfAbsent(
                    at,
                    new TestSnapshot(disk.appliedTerm, disk.descriptor, List.copyOf(disk.state)));
        TestSnapshot taken = snapshots.get(at);
        if (taken == null) return new FetchResult.Missing("given up");
        List<String> texts = taken.texts();
        int from = Math.min(number * CHUNK_TEXTS, texts.size());
        int until = Math.min(from + CHUNK_TEXTS, texts.size());
        Bytes data = Bytes.utf8(String.join("\n", texts.subList(from, until)));
        return new FetchResult.Chunk(
                new SnapshotChunk(
                        at, taken.term(), taken.descriptor(), number, until == texts.size(), data));
    }

    private void install(long ticket, SnapshotChunk chunk) {
        disk.sync(Integer.MAX_VALUE);
        if (chunk.number() == 0) disk.chunks.clear();
        disk.chunks.add(chunk.data());
        if (!chunk.last()) {
            disk.unfinished =
                    java.util.Optional.of(
                            new SnapshotChunk(
                                    chunk.index(),
                                    chunk.term(),
                                    chunk.descriptor(),
                                    chunk.number(),
                                    false,
                                    Bytes.EMPTY));
            inputs.add(new ActorInput.RecordsDurable<>(ticket));
            return;
        }
        disk.state.clear();
        for (Bytes part : disk.chunks)
            if (!part.isEmpty()) disk.state.addAll(List.of(part.utf8().split("\n")));
        disk.reset(chunk.index(), chunk.term());
        disk.descriptor = chunk.descriptor();
        disk.applied = chunk.index();
        disk.appliedTerm = chunk.term();
        disk.unfinished = java.util.Optional.empty();
        inputs.add(new ActorInput.RecordsDurable<>(ticket));
        inputs.add(new ActorInput.EntriesApplied<>(new Position.LogIndex(chunk.index())));
    }

    /// The host discards its snapshots.
    void discardSnapshots() {
        snapshots.clear();
    }

    /// Makes everything written durable.
    void sync() {
        sync(Integer.MAX_VALUE);
    }

    /// Makes the oldest `count` records durable.
    void sync(int count) {
        long ticket = disk.sync(count);
        if (ticket > 0) inputs.add(new ActorInput.RecordsDurable<>(ticket));
    }

    /// Processes all waiting inputs; returns whether there were any.
    boolean runUntilIdle() {
        boolean any = false;
        while (up) {
            if (autoSync && disk.hasPending()) sync();
            ActorInput<TermMessage> input = inputs.poll();
            if (input == null && isDue("flush")) input = due("flush");
            if (input == null) break;
            any = true;
            if (input instanceof ActorInput.RecordsDurable<TermMessage>(long ticket))
                release(ticket);
            step(input);
        }
        return any;
    }

    private boolean isDue(String timer) {
        Long at = timers.get(timer);
        return at != null && at <= cluster.nanos;
    }

    private ActorInput<TermMessage> due(String timer) {
        timers.remove(timer);
        return new ActorInput.TimerFired<>(new Timer(timer));
    }

    private void release(long ticket) {
        durableTicket = Math.max(durableTicket, ticket);
        waiting.removeIf(send -> {
            if (send.ticket() > durableTicket) return false;
            cluster.send(this, send.to(), send.message());
            return true;
        });
    }

    // ------------------------------------------------------------------ time

    /// When the next timer is due; [Long#MAX_VALUE] if none is set.
    long nextTimer() {
        long next = Long.MAX_VALUE;
        if (up) for (long at : timers.values()) next = Math.min(next, at);
        return next;
    }

    void fireDue() {
        for (String timer : List.copyOf(timers.keySet())) if (up && isDue(timer)) step(due(timer));
    }

    void fire(String timer) {
        step(due(timer));
    }

    boolean hasTimers() {
        return !timers.isEmpty();
    }

    // ------------------------------------------------------------------ asking

    void ask(io.capstan.core.request.Request request) {
        if (request.operation() instanceof Command) commands.put(request.id(), cluster.nanos);
        step(new ActorInput.RequestReceived<>(request));
    }

    void receive(ActorAddress from, TermMessage message) {
        step(new ActorInput.MessageReceived<>(from, message));
    }

    boolean leads() {
        return up && replica.state.role instanceof Leader;
    }

    LogState raft() {
        return replica.state;
    }

    @Override
    public String toString() {
        return id + (up ? " " + replica.status() : " down");
    }
}
