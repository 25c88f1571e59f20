package io.capstan.replication.paxos;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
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
import io.capstan.replication.log.TermMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The replicas of one shard, with disks that are durable after every step, and a network that
/// loses what the test says. Only the timers that the test names fire.
final class Acceptors {
    record Sent(long from, long to, TermMessage message) {}

    private static final ShardId SHARD = new ShardId(7);

    final ShardDescriptor descriptor;
    Predicate<Sent> lost = _ -> false;
    long millis = 1_000_000;
    private final List<Host> hosts = new ArrayList<>();
    private final ArrayDeque<Runnable> work = new ArrayDeque<>();
    private final PaxosGroupInvariants invariants = new PaxosGroupInvariants();
    private final TablePolicy policy;
    private long requests;

    Acceptors(String options) {
        policy = PaxosRulesTest.policy(options);
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= policy.replicas(); id++)
            members.add(new Member(new ReplicaId(id), new NodeId(id)));
        var voters = Configuration.ofVoters(members.stream().map(Member::replica).toList());
        descriptor =
                new ShardDescriptor(
                        SHARD, new TableId(9), Partitioning.HASH, KeyRange.ALL, 1, members, voters);
        for (Member member : members) hosts.add(new Host(member));
    }

    Host get(long id) {
        return hosts.get((int) id - 1);
    }

    void isolate(long id) {
        lost = sent -> sent.from() == id || sent.to() == id;
    }

    /// Lets every lease end, and this replica's election timer fire.
    void campaign(long id) {
        millis += 5_000;
        fire(id, "election");
    }

    void fire(long id, String timer) {
        get(id).offer(new ActorInput.TimerFired<>(new Timer(timer)));
        run();
    }

    void put(long id, String text) {
        var tag = new RequestTag(new RequestId(new ClientId(1), ++requests), 1, HybridTime.MAX);
        var put = new Mutation.Put(Bytes.utf8(text), Bytes.EMPTY);
        request(id, tag, new Command.ConditionalWrite(tag, List.of(), List.of(put)));
    }

    void transfer(long from, long to) {
        var tag = new RequestTag(new RequestId(new ClientId(1), ++requests), 1, HybridTime.MAX);
        request(from, tag, new AdminOperation.TransferLeadership(new ReplicaId(to)));
    }

    private void request(long id, RequestTag tag, Operation operation) {
        var request =
                new Request(
                        tag,
                        NodeId.client(1),
                        new TableId(9),
                        SHARD,
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        operation);
        get(id).offer(new ActorInput.RequestReceived<>(request));
        run();
    }

    /// Delivers a message that was held back, or that the test makes up.
    void deliver(long from, long to, TermMessage message) {
        var sender = new ActorAddress(new NodeId(from), SHARD, new ReplicaId(from));
        get(to).offer(new ActorInput.MessageReceived<>(sender, message));
        run();
    }

    private void run() {
        while (!work.isEmpty()) work.remove().run();
    }

    final class Host implements Outbox<TermMessage> {
        /// The keys of the applied commands, and `-` for a no-op. A restart empties it.
        final List<String> applied = new ArrayList<>();

        /// For each applied command, the nodes that its receipt names.
        final List<List<NodeId>> holders = new ArrayList<>();

        /// What was stored when the last chunk of a snapshot was installed.
        AcceptorRecord storedAtInstall = AcceptorRecord.NONE;

        private final Member member;
        private final List<Entry> log = new ArrayList<>();
        private Optional<Bytes> hardState = Optional.empty();
        private PaxosReplica replica;
        private long tickets;

        Host(Member member) {
            this.member = member;
            replica = open();
        }

        void restart() {
            applied.clear();
            replica = open();
            run();
        }

        ActorStatus status() {
            return replica.status();
        }

        private PaxosReplica open() {
            List<RecoveredState.TermStart> ballots = new ArrayList<>();
            for (Entry entry : log)
                if (ballots.isEmpty() || ballots.getLast().term() != entry.term())
                    ballots.add(new RecoveredState.TermStart(entry.term(), entry.index()));
            var recovered =
                    new RecoveredState(
                            member.replica(),
                            hardState,
                            0,
                            0,
                            ballots,
                            log.size(),
                            0,
                            0,
                            descriptor,
                            log.stream()
                                    .filter(entry -> entry.kind() == Entry.Kind.CONFIGURATION)
                                    .toList(),
                            Optional.empty(),
                            new DotSet(),
                            hardState.isEmpty());
            var context =
                    new ReplicaContext(
                            descriptor,
                            member.replica(),
                            member.node(),
                            policy,
                            new Randomness(1),
                            ReplicationOptions.DEFAULT);
            var opened = new PaxosReplica(context, recovered);
            opened.on(now(), new ActorInput.TimerFired<>(Timer.START), this);
            return opened;
        }

        private CurrentTime now() {
            return new CurrentTime(
                    millis * 1_000_000,
                    TimeInterval.around(millis, 250),
                    HybridTime.ofMillis(millis));
        }

        private void offer(ActorInput<TermMessage> input) {
            work.add(() -> {
                replica.on(now(), input, this);
                replica.checkInvariants();
                invariants.checkAfterStep(member.replica(), replica);
            });
        }

        @Override
        public long persist(LogRecord record) {
            if (record instanceof LogRecord.Append(var entries)) log.addAll(entries);
            if (record instanceof LogRecord.HardState(var bytes)) hardState = Optional.of(bytes);
            if (record instanceof LogRecord.TruncateSuffix(long from))
                log.subList((int) from - 1, log.size()).clear();
            offer(new ActorInput.RecordsDurable<>(++tickets));
            return tickets;
        }

        @Override
        public void send(ActorAddress to, TermMessage message) {
            if (lost.test(new Sent(member.replica().value(), to.replica().value(), message)))
                return;
            var from = new ActorAddress(member.node(), SHARD, member.replica());
            get(to.replica().value()).offer(new ActorInput.MessageReceived<>(from, message));
        }

        @Override
        public void sendWhenDurable(long ticket, ActorAddress to, TermMessage message) {
            send(to, message);
        }

        @Override
        public void apply(
                Position at,
                long term,
                HybridTime stamp,
                Command command,
                ReplicaEvidence holders) {
            applied.add(command.writes().getFirst().key().utf8());
            this.holders.add(holders.answered());
        }

        @Override
        public void skip(Position at, long term, HybridTime stamp) {
            applied.add("-");
        }

        @Override
        public long fetch(FetchRequest what) {
            var range = (FetchRequest.Entries) what;
            var found =
                    new FetchResult.Entries(
                            log.subList((int) range.from() - 1, (int) range.until() - 1));
            offer(new ActorInput.FetchCompleted<>(++tickets, found));
            return tickets;
        }

        @Override
        public void schedule(Timer timer, Duration after) {
            if (after.isZero()) offer(new ActorInput.TimerFired<>(timer));
        }

        @Override
        public long installChunk(SnapshotChunk chunk) {
            storedAtInstall = hardState.map(AcceptorRecord::decoded).orElseThrow();
            return ++tickets;
        }

        @Override
        public void applyConfiguration(
                Position at, long term, HybridTime stamp, ShardDescriptor next) {}

        @Override
        public void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {}

        @Override
        public void reply(RequestId id, NodeOutcome outcome) {}

        @Override
        public void call(Request request) {}

        @Override
        public void markStable(VectorClock everywhere) {}

        @Override
        public void forgetWrittenKeys(VectorClock mutations) {}

        @Override
        public void cancel(Timer timer) {}

        @Override
        public void publish(ActorEvent event) {}
    }
}
