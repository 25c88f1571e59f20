package io.capstan.kafka.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.capstan.kafka.compare.Client.Answer;
import io.capstan.kafka.compare.Client.Call;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/// Three members, some of them static, join, sync, commit and leave one classic group, in turn and
/// out of turn.
///
/// A call that waits for other members is noted when it is sent, and again when its answer has
/// come. Kafka's hash tables choose a leader's successor and break a tie between protocols, so the
/// calls cause neither.
final class GroupCalls implements Round.Subject {
    private enum Next {
        JOIN,
        CONFIRM_ID,
        SYNC,
        HEARTBEAT
    }

    private static final class Member {
        final Client client;
        final @Nullable String instance;
        String id = "";
        int generation = -1;
        List<String> protocols = List.of("range", "sticky");
        String topic = "a";
        Next next = Next.JOIN;
        @Nullable Call awaited;

        Member(Client client, @Nullable String instance) {
            this.client = client;
            this.instance = instance;
        }
    }

    private final Round round;
    private final Partitions partitions;
    private final Offsets offsets;
    private final String group;
    private final String protocolType;
    private final List<Member> members = new ArrayList<>();

    /// Null while no answer has named it.
    private @Nullable Member leader;

    GroupCalls(Round round) {
        this.round = round;
        partitions = new Partitions(round, "retention.ms=-1");
        offsets = new Offsets(round, partitions);
        group = round.name("group");
        protocolType = round.oneIn(6) ? "connect" : "consumer";
        for (int i = 0; i < 3; i++)
            members.add(
                    new Member(
                            new Client(round.server, "client" + i, i),
                            round.oneIn(3) ? "static" + i : null));
        round.call(new FindCoordinatorRequestData().setKey(group), round.between(0, 3));
        offsets.fetch(group); // Waits until Kafka has loaded its coordinator.
    }

    @Override
    public void step() {
        Member member = round.oneOf(members);
        switch (round.below(24)) {
            case 0 -> join(member);
            case 1 -> sync(member);
            case 2 -> heartbeat(member);
            case 3 -> leave(member);
            case 4, 5, 6 -> commit(member);
            case 7, 8 -> offsets.fetch(anyGroup());
            case 9 -> deleteOffsets();
            case 10 -> describe();
            case 11 -> list();
            case 12 ->
                    round.call(
                            new DeleteGroupsRequestData().setGroupsNames(List.of(anyGroup())),
                            round.between(0, 2));
            case 13 -> {
                if (round.oneIn(5)) offsets.commitTooMuch();
                else joinWrongly();
            }
            default -> {
                switch (member.next) {
                    case JOIN, CONFIRM_ID -> join(member);
                    case SYNC -> sync(member);
                    case HEARTBEAT -> heartbeat(member);
                }
            }
        }
    }

    @Override
    public void end() {
        partitions.delete();
        offsets.fetch(group);
        members.forEach(member -> member.client.close());
    }

    /// `simple` never has members.
    private String anyGroup() {
        return round.oneIn(4)
                ? round.oneOf(round.name("simple"), round.name("simple"), round.name("missing"))
                : group;
    }

    private int version(Member member, int firstWithInstances, int highest) {
        return round.between(member.instance == null ? 0 : firstWithInstances, highest);
    }

    private String idOf(Member member) {
        return round.oneIn(20) ? round.oneOf("", "stranger") : member.id;
    }

    private int generationOf(Member member) {
        return round.oneIn(15) ? member.generation + round.oneOf(-1, 1) : member.generation;
    }

    private JoinGroupRequestData joinRequest(List<String> protocols, String topic) {
        var request =
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setProtocolType(protocolType)
                        .setSessionTimeoutMs(Round.NEVER_MILLIS)
                        .setRebalanceTimeoutMs(Round.NEVER_MILLIS);
        byte[] subscription =
                MessageUtil.toVersionPrefixedBytes(
                        (short) 0,
                        new ConsumerProtocolSubscription().setTopics(List.of(round.name(topic))));
        protocols.forEach(name ->
                request.protocols()
                        .add(
                                new JoinGroupRequestProtocol()
                                        .setName(name)
                                        .setMetadata(subscription)));
        return request;
    }

    private void join(Member member) {
        if (member.awaited != null) return;
        if (round.oneIn(6)) member.protocols = round.someOf(List.of("range", "sticky"));
        if (round.oneIn(8)) member.topic = round.oneOf("a", "b");
        boolean restarts = member.instance != null && round.oneIn(3);
        send(
                member,
                joinRequest(member.protocols, member.topic)
                        .setMemberId(restarts ? "" : member.id)
                        .setGroupInstanceId(member.instance),
                version(member, 5, 9));
        // Intended: Kafka's rebalance waits for a member that has only been given its id.
        if (member.next == Next.CONFIRM_ID) {
            member.next = Next.JOIN;
            send(
                    member,
                    joinRequest(member.protocols, member.topic).setMemberId(member.id),
                    round.between(4, 9));
        }
    }

    private void joinWrongly() {
        JoinGroupRequestData request = joinRequest(List.of("range"), "a");
        // Intended: Kafka creates a missing group even if it refuses the member.
        String target = leader == null ? "refused-" + group : group;
        int version = round.between(0, 9);
        switch (round.below(6)) {
            case 0 -> request.setGroupId("");
            case 1 -> request.setSessionTimeoutMs(round.oneOf(5999, 1_800_001));
            case 2 -> request.setMemberId("stranger").setGroupId(anyGroup());
            case 3 -> request.setGroupId(target).setProtocolType("");
            case 4 -> request.setGroupId(target).protocols().clear();
            default ->
                    request.setMemberId("stranger")
                            .setGroupInstanceId(version < 5 ? null : "static" + round.below(3));
        }
        round.call(request, version);
    }

    private void sync(Member member) {
        if (member.awaited != null) return;
        var request =
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(idOf(member))
                        .setGenerationId(generationOf(member))
                        .setGroupInstanceId(member.instance)
                        .setProtocolType(round.oneIn(20) ? "other" : protocolType)
                        .setProtocolName(round.oneIn(10) ? "sticky" : "range");
        for (Member each : members)
            if (!each.id.isEmpty() && !round.oneIn(8))
                request.assignments()
                        .add(
                                new SyncGroupRequestAssignment()
                                        .setMemberId(each.id)
                                        .setAssignment(("p" + round.below(100)).getBytes(UTF_8)));
        send(member, request, version(member, 3, 5));
    }

    private void heartbeat(Member member) {
        var request =
                new HeartbeatRequestData()
                        .setGroupId(round.oneIn(20) ? round.oneOf("", anyGroup()) : group)
                        .setMemberId(idOf(member))
                        .setGenerationId(generationOf(member))
                        .setGroupInstanceId(member.instance);
        round.call(request, version(member, 3, 4))
                .ifPresent(answer -> {
                    if (((HeartbeatResponseData) answer).errorCode()
                            == Errors.REBALANCE_IN_PROGRESS.code()) member.next = Next.JOIN;
                });
    }

    private void commit(Member member) {
        if (round.oneIn(4)) {
            offsets.commit(
                    new OffsetCommitRequestData()
                            .setGroupId(round.oneOf(group, round.name("simple"))),
                    round.between(2, 8));
            return;
        }
        offsets.commit(
                new OffsetCommitRequestData()
                        .setGroupId(round.oneIn(15) ? anyGroup() : group)
                        .setMemberId(idOf(member))
                        .setGenerationIdOrMemberEpoch(generationOf(member))
                        .setGroupInstanceId(member.instance),
                Math.max(2, version(member, 7, 8)));
    }

    private void leave(Member member) {
        // Intended: the waiting call of a member that is removed gets its error only when the phase
        // ends.
        if (member.awaited != null) return;
        boolean mayLead = leader == null || leader == member;
        if (mayLead && describe().members().size() > 2) return;
        int version = version(member, 3, 5);
        String id = member.instance != null && round.oneIn(2) ? "" : idOf(member);
        var request = new LeaveGroupRequestData().setGroupId(group);
        if (version < 3) request.setMemberId(id);
        else
            request.members()
                    .add(new MemberIdentity().setMemberId(id).setGroupInstanceId(member.instance));
        if (version >= 3 && round.oneIn(5))
            request.members().add(new MemberIdentity().setMemberId("stranger"));
        round.call(request, version);
        if (mayLead) leader = null;
        member.next = Next.JOIN;
        collectAnswers();
    }

    /// Intended: during a rebalance, Kafka goes by the subscriptions of the former generation.
    private void deleteOffsets() {
        if (!describe().groupState().equals("PreparingRebalance")) offsets.delete(anyGroup());
    }

    private DescribedGroup describe() {
        var request =
                new DescribeGroupsRequestData()
                        .setGroups(
                                round.oneIn(3)
                                        ? List.of(group, round.name("simple"))
                                        : List.of(group));
        var answer =
                (DescribeGroupsResponseData) round.call(request, round.between(0, 5)).orElseThrow();
        return answer.groups().stream()
                .filter(each -> each.groupId().equals(group))
                .findFirst()
                .orElseThrow();
    }

    private void list() {
        int version = round.between(0, 4);
        var request = new ListGroupsRequestData();
        if (version == 4)
            request.setStatesFilter(
                    round.someOf(
                            List.of(
                                    "Stable",
                                    "empty",
                                    "PreparingRebalance",
                                    "CompletingRebalance")));
        round.listGroups(new Call(request, version));
    }

    private void send(Member member, ApiMessage request, int version) {
        var call = new Call(request, version);
        member.awaited = call;
        member.client.send(call);
        collectAnswers();
        if (member.awaited != null) round.transcript.add(call, "waits");
    }

    private void collectAnswers() {
        round.server.settle(() ->
                members.stream()
                        .allMatch(member -> member.awaited == null || member.client.hasAnswer()));
        Map<Member, Optional<Answer>> answers = new LinkedHashMap<>();
        for (Member member : members) {
            if (member.awaited == null || !member.client.hasAnswer()) continue;
            Optional<Answer> answer = member.client.receive(member.awaited);
            if (answer.isPresent()) round.transcript.noteId(member.awaited, answer.get());
            answers.put(member, answer);
        }
        answers.forEach((member, answer) -> {
            round.transcript.add(requireNonNull(member.awaited), answer);
            member.awaited = null;
            answer.ifPresent(each -> follow(member, each.message()));
        });
    }

    private void follow(Member member, ApiMessage answer) {
        if (answer instanceof SyncGroupResponseData synced)
            member.next = synced.errorCode() == 0 ? Next.HEARTBEAT : Next.JOIN;
        if (!(answer instanceof JoinGroupResponseData joined)) return;
        switch (Errors.forCode(joined.errorCode())) {
            case NONE -> {
                member.id = joined.memberId();
                member.generation = joined.generationId();
                member.next = Next.SYNC;
                if (joined.leader().equals(member.id)) leader = member;
            }
            case MEMBER_ID_REQUIRED -> {
                member.id = joined.memberId();
                member.next = Next.CONFIRM_ID;
            }
            case UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID -> member.id = "";
            default -> member.protocols = List.of("range", "sticky");
        }
    }
}
