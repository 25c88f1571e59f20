package io.capstan.replication.quorum;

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
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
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
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.QuorumState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Three replicas of one shard with R = W = 1, which exchange messages except while they are
/// partitioned. Disks are immediate, and no timer fires except the coordinator's timeout. So a lost
/// message stays lost until a read of all replicas repairs it.
public final class ThreeReplicas {
    public static final TableId TABLE = new TableId(9);
    private static final ShardId SHARD = new ShardId(4);

    /// After this time a coordinator asks other replicas.
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ConflictRule conflict;
    private final List<TestReplica> replicas = new ArrayList<>();
    private boolean partitioned;
    private long millis = 1_000_000;
    private long requests;
    private NodeOutcome outcome = new Outcome.Unknown("nobody has answered");

    public ThreeReplicas(ConflictRule conflict) {
        this.conflict = conflict;
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= 3; i++) members.add(new Member(new ReplicaId(i), new NodeId(i)));
        ShardDescriptor shard =
                new ShardDescriptor(
                        SHARD,
                        TABLE,
                        Partitioning.RANGE,
                        KeyRange.ALL,
                        1,
                        members,
                        Configuration.ofVoters(members.stream().map(Member::replica).toList()));
        for (Member member : members) replicas.add(new TestReplica(shard, member));
    }

    private TablePolicy policy() {
        PolicyCheck verdict =
                PolicyOptions.parse(
                        Map.of(
                                "replication", "quorum",
                                "read_quorum", "one",
                                "write_quorum", "one",
                                "conflict", conflict.optionValue()));
        return ((PolicyCheck.Accepted) verdict).policy();
    }

    public void partition() {
        partitioned = true;
    }

    public void heal() {
        partitioned = false;
    }

    /// Sends a write of a new client.
    public NodeOutcome write(int replica, Mutation mutation) {
        return write(replica, new RequestId(new ClientId(++requests), 1), mutation);
    }

    public NodeOutcome write(int replica, RequestId id, Mutation mutation) {
        millis++;
        HybridTime begun = HybridTime.ofMillis(1_000_000 + id.client().value());
        RequestTag tag = new RequestTag(id, 0, begun, HybridTime.ofMillis(millis + 10_000));
        return ask(
                replica,
                tag,
                ReplicaCount.AS_TABLE,
                Consistency.EVENTUAL,
                operation(tag, mutation));
    }

    private static Command operation(RequestTag tag, Mutation mutation) {
        return new Command.ConditionalWrite(tag, List.of(), List.of(mutation));
    }

    public List<Row> read(int replica, ReplicaCount replies, Bytes key) {
        RequestId id = new RequestId(new ClientId(++requests), 1);
        RequestTag tag = new RequestTag(id, 0, HybridTime.ofMillis(millis + 10_000));
        NodeOutcome found =
                ask(replica, tag, replies, Consistency.EVENTUAL, new Query.Get(List.of(key)));
        return ((Result.Rows) ((Outcome.Done) found).result()).rows();
    }

    /// Reads with a staleness bound; returns the nodes whose answers proved it.
    public List<NodeId> readWithin(int replica, Duration bound, Bytes key) {
        RequestId id = new RequestId(new ClientId(++requests), 1);
        RequestTag tag = new RequestTag(id, 0, HybridTime.ofMillis(millis + 10_000));
        Consistency level = new Consistency.Bounded(bound);
        NodeOutcome found = ask(replica, tag, ReplicaCount.ONE, level, new Query.Get(List.of(key)));
        return ((Outcome.Done) found).evidence().answered();
    }

    /// A replica receives an empty summary from another one that uses this epoch of the shard.
    public void receiveSummary(int replica, int from, long epoch) {
        receiveSummary(replica, from, epoch, VectorClock.EMPTY);
    }

    private void receiveSummary(int replica, int from, long epoch, VectorClock own) {
        HybridTime now = HybridTime.ofMillis(millis);
        Watermark mark = new Watermark(own, now, now, epoch);
        QuorumMessage told = new QuorumMessage.Summary(new DotSet(), mark, false);
        TestReplica hears = replicas.get(replica - 1);
        hears.inputs.add(new ActorInput.MessageReceived<>(replicas.get(from - 1).address, told));
        while (!hears.inputs.isEmpty()) hears.step();
    }

    /// A replica receives a summary from another one that has numbered this many writes since its
    /// first start.
    public void receiveWatermark(int replica, int from, long numbered) {
        millis++;
        WriterIncarnation life = new WriterIncarnation(new ReplicaId(from), 1);
        receiveSummary(replica, from, 1, VectorClock.EMPTY.with(new Dot(life, numbered)));
    }

    /// Reports to a replica that its disk is full.
    public void fillDisk(int replica) {
        ResourcePressure full =
                new ResourcePressure(ResourcePressure.Resource.DISK, ResourcePressure.Level.FULL);
        replicas.get(replica - 1).inputs.add(new ActorInput.PressureChanged<>(full));
        runUntilIdle();
    }

    public void advance(Duration time) {
        millis += time.toMillis();
    }

    private NodeOutcome ask(
            int replica,
            RequestTag tag,
            ReplicaCount replies,
            Consistency level,
            io.capstan.core.request.Operation ask) {
        outcome = new Outcome.Unknown("nobody has answered");
        Request request =
                new Request(
                        tag,
                        NodeId.client(1),
                        TABLE,
                        SHARD,
                        1,
                        level,
                        replies,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        ask);
        TestReplica coordinator = replicas.get(replica - 1);
        coordinator.inputs.add(new ActorInput.RequestReceived<>(request));
        runUntilIdle();
        if (!(outcome instanceof Outcome.Unknown)) return outcome;
        advance(TIMEOUT);
        coordinator.inputs.add(new ActorInput.TimerFired<>(QuorumState.TIMEOUT));
        runUntilIdle();
        return outcome;
    }

    private void runUntilIdle() {
        while (replicas.stream().anyMatch(copy -> !copy.inputs.isEmpty()))
            for (TestReplica copy : replicas) copy.step();
    }

    /// A replica with its disk and its rows.
    private final class TestReplica implements NoOpOutbox {
        final ActorAddress address;
        final QuorumReplica replica;
        final ArrayDeque<ActorInput<QuorumMessage>> inputs = new ArrayDeque<>();
        final TreeMap<Bytes, VersionedRow> rows = new TreeMap<>();
        long tickets;

        TestReplica(ShardDescriptor shard, Member member) {
            address = new ActorAddress(member.node(), SHARD, member.replica());
            RecoveredState nothing =
                    new RecoveredState(
                            member.replica(),
                            Optional.empty(),
                            0,
                            0,
                            List.of(),
                            0,
                            0,
                            0,
                            shard,
                            List.of(),
                            Optional.empty(),
                            new DotSet(),
                            true);
            Randomness random = new Randomness(member.replica().value());
            ReplicationOptions options = ReplicationOptions.DEFAULT;
            replica =
                    new QuorumReplica(
                            new ReplicaContext(
                                    shard,
                                    member.replica(),
                                    member.node(),
                                    policy(),
                                    random,
                                    options),
                            nothing);
        }

        void step() {
            ActorInput<QuorumMessage> input = inputs.poll();
            if (input == null) return;
            HybridTime hybrid = HybridTime.ofMillis(millis);
            long nanos = millis * 1_000_000;
            replica.on(new CurrentTime(nanos, TimeInterval.around(millis, 0), hybrid), input, this);
        }

        @Override
        public long persist(LogRecord record) {
            inputs.add(new ActorInput.RecordsDurable<>(++tickets));
            return tickets;
        }

        @Override
        public void send(ActorAddress to, QuorumMessage message) {
            if (partitioned) return;
            for (TestReplica copy : replicas)
                if (copy.address.equals(to))
                    copy.inputs.add(new ActorInput.MessageReceived<>(address, message));
        }

        @Override
        public void sendWhenDurable(long ticket, ActorAddress to, QuorumMessage message) {
            send(to, message);
        }

        @Override
        public void apply(
                Position at,
                long term,
                HybridTime stamp,
                Command command,
                ReplicaEvidence holders) {
            for (VersionedRow row : ((Command.Merge) command).rows())
                rows.merge(row.key(), row, conflict::merge);
            inputs.add(new ActorInput.EntriesApplied<>(at));
        }

        @Override
        public long fetch(FetchRequest what) {
            List<VersionedRow> found = new ArrayList<>();
            if (what instanceof FetchRequest.Rows(Query.Get get, long _))
                for (Bytes key : get.keys()) if (rows.containsKey(key)) found.add(rows.get(key));
            inputs.add(
                    new ActorInput.FetchCompleted<>(
                            ++tickets, new FetchResult.Rows(found, Bytes.EMPTY)));
            return tickets;
        }

        @Override
        public void reply(RequestId id, NodeOutcome answer) {
            outcome = answer;
        }

        @Override
        public void skip(Position at, long term, HybridTime stamp) {}
    }
}
