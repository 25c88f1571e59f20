package io.capstan.replication.pbft;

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
import io.capstan.core.request.Operation;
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
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.replication.pbft.message.Authenticator;
import io.capstan.replication.pbft.message.Payload;
import io.capstan.replication.pbft.message.PbftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Replicas with a network and disks that take no time. `r2` is the first primary.
final class TestGroup {
    static final ShardId SHARD = new ShardId(1);

    private static final long STEP_MILLIS = 20;
    private static final long START_MILLIS = 1_000_000;

    /// A message on its way.
    record Sent(int from, int to, Payload payload) {}

    final List<TestMember> members = new ArrayList<>();
    final List<Sent> sent = new ArrayList<>();

    /// What becomes of a message; empty if it is lost. A changed one gets a valid MAC.
    Function<Sent, Optional<Payload>> network = message -> Optional.of(message.payload());

    /// The node that requests come from.
    NodeId router = new NodeId(9);

    final int replicas;
    long millis;
    private final GroupInvariants<PbftMessage> invariants = new PbftGroupInvariants();
    private long requests;

    TestGroup() {
        this(4);
    }

    TestGroup(int replicas) {
        this.replicas = replicas;
        List<Member> all =
                IntStream.rangeClosed(1, replicas)
                        .mapToObj(id -> new Member(new ReplicaId(id), new NodeId(id)))
                        .toList();
        ShardDescriptor descriptor =
                new ShardDescriptor(
                        SHARD,
                        new TableId(1),
                        Partitioning.HASH,
                        KeyRange.ALL,
                        1,
                        all,
                        Configuration.ofVoters(all.stream().map(Member::replica).toList()));
        for (int id = 1; id <= all.size(); id++) members.add(new TestMember(this, id, descriptor));
        run(200);
    }

    TestMember member(int id) {
        return members.get(id - 1);
    }

    CurrentTime now() {
        return new CurrentTime(
                millis * 1_000_000,
                TimeInterval.around(START_MILLIS + millis, 250),
                HybridTime.ofMillis(START_MILLIS + millis));
    }

    void lose(Predicate<Sent> lost) {
        network = message -> lost.test(message) ? Optional.empty() : Optional.of(message.payload());
    }

    Command command() {
        RequestTag tag =
                new RequestTag(
                        new RequestId(new ClientId(7), ++requests),
                        1,
                        now().hybrid().plusMillis(60_000));
        return new Command.EvaluatedWrite(
                tag, List.of(new Mutation.Put(Bytes.utf8("k"), Bytes.ofLong(requests))));
    }

    /// A router sends a new write to all replicas.
    Command write() {
        Command command = command();
        for (int id = 1; id <= members.size(); id++) request(id, command);
        run(0);
        return command;
    }

    void request(int to, Command command) {
        request(to, command.tag(), command);
    }

    void transfer(int to, int target) {
        request(to, command().tag(), new AdminOperation.TransferLeadership(new ReplicaId(target)));
    }

    void request(int to, RequestTag tag, Operation operation) {
        member(to)
                .inputs
                .add(
                        new ActorInput.RequestReceived<>(
                                new Request(
                                        tag,
                                        router,
                                        new TableId(1),
                                        SHARD,
                                        1,
                                        Consistency.LINEARIZABLE,
                                        SessionToken.NONE,
                                        TraceContext.NONE,
                                        operation)));
    }

    void transmit(Sent message) {
        sent.add(message);
        network.apply(message).ifPresent(payload -> deliver(message.from(), message.to(), payload));
    }

    void deliver(int from, int to, Payload payload) {
        deliver(from, to, Authenticator.Encoded.of(payload));
    }

    void deliver(int from, int to, Authenticator.Encoded payload) {
        ActorAddress sender = member(from).address;
        PbftMessage message =
                new Authenticator(member(from).keys, SHARD)
                        .seal(sender.replica(), member(to).address, payload)
                        .orElseThrow();
        member(to).inputs.add(new ActorInput.MessageReceived<>(sender, message));
    }

    void run(long durationMillis) {
        long end = millis + durationMillis;
        while (true) {
            boolean worked = false;
            for (TestMember member : members) worked |= member.turn(invariants);
            if (worked) continue;
            if (millis >= end) return;
            millis += STEP_MILLIS;
        }
    }
}
