package io.capstan.replication.log;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Translates an administrator's change of members into steps, and finds the reason if it is
/// impossible.
public final class MembershipRequest {
    private MembershipRequest() {}

    /// Why these changes are impossible for the current shard, or null.
    public static @Nullable String findProblem(ShardDescriptor now, List<MemberChange> changes) {
        if (changes.isEmpty()) return "got a request with no change at all";
        for (MemberChange change : changes) {
            String flaw = findProblem(now, changes, change);
            if (flaw != null) return flaw;
        }
        ConfigurationChange.Transition verdict =
                ConfigurationChange.simpleOrJoint(now.configuration(), steps(changes));
        return verdict instanceof ConfigurationChange.Transition.Impossible(String why)
                ? "cannot be changed like this: " + why
                : null;
    }

    private static @Nullable String findProblem(
            ShardDescriptor now, List<MemberChange> changes, MemberChange change) {
        if (change.replica().isNone()) return "got a request to change a replica without an id";
        return switch (change) {
            case MemberChange.AddVoter(Member member) -> problemOfNew(now, changes, member);
            case MemberChange.AddLearner(Member member) -> problemOfNew(now, changes, member);
            case MemberChange.Remove(ReplicaId replica) -> problemOfExisting(now, replica);
            case MemberChange.RemoveLost(ReplicaId replica) -> problemOfExisting(now, replica);
        };
    }

    private static @Nullable String problemOfExisting(ShardDescriptor now, ReplicaId replica) {
        return now.configuration().contains(replica) ? null : "has no replica " + replica;
    }

    private static @Nullable String problemOfNew(
            ShardDescriptor now, List<MemberChange> changes, Member member) {
        NodeId holder = now.nodeOf(member.replica()).orElse(member.node());
        if (!holder.equals(member.node()))
            return "has " + member.replica() + " on " + holder + ", not on " + member.node();
        ReplicaId there = now.replicaOn(member.node()).orElse(member.replica());
        boolean leaves =
                changes.contains(new MemberChange.Remove(there))
                        || changes.contains(new MemberChange.RemoveLost(there));
        if (!there.equals(member.replica()) && !leaves)
            return "has " + there + " on " + member.node() + " already";
        return null;
    }

    /// The new replicas that are to become voters; they begin as learners.
    public static List<ConfigurationChange.Step> newVotersAsLearners(
            Configuration now, List<MemberChange> changes) {
        List<ConfigurationChange.Step> steps = new ArrayList<>();
        for (MemberChange change : changes)
            if (change instanceof MemberChange.AddVoter(Member member)
                    && !now.contains(member.replica()))
                steps.add(new ConfigurationChange.Step.AddLearner(member.replica()));
        return steps;
    }

    public static List<ConfigurationChange.Step> steps(List<MemberChange> changes) {
        List<ConfigurationChange.Step> steps = new ArrayList<>();
        for (MemberChange change : changes) {
            steps.add(
                    switch (change) {
                        case MemberChange.AddVoter v ->
                                new ConfigurationChange.Step.AddVoter(v.replica());
                        case MemberChange.AddLearner l ->
                                new ConfigurationChange.Step.AddLearner(l.replica());
                        case MemberChange.Remove r ->
                                new ConfigurationChange.Step.Remove(r.replica());
                        case MemberChange.RemoveLost r ->
                                new ConfigurationChange.Step.Remove(r.replica());
                    });
        }
        return steps;
    }

    /// All members of the next configuration, with their nodes.
    public static List<Member> members(
            ShardDescriptor now, Configuration next, List<MemberChange> changes) {
        TreeMap<ReplicaId, Member> known = new TreeMap<>();
        for (MemberChange change : changes) {
            switch (change) {
                case MemberChange.AddVoter(Member member) -> known.put(member.replica(), member);
                case MemberChange.AddLearner(Member member) -> known.put(member.replica(), member);
                case MemberChange.Remove _, MemberChange.RemoveLost _ -> {}
            }
        }
        for (Member member : now.members()) known.put(member.replica(), member);
        List<Member> members = new ArrayList<>();
        for (ReplicaId replica : next.allReplicas()) {
            Member member = known.get(replica);
            if (member != null) members.add(member);
        }
        return members;
    }
}
