package io.capstan.replication.multiprimary;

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
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.request.AdminOperation.MemberChange;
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
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.kernel.time.HybridClock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// A shard with the replicas 1 to 3, whose links a test can cut.
final class TestPrimaries {
    static final ShardId SHARD = new ShardId(4);

    final TablePolicy policy =
            new ProtocolRegistry(List.of(new MultiPrimaryRules()))
                    .parse(
                            new TreeMap<>(
                                    Map.of(
                                            "replication",
                                            "multi_primary",
                                            "conflict",
                                            "lww",
                                            "version_age",
                                            "5s")))
                    .orElseThrow();
    final MultiPrimaryGroupInvariants invariants = new MultiPrimaryGroupInvariants();
    long millis = 1_000_000;
    long messages;
    boolean losesComparisons;

    /// The links that lose all messages: 13 is the one from replica 1 to replica 3.
    final Set<Long> cut = new TreeSet<>();

    private final TreeMap<Long, TestPrimary> replicas = new TreeMap<>();
    private final HybridClock clock = new HybridClock(0);
    private ShardDescriptor descriptor =
            new ShardDescriptor(
                    SHARD,
                    new TableId(9),
                    Partitioning.RANGE,
                    KeyRange.ALL,
                    1,
                    List.of(member(1), member(2), member(3)),
                    Configuration.ofVoters(
                            List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3))));
    private long requests;

    TestPrimaries() {
        for (long number = 1; number <= 3; number++)
            replicas.put(number, new TestPrimary(this, number, descriptor));
        pass(0);
    }

    private static Member member(long number) {
        return new Member(new ReplicaId(number), new NodeId(number));
    }

    TestPrimary at(long number) {
        return Objects.requireNonNull(replicas.get(number));
    }

    HybridTime tick() {
        return clock.tick(millis);
    }

    void isolate(long number) {
        for (long other = 1; other <= 4; other++)
            cut.addAll(List.of(10 * number + other, 10 * other + number));
    }

    void send(long from, long to, MultiPrimaryMessage message) {
        messages++;
        if (cut.contains(10 * from + to)) return;
        if (losesComparisons && message instanceof MultiPrimaryMessage.Compare) return;
        MultiPrimaryMessage received =
                MultiPrimaryCodec.INSTANCE.decode(MultiPrimaryCodec.INSTANCE.encode(message));
        at(to).offer(
                        new ActorInput.MessageReceived<>(
                                new ActorAddress(new NodeId(from), SHARD, new ReplicaId(from)),
                                received));
    }

    /// Runs all replicas, and lets this time pass in steps of 10 ms.
    void pass(long more) {
        for (long end = millis + more; ; millis += 10) {
            while (replicas.values().stream().filter(each -> each.step(millis)).count() > 0) tick();
            if (millis >= end) return;
        }
    }

    /// Begins to replace a replica by the new replica 4.
    void replace(MemberChange removal) {
        MembershipTransition plan =
                MembershipTransition.plan(
                        descriptor, List.of(new MemberChange.AddVoter(member(4)), removal), false);
        descriptor = ((MembershipTransition.Next) plan).descriptor();
        replicas.put(4L, new TestPrimary(this, 4, descriptor));
        replicas.values()
                .forEach(each -> each.offer(new ActorInput.DescriptorChanged<>(descriptor)));
    }

    /// Ends a change with all members but this one.
    void finishWithout(long lost) {
        List<Member> rest =
                descriptor.members().stream().filter(each -> !each.equals(member(lost))).toList();
        descriptor =
                descriptor.withMembers(
                        rest, Configuration.ofVoters(rest.stream().map(Member::replica).toList()));
        replicas.values()
                .forEach(each -> each.offer(new ActorInput.DescriptorChanged<>(descriptor)));
    }

    void request(
            long number,
            Consistency level,
            SessionToken token,
            Function<RequestTag, Operation> operation) {
        RequestTag tag =
                new RequestTag(
                        new RequestId(new ClientId(1), ++requests), 0, tick(), HybridTime.MAX);
        at(number)
                .offer(
                        new ActorInput.RequestReceived<>(
                                new Request(
                                        tag,
                                        new NodeId(number),
                                        descriptor.table(),
                                        SHARD,
                                        0,
                                        level,
                                        token,
                                        TraceContext.NONE,
                                        operation.apply(tag))));
        pass(0);
    }

    void put(long number, String key, SessionToken token) {
        Mutation put =
                new Mutation.Put(
                        Bytes.utf8(key),
                        Bytes.wrap(new byte[key.startsWith("large") ? 1 << 20 : 1]));
        request(
                number,
                Consistency.CAUSAL,
                token,
                tag -> new Command.ConditionalWrite(tag, List.of(), List.of(put)));
    }

    void put(long number, String key) {
        put(number, key, SessionToken.NONE);
    }

    /// Waits for the answer.
    NodeOutcome get(long number, String key, SessionToken token) {
        return get(number, key, token, Consistency.CAUSAL);
    }

    NodeOutcome get(long number, String key, SessionToken token, Consistency level) {
        at(number).replies.clear();
        request(number, level, token, _ -> new Query.Get(List.of(Bytes.utf8(key))));
        for (int i = 0; i < 100 && at(number).replies.isEmpty(); i++) pass(10);
        return at(number).replies.getFirst();
    }

    /// The token of a session that has got only the last answer of this replica.
    SessionToken token(long number) {
        Outcome.Done done = (Outcome.Done) at(number).replies.getLast();
        return SessionToken.NONE.advance(done.shard(), done.position(), done.stamp());
    }

    List<String> keys(long number) {
        return at(number).rows.keySet().stream().map(Bytes::utf8).toList();
    }
}
