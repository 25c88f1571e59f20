package io.capstan.etcd.service;

import io.capstan.client.ClientRequest;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.etcd.auth.Access;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Migration;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.ProtobufWriter;
import io.capstan.etcd.message.Status;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.ClusterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The services `Cluster` and `Maintenance`. The members are the nodes that serve this API or hold
/// a replica of the keyspace.
record ClusterService(Keyspace keyspace, Access access) {
    /// Kubernetes relies on progress requests only from 3.5.13 on.
    static final String VERSION = "3.5.21";

    void members(Call call, Header.Empty request, Bytes encoded) {
        if (!keyspace.node().users().isSecure() || !call.user().equals(Users.ANYONE)) {
            call.reply(0, new Cluster.MemberListResponse(null, members(call)));
            return;
        }
        // The cluster's id is the key of the salts that hide which users exist.
        var header = new Header(0, keyspace.node().view().self().value(), 0, 0);
        call.send(
                new ProtobufWriter(64)
                        .fields(new Cluster.MemberListResponse(header, members(call))));
        call.close(Status.OK);
    }

    private List<Cluster.Member> members(Call call) {
        Optional<ShardDescriptor> shard = keyspace.shard();
        String scheme = keyspace.node().users().isSecure() ? "https://" : "http://";
        List<Cluster.Member> members = new ArrayList<>();
        for (ClusterNode node : keyspace.node().view().nodes()) {
            List<String> urls =
                    node.address(GatewayKind.ETCD).map(scheme::concat).stream().toList();
            if (urls.isEmpty() && node.id().equals(keyspace.node().view().self()))
                urls = List.of(scheme + call.exchange().client().localAddress());
            if (!urls.isEmpty() || shard.flatMap(each -> each.replicaOn(node.id())).isPresent())
                members.add(
                        new Cluster.Member(
                                node.id().value(),
                                node.name(),
                                List.of(scheme + node.peerAddress()),
                                urls,
                                false));
        }
        return members;
    }

    void addMember(Call call, Header.Empty request, Bytes encoded) {
        refuse(call, "members are added with `capstan start --join`");
    }

    void changeMember(Call call, Cluster.MemberRequest request, Bytes encoded) {
        requireMember(call, request.id());
        refuse(call, "members are changed with `capstan node remove` and `capstan node replace`");
    }

    void promoteMember(Call call, Cluster.MemberRequest request, Bytes encoded) {
        requireMember(call, request.id());
        throw EtcdError.MEMBER_NOT_LEARNER.exception();
    }

    private void requireMember(Call call, long id) {
        if (members(call).stream().noneMatch(member -> member.id() == id))
            throw EtcdError.MEMBER_NOT_FOUND.exception();
    }

    void snapshot(Call call, Header.Empty request, Bytes encoded) {
        refuse(call, "a snapshot is a file of etcd's own; use `capstan backup create`");
    }

    private static void refuse(Call call, String advice) {
        call.close(new Status(Status.UNIMPLEMENTED, "capstan: " + advice));
    }

    void status(Call call, Header.Empty request, Bytes encoded) {
        Consumer<Answer> reply =
                call.then(answer -> {
                    Answer.Summary summary = answer.as(Answer.Summary.class);
                    long leader = keyspace.leader().map(NodeId::value).orElse(0L);
                    List<String> errors = new ArrayList<>();
                    if (leader == 0) errors.add(EtcdError.NO_LEADER.status().message());
                    for (Cluster.Alarm alarm : summary.alarms())
                        errors.add(
                                "memberID:"
                                        + Long.toUnsignedString(alarm.memberId())
                                        + " alarm:"
                                        + alarm.alarm()
                                        + " ");
                    long index = keyspace.seenIndex();
                    long bytes = summary.bytes() + 4096; // clients take a size of 0 for an error
                    call.reply(
                            answer.revision(),
                            new Cluster.StatusResponse(
                                    null,
                                    VERSION,
                                    bytes,
                                    leader,
                                    index,
                                    keyspace.term(),
                                    index,
                                    errors,
                                    bytes));
                });
        var cluster = keyspace.node().cluster(call.user());
        keyspace.checkLeader()
                .then(_ -> keyspace.readNearby(cluster, Step.SUMMARY, Bytes.EMPTY))
                .whenDone(reply, call::fail);
    }

    void alarm(Call call, Cluster.AlarmRequest request, Bytes encoded) {
        if (request.action() != Cluster.AlarmAction.GET) {
            access.requireAdministrator(call);
            keyspace.run(call, Step.ALARM, request).whenDone(call::reply);
            return;
        }
        keyspace.run(call, Step.SUMMARY, Bytes.EMPTY)
                .whenDone(
                        call.then(answer -> {
                            List<Cluster.Alarm> alarms =
                                    answer.as(Answer.Summary.class).alarms().stream()
                                            .filter(alarm ->
                                                    request.alarm() == Cluster.AlarmType.NONE
                                                            || alarm.alarm() == request.alarm())
                                            .toList();
                            call.reply(answer.revision(), new Cluster.AlarmResponse(null, alarms));
                        }));
    }

    /// Nothing needs it. It only waits until compacted history is gone.
    void defragment(Call call, Header.Empty request, Bytes encoded) {
        access.requireAdministrator(call);
        keyspace.run(call, Step.RELEASE, new Kv.CompactionRequest(Long.MAX_VALUE, true))
                .whenDone(call.then(_ -> call.reply(0)));
    }

    /// Each node asks its own replica, so that equal hashes mean something.
    void hash(Call call, Cluster.HashRequest request, Bytes encoded) {
        access.requireAdministrator(call);
        keyspace.run(call, Step.SUMMARY, Bytes.EMPTY)
                .whenDone(
                        call.then(_ ->
                                keyspace.readNearby(
                                                keyspace.node().cluster(call.user()),
                                                Step.HASH,
                                                Protobuf.encode(request))
                                        .whenDone(call::reply)));
    }

    void moveLeader(Call call, Cluster.MoveLeaderRequest request, Bytes encoded) {
        access.requireAdministrator(call);
        keyspace.checkLeader().whenDone(_ -> call.attempt(() -> moveLeader(call, request)));
    }

    private void moveLeader(Call call, Cluster.MoveLeaderRequest request) {
        NodeId self = keyspace.node().view().self();
        if (!keyspace.leader().equals(Optional.of(self))) throw EtcdError.NOT_LEADER.exception();
        if (request.targetId() == self.value()) {
            call.reply(0);
            return;
        }
        ShardDescriptor shard = keyspace.shard().orElseThrow();
        ReplicaId target =
                shard.members().stream()
                        .filter(member -> member.node().value() == request.targetId())
                        .map(member -> member.replica())
                        .filter(shard.configuration()::isVoter)
                        .findFirst()
                        .orElseThrow(EtcdError.BAD_TRANSFEREE::exception);
        ClientRequest transfer =
                new ClientRequest(
                        shard.table(),
                        shard.shard(),
                        List.of(Consistency.LINEARIZABLE),
                        new AdminOperation.TransferLeadership(target),
                        TraceContext.NONE,
                        Duration.ofSeconds(7));
        keyspace.node()
                .cluster()
                .submit(transfer)
                .then(_ -> keyspace.run(call, Step.CONTINUE, Bytes.EMPTY))
                .whenDone(_ -> call.reply(0), call::fail);
    }

    void load(Call call, Migration.ImportRequest request, Bytes encoded) {
        access.requireAdministrator(call);
        for (KeyValue kv : request.kvs()) {
            RequestChecks.put(Kv.PutRequest.of(kv.key(), kv.value(), kv.lease()));
            if (kv.modRevision() <= 0) throw EtcdError.FUTURE_REVISION.exception();
        }
        keyspace.run(call, Step.IMPORT, encoded).whenDone(call::reply);
    }
}
