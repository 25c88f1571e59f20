package io.capstan.replication.raft;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogGroupInvariants;
import io.capstan.replication.log.TermMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;

/// A few replicas of one shard with a network and a clock that the test controls: nothing happens
/// unless the test says so.
final class TestGroup {
    record SentMessage(long number, ReplicaId from, ReplicaId to, TermMessage message) {
        @Override
        public String toString() {
            return from + "->" + to + " " + message;
        }
    }

    static final ShardId SHARD = new ShardId(7);

    /// The defaults, except that the group never becomes quiescent.
    static final ReplicationOptions OPTIONS = TestOptions.with(o -> {});

    final TreeMap<Long, TestMember> members = new TreeMap<>();
    final List<SentMessage> network = new ArrayList<>();
    final ReplicationOptions options;
    long nanos = 1_000_000_000L;
    private final LogGroupInvariants<TermMessage> invariants = new LogGroupInvariants<>();
    private BiPredicate<SentMessage, TestGroup> dropped = (letter, group) -> false;
    private long requests;
    private long messageCount;

    private TestGroup(ReplicationOptions options) {
        this.options = options;
    }

    static TestGroup of(int voters) {
        return of(OPTIONS, voters);
    }

    static TestGroup of(ReplicationOptions options, int voters) {
        return of(options, ids(1, voters), List.of());
    }

    static TestGroup of(
            ReplicationOptions options, List<ReplicaId> voters, List<ReplicaId> learners) {
        TestGroup group = new TestGroup(options);
        ShardDescriptor descriptor = descriptor(1, voters, learners);
        for (ReplicaId id : descriptor.configuration().allReplicas()) group.add(id, descriptor);
        return group;
    }

    static ReplicaId r(long id) {
        return new ReplicaId(id);
    }

    static List<ReplicaId> ids(long from, long until) {
        List<ReplicaId> ids = new ArrayList<>();
        for (long id = from; id <= until; id++) ids.add(r(id));
        return ids;
    }

    static Member member(long id) {
        return new Member(r(id), new NodeId(id));
    }

    static ShardDescriptor descriptor(
            long epoch, Collection<ReplicaId> voters, Collection<ReplicaId> learners) {
        Configuration configuration =
                new Configuration(
                        new TreeSet<>(voters),
                        new TreeSet<>(),
                        new TreeSet<>(learners),
                        new TreeSet<>());
        List<Member> all = new ArrayList<>();
        for (ReplicaId id : configuration.allReplicas()) all.add(member(id.value()));
        return new ShardDescriptor(
                SHARD, new TableId(9), Partitioning.HASH, KeyRange.ALL, epoch, all, configuration);
    }

    TestMember add(ReplicaId id, ShardDescriptor descriptor) {
        TestMember member = new TestMember(this, id, descriptor, options);
        members.put(id.value(), member);
        return member;
    }

    /// Adds a replica without state, which the group will add as a member.
    TestMember addUninitialized(long id) {
        return add(r(id), descriptor(0, List.of(r(id)), List.of()));
    }

    TestMember get(long id) {
        TestMember member = members.get(id);
        if (member == null) throw new AssertionError("no member r" + id);
        return member;
    }

    // ------------------------------------------------------------------ network

    void send(TestMember from, ActorAddress to, TermMessage message) {
        network.add(new SentMessage(++messageCount, from.id, to.replica(), message));
    }

    /// From now on drops the messages that match when they would arrive.
    void dropWhen(BiPredicate<SentMessage, TestGroup> which) {
        dropped = which;
    }

    void heal() {
        dropped = (letter, group) -> false;
    }

    /// Drops all messages between the members in `side` and the others.
    void partition(Long... side) {
        List<Long> inside = List.of(side);
        dropWhen((letter, group) ->
                inside.contains(letter.from().value()) != inside.contains(letter.to().value()));
    }

    void stepped(TestMember member) {
        invariants.checkAfterStep(member.id, member.replica);
    }

    /// Delivers everything, and what comes of it, until nothing moves.
    void runUntilIdle() {
        boolean any = true;
        while (any) {
            any = false;
            for (TestMember member : members.values()) any |= member.runUntilIdle();
            any |= deliver(letter -> true);
        }
    }

    /// Delivers the waiting messages that match; returns whether there were any.
    boolean deliver(java.util.function.Predicate<SentMessage> which) {
        List<SentMessage> due = new ArrayList<>();
        network.removeIf(letter -> {
            if (which.test(letter)) due.add(letter);
            return which.test(letter);
        });
        for (SentMessage letter : due) {
            TestMember to = members.get(letter.to().value());
            if (to == null || !to.up || dropped.test(letter, this)) continue;
            to.receive(addressOf(letter.from()), CodecRoundTrip.overTheWire(letter.message()));
        }
        return !due.isEmpty();
    }

    /// Drops the waiting messages that match.
    void drop(java.util.function.Predicate<SentMessage> which) {
        network.removeIf(which);
    }

    ActorAddress addressOf(ReplicaId id) {
        return new ActorAddress(new NodeId(id.value()), SHARD, id);
    }

    /// Delivers this message a second time.
    void duplicate(SentMessage letter) {
        network.add(new SentMessage(++messageCount, letter.from(), letter.to(), letter.message()));
    }

    // ------------------------------------------------------------------ time

    void advance(Duration by) {
        long end = nanos + by.toNanos();
        while (true) {
            runUntilIdle();
            long next = end;
            for (TestMember member : members.values()) next = Math.min(next, member.nextTimer());
            nanos = Math.max(nanos, next);
            if (nanos >= end && members.values().stream().noneMatch(m -> m.nextTimer() <= end))
                break;
            for (TestMember member : members.values()) member.fireDue();
        }
        runUntilIdle();
    }

    /// Advances time until there is a leader that has committed an entry of its term.
    TestMember elect() {
        for (int i = 0; i < 200; i++) {
            advance(Duration.ofMillis(100));
            for (TestMember member : members.values())
                if (member.leads() && member.raft().commit >= firstIndex(member)) return member;
        }
        throw new AssertionError("nobody leads: " + this);
    }

    private static long firstIndex(TestMember member) {
        return ((Leader) member.raft().role).firstIndex;
    }

    /// Makes this member leader: only its election timer fires.
    TestMember elect(long id) {
        TestMember chosen = get(id);
        nanos += 3 * options.electionTimeout().toNanos();
        chosen.fire("election");
        runUntilIdle();
        if (!chosen.leads()) throw new AssertionError(chosen + " was not elected: " + this);
        return chosen;
    }

    // ------------------------------------------------------------------ asking

    RequestId put(long at, String text) {
        Bytes value = Bytes.utf8(text);
        return propose(
                at,
                tag ->
                        new Command.ConditionalWrite(
                                tag, List.of(), List.of(new Mutation.Put(value, value))));
    }

    RequestId propose(long at, Function<RequestTag, Command> command) {
        RequestTag tag = tag();
        get(at).ask(request(tag, Consistency.LINEARIZABLE, SessionToken.NONE, command.apply(tag)));
        return tag.id();
    }

    RequestId read(long at, Consistency level) {
        return read(at, level, SessionToken.NONE);
    }

    RequestId read(long at, Consistency level, SessionToken token) {
        RequestTag tag = tag();
        get(at).ask(request(tag, level, token, new Query.Get(List.of(Bytes.utf8("k")))));
        return tag.id();
    }

    RequestId digest(long at, HybridTime time) {
        RequestTag tag = tag();
        Operation ask = new Query.Digest(r(at), time, Bytes.EMPTY, 10);
        get(at).ask(request(tag, Consistency.EVENTUAL, SessionToken.NONE, ask));
        return tag.id();
    }

    RequestId administer(long at, AdminOperation deed) {
        RequestTag tag = tag();
        get(at).ask(request(tag, Consistency.LINEARIZABLE, SessionToken.NONE, deed));
        return tag.id();
    }

    RequestId change(long at, AdminOperation.MemberChange... changes) {
        long epoch = get(at).raft().configurations.descriptor().epoch();
        return administer(at, new AdminOperation.ChangeMembers(epoch, List.of(changes)));
    }

    private RequestTag tag() {
        return new RequestTag(new RequestId(new ClientId(1), ++requests), 1, HybridTime.MAX);
    }

    private static Request request(
            RequestTag tag, Consistency level, SessionToken token, Operation ask) {
        return new Request(
                tag,
                NodeId.client(1),
                new TableId(9),
                SHARD,
                0,
                level,
                token,
                TraceContext.NONE,
                ask);
    }

    /// The outcomes of a request at all members.
    List<NodeOutcome> outcomes(RequestId id) {
        List<NodeOutcome> found = new ArrayList<>();
        for (TestMember member : members.values())
            for (TestMember.RequestOutcome one : member.answers)
                if (one.id().equals(id)) found.add(one.outcome());
        return found;
    }

    List<TestMember.ServedRead> served(RequestId id) {
        List<TestMember.ServedRead> found = new ArrayList<>();
        for (TestMember member : members.values())
            for (TestMember.ServedRead one : member.served) if (one.id().equals(id)) found.add(one);
        return found;
    }

    boolean isDone(RequestId id) {
        List<NodeOutcome> found = outcomes(id);
        return found.size() == 1 && found.getFirst() instanceof Outcome.Done;
    }

    /// `term/index` of every entry in a member's log, as its disk has it.
    static String log(TestMember member) {
        StringBuilder text = new StringBuilder();
        for (Entry entry : member.disk.entries()) {
            text.append(text.isEmpty() ? "" : " ").append(entry.term()).append('/');
            text.append(entry.index());
        }
        return text.toString();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (TestMember member : members.values()) text.append('\n').append(member);
        return text.toString();
    }
}
