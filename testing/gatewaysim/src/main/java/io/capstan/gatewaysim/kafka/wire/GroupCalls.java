package io.capstan.gatewaysim.kafka.wire;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The calls about one consumer group.
public record GroupCalls(String group) {
    /// The generation of a client that is no member.
    public static final int NO_GENERATION = -1;

    private static final String TYPE = "simulated";
    private static final String PROTOCOL = "range";

    /// Only the leader learns the `members`.
    public record Joined(int generation, String member, String leader, List<String> members) {}

    /// `member` is empty at first. The rebalance timeout is that of the session.
    public Call<Joined> join(String member, int timeoutMillis) {
        var request =
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setSessionTimeoutMs(timeoutMillis)
                        .setRebalanceTimeoutMs(timeoutMillis)
                        .setProtocolType(TYPE);
        request.protocols().add(new JoinGroupRequestProtocol().setName(PROTOCOL));
        return Call.of(
                request,
                9,
                JoinGroupResponseData.class,
                response -> {
                    List<String> members =
                            response.members().stream().map(each -> each.memberId()).toList();
                    return Reply.of(
                            response.errorCode(),
                            new Joined(
                                    response.generationId(),
                                    response.memberId(),
                                    response.leader(),
                                    members));
                });
    }

    /// The reply has the member's own assignment.
    public Call<String> sync(String member, int generation, SortedMap<String, String> assignments) {
        var request =
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setGenerationId(generation)
                        .setProtocolType(TYPE)
                        .setProtocolName(PROTOCOL);
        assignments.forEach((owner, text) ->
                request.assignments()
                        .add(
                                new SyncGroupRequestAssignment()
                                        .setMemberId(owner)
                                        .setAssignment(Bytes.utf8(text).toArray())));
        return Call.of(
                request,
                5,
                SyncGroupResponseData.class,
                response ->
                        Reply.of(response.errorCode(), Bytes.wrap(response.assignment()).utf8()));
    }

    public Call<Boolean> heartbeat(String member, int generation) {
        var request =
                new HeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setGenerationId(generation);
        return Call.of(
                request,
                4,
                HeartbeatResponseData.class,
                response -> Reply.of(response.errorCode()));
    }

    public Call<Boolean> leave(String member) {
        var request =
                new LeaveGroupRequestData()
                        .setGroupId(group)
                        .setMembers(List.of(new MemberIdentity().setMemberId(member)));
        return Call.of(
                request,
                5,
                LeaveGroupResponseData.class,
                response -> Reply.of(response.errorCode()));
    }

    public Call<Integer> countMembers() {
        return Call.of(
                new DescribeGroupsRequestData().setGroups(List.of(group)),
                5,
                DescribeGroupsResponseData.class,
                response -> {
                    var described = response.groups().getFirst();
                    return Reply.of(described.errorCode(), described.members().size());
                });
    }

    public Call<Boolean> commit(String member, int generation, Partition partition, long offset) {
        var position =
                new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition.index())
                        .setCommittedOffset(offset);
        var request =
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setGenerationIdOrMemberEpoch(generation)
                        .setTopics(
                                List.of(
                                        new OffsetCommitRequestTopic()
                                                .setName(partition.topic())
                                                .setPartitions(List.of(position))));
        return Call.of(
                request,
                8,
                OffsetCommitResponseData.class,
                response ->
                        Reply.of(response.topics().getFirst().partitions().getFirst().errorCode()));
    }

    /// It is refused while a transaction commits one, and 0 if there is none.
    public Call<Long> committed(Partition partition) {
        var topic =
                new OffsetFetchRequestTopic()
                        .setName(partition.topic())
                        .setPartitionIndexes(List.of(partition.index()));
        var request =
                new OffsetFetchRequestData()
                        .setGroupId(group)
                        .setRequireStable(true)
                        .setTopics(List.of(topic));
        return Call.of(
                request,
                7,
                OffsetFetchResponseData.class,
                response -> {
                    if (response.errorCode() != Errors.NONE.code())
                        return Reply.of(response.errorCode(), 0L);
                    var result = response.topics().getFirst().partitions().getFirst();
                    return Reply.of(result.errorCode(), Math.max(0, result.committedOffset()));
                });
    }
}
