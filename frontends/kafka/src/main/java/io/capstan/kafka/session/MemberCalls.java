package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.group.Group;
import io.capstan.kafka.group.GroupSteps;
import io.capstan.kafka.group.Member;
import io.capstan.kafka.group.MemberName;
import io.capstan.kafka.group.Phase;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.jspecify.annotations.Nullable;

/// Serves what the members of a group send: `JoinGroup`, `SyncGroup`, `Heartbeat` and `LeaveGroup`.
record MemberCalls(Client client, int version) {
    /// Kafka's `group.min.session.timeout.ms` and `group.max.session.timeout.ms`.
    private static final int MIN_SESSION_MILLIS = 6_000;

    private static final int MAX_SESSION_MILLIS = 1_800_000;

    /// Of a member's id, its instance and its protocols. A client's id is cut to leave room for the
    /// rest of its member's.
    private static final int MAX_NAME_LENGTH = 512;

    private static final int MAX_CLIENT_LENGTH = 400;

    /// Choosing among them takes quadratic time.
    private static final int MAX_PROTOCOLS = 16;

    /// Longer than a step waits, so it only ends the wait for a client that has left.
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static final int FIRST_JOIN_THAT_CONFIRMS_ID = 4;
    private static final int FIRST_JOIN_WITH_NULL_PROTOCOL = 7;
    private static final int FIRST_JOIN_THAT_SKIPS_ASSIGNMENT = 9;
    private static final int FIRST_LEAVE_OF_SEVERAL = 3;

    static MemberName nameOf(String id, @Nullable String instance) {
        Code.UNKNOWN_MEMBER_ID.unless(id.length() <= MAX_NAME_LENGTH);
        Code.INVALID_REQUEST.unless(instance == null || instance.length() <= MAX_CLIENT_LENGTH);
        return new MemberName(id, Optional.ofNullable(instance));
    }

    /// Kafka never tells a heartbeat or `SyncGroup` that the coordinator is loading, so some
    /// clients take that for fatal.
    private <R> Promise<R> run(String group, Step<R> step) {
        client.requireGroup(group);
        Code.INVALID_GROUP_ID.unless(!group.isEmpty());
        return client.shared
                .coordinators()
                .run(group, step)
                .recover(
                        Rejection.class,
                        why -> {
                            Code.COORDINATOR_NOT_AVAILABLE.unless(
                                    why.code() != Code.COORDINATOR_LOAD_IN_PROGRESS);
                            throw why;
                        });
    }

    /// Gives the member's view of the group, once that passes the test.
    private Promise<GroupSteps.Description> await(
            GroupSteps.View view, Predicate<GroupSteps.Description> test) {
        return Promise.repeat(() ->
                run(view.group(), view)
                        .then(seen -> {
                            if (test.test(seen)) return Promise.of(Optional.of(seen));
                            var change =
                                    new GroupSteps.AwaitChange(
                                            view.group(), seen.generation(), seen.phase());
                            return client.shared
                                    .coordinators()
                                    .place(
                                            Slot.coordinatorOf(view.group()),
                                            Consistency.LINEARIZABLE)
                                    .then(place ->
                                            client.await(
                                                    MAX_WAIT,
                                                    wake ->
                                                            client.shared
                                                                    .steps()
                                                                    .await(place, change, wake)))
                                    .map(isWoken -> {
                                        Code.COORDINATOR_NOT_AVAILABLE.unless(isWoken);
                                        return Optional.empty();
                                    });
                        }));
    }

    Promise<JoinGroupResponseData> join(JoinGroupRequestData request, String clientId) {
        var answer =
                new JoinGroupResponseData()
                        .setMemberId(request.memberId())
                        .setProtocolName(version >= FIRST_JOIN_WITH_NULL_PROTOCOL ? null : "");
        return client.coordinate(
                () -> {
                    GroupSteps.Join join =
                            stepOf(
                                    request,
                                    clientId.substring(
                                            0, Math.min(clientId.length(), MAX_CLIENT_LENGTH)));
                    MemberName name = join.member().name();
                    return run(request.groupId(), join)
                            .then(admission -> {
                                answer.setMemberId(name.id());
                                Code.MEMBER_ID_REQUIRED.unless(admission.generation() > 0);
                                return await(
                                                new GroupSteps.View(request.groupId(), name, true),
                                                seen -> seen.generation() >= admission.generation())
                                        .map(group -> joined(answer, group, admission.replaced()));
                            });
                },
                code -> answer.setErrorCode(code.number()));
    }

    private GroupSteps.Join stepOf(JoinGroupRequestData request, String clientId) {
        Code.INVALID_SESSION_TIMEOUT.unless(
                request.sessionTimeoutMs() >= MIN_SESSION_MILLIS
                        && request.sessionTimeoutMs() <= MAX_SESSION_MILLIS);
        List<String> protocols =
                request.protocols().stream().map(JoinGroupRequestProtocol::name).toList();
        List<Bytes> metadata =
                request.protocols().stream().map(each -> Bytes.wrap(each.metadata())).toList();
        int bytes = metadata.stream().mapToInt(each -> Integer.BYTES + each.length()).sum();
        Code.GROUP_MAX_SIZE_REACHED.unless(
                bytes <= Group.MAX_MEMBER_BYTES
                        && protocols.size() <= MAX_PROTOCOLS
                        && request.protocolType().length() <= MAX_NAME_LENGTH);
        boolean isNew = request.memberId().isEmpty();
        GatewayLoop loop = client.shared.node().loop();
        String id =
                isNew
                        ? Objects.requireNonNullElse(request.groupInstanceId(), clientId)
                                + "-"
                                + new UUID(loop.randomLong(), loop.randomLong())
                        : request.memberId();
        int rebalanceMillis =
                request.rebalanceTimeoutMs() < 0
                        ? request.sessionTimeoutMs()
                        : request.rebalanceTimeoutMs();
        var member =
                new Member(
                        nameOf(id, request.groupInstanceId()),
                        clientId,
                        "/" + client.remote.address(),
                        request.sessionTimeoutMs(),
                        rebalanceMillis,
                        protocols,
                        bytes,
                        false);
        return new GroupSteps.Join(
                request.groupId(),
                request.protocolType(),
                member,
                metadata,
                isNew,
                version >= FIRST_JOIN_THAT_CONFIRMS_ID,
                (int) client.shared.settings().rebalanceDelay().toMillis());
    }

    /// A static leader that has come back must not assign again. An older client is told that
    /// another leads.
    private JoinGroupResponseData joined(
            JoinGroupResponseData answer, GroupSteps.Description group, Optional<String> replaced) {
        Code.REBALANCE_IN_PROGRESS.unless(group.phase() != Phase.JOINING);
        answer.setGenerationId(group.generation())
                .setProtocolType(group.protocolType())
                .setProtocolName(group.protocol())
                .setLeader(group.leader());
        if (!group.leader().equals(answer.memberId())) return answer;
        if (replaced.isPresent() && version < FIRST_JOIN_THAT_SKIPS_ASSIGNMENT)
            return answer.setLeader(replaced.get());
        return answer.setSkipAssignment(replaced.isPresent())
                .setMembers(
                        group.members().stream()
                                .map(each ->
                                        new JoinGroupResponseMember()
                                                .setMemberId(each.member().name().id())
                                                .setGroupInstanceId(
                                                        each.member()
                                                                .name()
                                                                .instance()
                                                                .orElse(null))
                                                .setMetadata(each.metadata().toArray()))
                                .toList());
    }

    Promise<SyncGroupResponseData> sync(SyncGroupRequestData request) {
        var answer = new SyncGroupResponseData();
        return client.coordinate(
                () -> {
                    MemberName name = nameOf(request.memberId(), request.groupInstanceId());
                    List<GroupSteps.Assignment> assignments =
                            request.assignments().stream()
                                    .map(each ->
                                            new GroupSteps.Assignment(
                                                    each.memberId(), Bytes.wrap(each.assignment())))
                                    .toList();
                    var sync =
                            new GroupSteps.Sync(
                                    request.groupId(),
                                    name,
                                    request.generationId(),
                                    Optional.ofNullable(request.protocolType()),
                                    Optional.ofNullable(request.protocolName()),
                                    assignments);
                    if (sync.bytes() > Group.MAX_BYTES
                            || assignments.stream()
                                    .anyMatch(
                                            each -> each.bytes().length() > Group.MAX_MEMBER_BYTES))
                        throw Code.UNKNOWN_SERVER_ERROR.because(
                                "the assignments of a group have more than "
                                        + Group.MAX_BYTES
                                        + " bytes; divide the group");
                    return run(request.groupId(), sync)
                            .then(_ ->
                                    await(
                                            new GroupSteps.View(request.groupId(), name, false),
                                            seen ->
                                                    seen.phase() != Phase.ASSIGNING
                                                            || seen.generation()
                                                                    != request.generationId()))
                            .map(group -> {
                                Code.REBALANCE_IN_PROGRESS.unless(
                                        group.phase() == Phase.STABLE
                                                && group.generation() == request.generationId());
                                return answer.setProtocolType(group.protocolType())
                                        .setProtocolName(group.protocol())
                                        .setAssignment(
                                                group.members().getFirst().assignment().toArray());
                            });
                },
                code -> answer.setErrorCode(code.number()));
    }

    Promise<HeartbeatResponseData> heartbeat(HeartbeatRequestData request) {
        return client.coordinate(
                        () ->
                                run(
                                                request.groupId(),
                                                new GroupSteps.Heartbeat(
                                                        request.groupId(),
                                                        nameOf(
                                                                request.memberId(),
                                                                request.groupInstanceId()),
                                                        request.generationId()))
                                        .map(phase ->
                                                phase == Phase.JOINING
                                                        ? Code.REBALANCE_IN_PROGRESS
                                                        : Code.NONE),
                        code -> code)
                .map(code -> new HeartbeatResponseData().setErrorCode(code.number()));
    }

    Promise<LeaveGroupResponseData> leave(LeaveGroupRequestData request) {
        var answer = new LeaveGroupResponseData();
        return client.coordinate(
                () -> {
                    List<MemberName> names =
                            version < FIRST_LEAVE_OF_SEVERAL
                                    ? List.of(nameOf(request.memberId(), null))
                                    : request.members().stream()
                                            .map(each ->
                                                    nameOf(each.memberId(), each.groupInstanceId()))
                                            .toList();
                    return run(request.groupId(), new GroupSteps.Leave(request.groupId(), names))
                            .recover(
                                    Rejection.class,
                                    why ->
                                            why.code() == Code.UNKNOWN_MEMBER_ID
                                                    ? Promise.of(
                                                            Collections.nCopies(
                                                                    names.size(), why.code()))
                                                    : Promise.failed(why))
                            .map(codes -> {
                                if (version < FIRST_LEAVE_OF_SEVERAL)
                                    return answer.setErrorCode(codes.getFirst().number());
                                for (int i = 0; i < names.size(); i++)
                                    answer.members()
                                            .add(
                                                    new LeaveGroupResponseData.MemberResponse()
                                                            .setMemberId(names.get(i).id())
                                                            .setGroupInstanceId(
                                                                    names.get(i)
                                                                            .instance()
                                                                            .orElse(null))
                                                            .setErrorCode(codes.get(i).number()));
                                return answer;
                            });
                },
                code -> answer.setErrorCode(code.number()));
    }
}
