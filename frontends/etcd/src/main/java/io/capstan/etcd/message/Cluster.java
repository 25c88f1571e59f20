package io.capstan.etcd.message;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages of the services `etcdserverpb.Cluster` and `etcdserverpb.Maintenance`.
public interface Cluster {
    record Member(
            @Field(name = "ID", unsigned = true) long id,
            String name,
            @Field(name = "peerURLs") List<String> peerUrls,
            @Field(name = "clientURLs") List<String> clientUrls,
            @Field(name = "isLearner") boolean isLearner) {}

    record MemberListResponse(@Nullable Header header, List<Member> members) {}

    record MemberRequest(@Field(name = "ID", unsigned = true) long id) {}

    record StatusResponse(
            @Nullable Header header,
            String version,
            @Field(name = "dbSize") long dbSize,
            @Field(unsigned = true) long leader,
            @Field(name = "raftIndex", unsigned = true) long raftIndex,
            @Field(name = "raftTerm", unsigned = true) long raftTerm,
            @Field(name = "raftAppliedIndex", unsigned = true) long raftAppliedIndex,
            List<String> errors,
            @Field(name = "dbSizeInUse") long dbSizeInUse) {}

    enum AlarmAction {
        GET,
        ACTIVATE,
        DEACTIVATE,
        UNRECOGNIZED
    }

    enum AlarmType {
        NONE,
        NOSPACE,
        CORRUPT,
        UNRECOGNIZED
    }

    record AlarmRequest(
            AlarmAction action,
            @Field(name = "memberID", unsigned = true) long memberId,
            AlarmType alarm) {}

    record Alarm(@Field(name = "memberID", unsigned = true) long memberId, AlarmType alarm) {}

    record AlarmResponse(@Nullable Header header, List<Alarm> alarms) {}

    record HashRequest(long revision) {}

    /// In JSON, `hash` is a number, because it has only 32 bits.
    record HashResponse(@Nullable Header header, int hash, long compactRevision) {}

    record MoveLeaderRequest(@Field(name = "targetID", unsigned = true) long targetId) {}
}
