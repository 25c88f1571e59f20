package io.capstan.bench.hot;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.HybridClock;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.replication.log.TermMessage;
import io.capstan.replication.raft.RaftProtocol;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Three in-memory replicas of one shard, the first of which leads. The network loses nothing, the
/// disks store nothing, and of the host only its turns are left: this measures the protocol alone.
///
/// As in a host, a turn handles all pending inputs before its writes become durable. So puts that
/// arrive together share one record, one message to each peer and one acknowledgement.
final class InMemoryRaftGroup {
    private static final int MEMBERS = 3;
    private static final long TURN_NANOS = 10_000;

    /// After this time without a leader any replica may start an election.
    private static final long ELECTION_NANOS = 60_000_000_000L;

    private static final long WALL_MILLIS = 1_000_000_000;
    private static final int CLOCK_ERROR_MILLIS = 250;

    private final List<GroupMember> members = new ArrayList<>();
    private long nanos = 1_000_000_000;
    private long inputs;

    InMemoryRaftGroup() {
        ShardDescriptor descriptor = descriptor();
        for (io.capstan.core.shard.Member member : descriptor.members())
            members.add(new GroupMember(descriptor, member));
        for (GroupMember member : members) member.enqueue(new ActorInput.TimerFired<>(Timer.START));
        runUntilIdle();
        nanos += ELECTION_NANOS;
        members.getFirst().enqueue(new ActorInput.TimerFired<>(new Timer("election")));
        runUntilIdle();
    }

    private static ShardDescriptor descriptor() {
        List<io.capstan.core.shard.Member> all = new ArrayList<>();
        TreeSet<ReplicaId> voters = new TreeSet<>();
        for (long id = 1; id <= MEMBERS; id++) {
            all.add(new io.capstan.core.shard.Member(new ReplicaId(id), new NodeId(id)));
            voters.add(new ReplicaId(id));
        }
        return new ShardDescriptor(
                new ShardId(7),
                new TableId(9),
                Partitioning.HASH,
                KeyRange.ALL,
                1,
                all,
                new Configuration(voters, new TreeSet<>(), new TreeSet<>(), new TreeSet<>()));
    }

    /// Sends a request to the leader without running a turn.
    void submit(Request request) {
        members.getFirst().enqueue(new ActorInput.RequestReceived<>(request));
    }

    /// Runs turns until no input is left.
    void runUntilIdle() {
        boolean any = true;
        while (any) {
            any = false;
            for (GroupMember member : members) any |= member.runTurn();
        }
    }

    /// The number of commands that the leader has applied.
    long applied() {
        return members.getFirst().commands;
    }

    /// The number of commands that every replica has applied.
    long appliedByAll() {
        return members.stream().mapToLong(member -> member.commands).min().orElse(0);
    }

    /// The number of inputs that the three replicas have handled.
    long inputs() {
        return inputs;
    }

    private record PendingMessage(long ticket, ActorAddress to, TermMessage message) {}

    /// One replica, with the parts of a host that it needs.
    final class GroupMember implements Outbox<TermMessage> {
        private final ActorAddress address;
        private final Replica<TermMessage> replica;
        private final HybridClock hybrid = new HybridClock(CLOCK_ERROR_MILLIS);
        private final ArrayDeque<ActorInput<TermMessage>> inbox = new ArrayDeque<>();
        private final ArrayDeque<PendingMessage> messagesAwaitingSync = new ArrayDeque<>();
        private final ArrayDeque<Timer> immediateTimers = new ArrayDeque<>();
        private long lastTicket;
        private long durableTicket;
        private long appliedIndex;
        private long reportedIndex;
        private long commands;

        GroupMember(ShardDescriptor descriptor, io.capstan.core.shard.Member self) {
            address = new ActorAddress(self.node(), descriptor.shard(), self.replica());
            ReplicaContext seat =
                    new ReplicaContext(
                            descriptor,
                            self.replica(),
                            self.node(),
                            TablePolicy.DEFAULT,
                            new Randomness(self.replica().value()),
                            ReplicationOptions.DEFAULT);
            replica = new RaftProtocol().open(seat, emptyReplica(descriptor, self.replica()));
        }

        private static RecoveredState emptyReplica(ShardDescriptor descriptor, ReplicaId self) {
            return new RecoveredState(
                    self,
                    Optional.empty(),
                    0,
                    0,
                    List.of(),
                    0,
                    0,
                    0,
                    descriptor,
                    List.of(),
                    Optional.empty(),
                    new DotSet(),
                    true);
        }

        void enqueue(ActorInput<TermMessage> input) {
            inbox.addLast(input);
        }

        /// Handles the pending inputs and those that result from them. Returns false if there was
        /// none.
        boolean runTurn() {
            boolean any = false;
            for (ActorInput<TermMessage> input = nextInput(); input != null; input = nextInput()) {
                nanos += TURN_NANOS;
                inputs++;
                replica.on(now(), input, this);
                any = true;
            }
            return any;
        }

        private @Nullable ActorInput<TermMessage> nextInput() {
            ActorInput<TermMessage> input = inbox.poll();
            if (input != null) return input;
            Timer timer = immediateTimers.poll();
            if (timer != null) return new ActorInput.TimerFired<>(timer);
            if (durableTicket < lastTicket) return persisted();
            if (reportedIndex == appliedIndex) return null;
            reportedIndex = appliedIndex;
            return new ActorInput.EntriesApplied<>(new Position.LogIndex(appliedIndex));
        }

        private ActorInput<TermMessage> persisted() {
            durableTicket = lastTicket;
            while (!messagesAwaitingSync.isEmpty()) {
                PendingMessage letter = messagesAwaitingSync.removeFirst();
                send(letter.to(), letter.message());
            }
            return new ActorInput.RecordsDurable<>(durableTicket);
        }

        private CurrentTime now() {
            long millis = WALL_MILLIS + nanos / 1_000_000;
            return new CurrentTime(
                    nanos, TimeInterval.around(millis, CLOCK_ERROR_MILLIS), hybrid.tick(millis));
        }

        @Override
        public long persist(LogRecord record) {
            return ++lastTicket;
        }

        @Override
        public void send(ActorAddress to, TermMessage message) {
            members.get((int) to.replica().value() - 1)
                    .enqueue(new ActorInput.MessageReceived<>(address, message));
        }

        @Override
        public void sendWhenDurable(long ticket, ActorAddress to, TermMessage message) {
            if (ticket <= durableTicket) send(to, message);
            else messagesAwaitingSync.addLast(new PendingMessage(ticket, to, message));
        }

        @Override
        public void apply(
                Position at,
                long term,
                HybridTime stamp,
                Command command,
                ReplicaEvidence holders) {
            commands++;
            advanceTo(at);
        }

        @Override
        public void skip(Position at, long term, HybridTime stamp) {
            advanceTo(at);
        }

        @Override
        public void applyConfiguration(
                Position at, long term, HybridTime stamp, ShardDescriptor descriptor) {
            advanceTo(at);
        }

        private void advanceTo(Position at) {
            appliedIndex = at.index();
        }

        @Override
        public void markStable(VectorClock everywhere) {}

        @Override
        public void forgetWrittenKeys(VectorClock everywhere) {}

        @Override
        public void schedule(Timer timer, Duration after) {
            if (after.isZero()) immediateTimers.addLast(timer);
        }

        @Override
        public void cancel(Timer timer) {
            immediateTimers.remove(timer);
        }

        @Override
        public void publish(ActorEvent fact) {
            // No listener.
        }

        @Override
        public void reply(RequestId id, NodeOutcome outcome) {
            throw unexpected("the reply " + outcome);
        }

        @Override
        public void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {
            throw unexpected("a read");
        }

        @Override
        public void call(Request request) {
            throw unexpected("a call");
        }

        @Override
        public long fetch(FetchRequest what) {
            throw unexpected("a fetch of " + what);
        }

        @Override
        public long installChunk(SnapshotChunk chunk) {
            throw unexpected("a snapshot");
        }

        private static IllegalStateException unexpected(String what) {
            return new IllegalStateException(what + " has no place in these measurements");
        }
    }
}
