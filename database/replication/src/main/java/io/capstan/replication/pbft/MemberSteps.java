package io.capstan.replication.pbft;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Computes the steps of a change of members. New voters first become learners; a second step makes
/// the whole change at once. No joint configuration is needed, because each batch is decided by the
/// voters of exactly one epoch.
final class MemberSteps {
    private MemberSteps() {}

    /// The descriptor after the next step; empty if the change is complete.
    static Optional<ShardDescriptor> next(ShardDescriptor now, List<MemberChange> changes) {
        List<MemberChange> newcomers = new ArrayList<>();
        for (MemberChange change : changes)
            if (change instanceof MemberChange.AddVoter(Member member)
                    && !now.configuration().contains(member.replica()))
                newcomers.add(new MemberChange.AddLearner(member));
        ShardDescriptor next = after(now, newcomers.isEmpty() ? changes : newcomers);
        return next.configuration().equals(now.configuration())
                ? Optional.empty()
                : Optional.of(next);
    }

    private static ShardDescriptor after(ShardDescriptor now, List<MemberChange> changes) {
        SortedMap<ReplicaId, Member> members = new TreeMap<>();
        now.members().forEach(member -> members.put(member.replica(), member));
        SortedSet<ReplicaId> voters = new TreeSet<>(now.configuration().voters());
        for (MemberChange change : changes) {
            members.remove(change.replica());
            voters.remove(change.replica());
            added(change).ifPresent(member -> members.put(member.replica(), member));
            if (change instanceof MemberChange.AddVoter) voters.add(change.replica());
        }
        SortedSet<ReplicaId> learners = new TreeSet<>(members.keySet());
        learners.removeAll(voters);
        return now.withMembers(
                List.copyOf(members.values()),
                new Configuration(voters, new TreeSet<>(), learners, new TreeSet<>()));
    }

    private static Optional<Member> added(MemberChange change) {
        return switch (change) {
            case MemberChange.AddVoter(Member member) -> Optional.of(member);
            case MemberChange.AddLearner(Member member) -> Optional.of(member);
            case MemberChange.Remove _, MemberChange.RemoveLost _ -> Optional.empty();
        };
    }

    /// Why the shard cannot be changed like this, or null. Any node can ask, and fewer voters
    /// tolerate fewer liars. So they go below `replicas` only by a change of the table's policy.
    static @Nullable String findProblem(
            ShardDescriptor now, List<MemberChange> changes, int replicas) {
        if (changes.isEmpty()) return "got a request with no change at all";
        for (MemberChange change : changes) {
            Optional<NodeId> holder = now.nodeOf(change.replica());
            Optional<NodeId> target = added(change).map(Member::node);
            if (change.replica().isNone()) return "got a request to change a replica without an id";
            if (holder.isEmpty() && target.isEmpty()) return "has no replica " + change.replica();
            if (holder.isPresent() && target.isPresent() && !holder.equals(target))
                return "has "
                        + change.replica()
                        + " on "
                        + holder.get()
                        + ", not on "
                        + target.get();
        }
        Members last = Members.of(after(now, changes));
        if (last.voters().stream().map(last::nodeOf).distinct().count() < last.voters().size())
            return "cannot have two voters on one node";
        int needed =
                Math.max(
                        Members.MIN_VOTERS,
                        Math.min(replicas, now.configuration().voters().size()));
        return last.voters().size() < needed
                ? "needs "
                        + needed
                        + " voters to tolerate its liars; add a node, and move the replica there"
                : null;
    }
}
