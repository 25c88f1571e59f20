package io.capstan.kernel.members;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes the next members of a shard: pure functions of its descriptor.
///
/// While members change, `voters` are the members of the new configuration, and `outgoing` those of
/// the old one whose data are not lost. A second request meanwhile changes only the new
/// configuration, so all epochs in force at the same time share the old members.
///
/// A spare leaves when its node gets a replica that holds rows. Spares can be added and removed at
/// any time, because the coordinators also hold what a spare holds.
///
/// Invariants
/// 1. The number of voters changes only through [#resize].
/// 2. A replica joins the old members only through [#completeReplacement], and leaves them only
///    then, through [#completeShrinking], or when its data are lost.
public sealed interface MembershipTransition {
    /// The next descriptor; the current one if the request changes nothing.
    record Next(ShardDescriptor descriptor) implements MembershipTransition {}

    /// `reason`: continues a sentence that begins with the shard's name.
    record Impossible(String reason) implements MembershipTransition {}

    /// Applies the requested changes. `sloppy`: whether the table has spares.
    static MembershipTransition plan(
            ShardDescriptor now, List<MemberChange> changes, boolean sloppy) {
        SortedMap<ReplicaId, Member> members = membersById(now);
        TreeSet<ReplicaId> fresh = new TreeSet<>(now.configuration().voters());
        TreeSet<ReplicaId> old = new TreeSet<>(caughtUpReplicas(now));
        TreeSet<ReplicaId> spares = new TreeSet<>(now.configuration().spares());
        for (MemberChange change : changes) {
            switch (change) {
                case MemberChange.AddVoter(Member member) -> {
                    if (spares.contains(member.replica()))
                        return new Impossible(
                                "has "
                                        + member.replica()
                                        + " as a spare; use another id for the new"
                                        + " replica");
                    if (isShrinking(now) && leavingReplicas(now).contains(member.replica()))
                        return new Impossible(
                                "is giving up " + member.replica() + "; choose another node");
                    members.putIfAbsent(member.replica(), member);
                    fresh.add(member.replica());
                }
                case MemberChange.AddLearner(Member member) -> {
                    if (!sloppy) return NO_LEARNERS;
                    members.putIfAbsent(member.replica(), member);
                    spares.add(member.replica());
                }
                case MemberChange.Remove(ReplicaId replica) -> {
                    fresh.remove(replica);
                    spares.remove(replica);
                }
                case MemberChange.RemoveLost(ReplicaId replica) -> {
                    fresh.remove(replica);
                    old.remove(replica);
                    spares.remove(replica);
                }
            }
        }
        if (fresh.size() != now.configuration().voters().size())
            return new Impossible(
                    "must keep its "
                            + now.configuration().voters().size()
                            + " replicas and would have "
                            + fresh.size()
                            + "; add one for each that you remove");
        TreeSet<ReplicaId> together = new TreeSet<>(fresh);
        together.addAll(old);
        return haveSharedNode(members, together)
                ? TWO_ON_ONE_NODE
                : next(now, members, fresh, old, spares);
    }

    Impossible NO_LEARNERS =
            new Impossible(
                    "has no learners, because each of its replicas answers requests; add a voter"
                            + " in place of another replica");

    Impossible TWO_ON_ONE_NODE =
            new Impossible("would have two replicas on one node; choose a node without one");

    /// The replica `taker` has caught up with the old members: it becomes one of them, in place of
    /// one that leaves.
    static ShardDescriptor completeReplacement(ShardDescriptor now, ReplicaId taker) {
        SortedMap<ReplicaId, Member> members = membersById(now);
        TreeSet<ReplicaId> fresh = new TreeSet<>(now.configuration().voters());
        TreeSet<ReplicaId> old = new TreeSet<>(caughtUpReplicas(now));
        if (old.size() >= fresh.size()) old.remove(leavingReplicas(now).first());
        old.add(taker);
        return next(now, members, fresh, old, now.configuration().spares()).descriptor();
    }

    /// Begins the change to another number of voters. Added ones catch up like replacements.
    static ShardDescriptor resize(ShardDescriptor now, List<Member> voters) {
        SortedMap<ReplicaId, Member> members = membersById(now);
        TreeSet<ReplicaId> fresh = new TreeSet<>();
        for (Member voter : voters) {
            members.put(voter.replica(), voter);
            fresh.add(voter.replica());
        }
        return next(now, members, fresh, caughtUpReplicas(now), now.configuration().spares())
                .descriptor();
    }

    static boolean isShrinking(ShardDescriptor now) {
        return now.configuration().outgoing().size() > now.configuration().voters().size();
    }

    /// All remaining members have copied the rows of those that leave.
    static ShardDescriptor completeShrinking(ShardDescriptor now) {
        SortedSet<ReplicaId> voters = now.configuration().voters();
        return next(now, membersById(now), voters, voters, now.configuration().spares())
                .descriptor();
    }

    /// The members whose data count: all except new ones that are still catching up.
    static SortedSet<ReplicaId> caughtUpReplicas(ShardDescriptor now) {
        Configuration members = now.configuration();
        return members.isJoint() ? members.outgoing() : members.voters();
    }

    private static SortedSet<ReplicaId> leavingReplicas(ShardDescriptor now) {
        TreeSet<ReplicaId> leaving = new TreeSet<>(caughtUpReplicas(now));
        leaving.removeAll(now.configuration().voters());
        return leaving;
    }

    private static boolean haveSharedNode(
            SortedMap<ReplicaId, Member> members, SortedSet<ReplicaId> fresh) {
        List<NodeId> nodes = new ArrayList<>();
        members.forEach((replica, member) -> {
            if (fresh.contains(replica)) nodes.add(member.node());
        });
        return nodes.stream().distinct().count() < nodes.size();
    }

    private static Next next(
            ShardDescriptor now,
            SortedMap<ReplicaId, Member> members,
            SortedSet<ReplicaId> fresh,
            SortedSet<ReplicaId> old,
            SortedSet<ReplicaId> spares) {
        SortedSet<ReplicaId> outgoing = old.equals(fresh) ? new TreeSet<>() : old;
        Configuration holders =
                new Configuration(fresh, outgoing, new TreeSet<>(), new TreeSet<>());
        Configuration next =
                holders.withSpares(sparesOnFreeNodes(members, holders.allReplicas(), spares));
        if (next.equals(now.configuration())) return new Next(now);
        members.keySet().retainAll(next.allReplicas());
        return new Next(now.withMembers(List.copyOf(members.values()), next));
    }

    /// The spares on nodes that have no other replica of the shard.
    private static SortedSet<ReplicaId> sparesOnFreeNodes(
            SortedMap<ReplicaId, Member> members,
            SortedSet<ReplicaId> holders,
            SortedSet<ReplicaId> spares) {
        TreeSet<NodeId> taken = new TreeSet<>();
        TreeSet<ReplicaId> alone = new TreeSet<>();
        members.forEach((replica, member) -> {
            if (holders.contains(replica)) taken.add(member.node());
        });
        members.forEach((replica, member) -> {
            if (spares.contains(replica) && taken.add(member.node())) alone.add(replica);
        });
        return alone;
    }

    private static SortedMap<ReplicaId, Member> membersById(ShardDescriptor shard) {
        TreeMap<ReplicaId, Member> members = new TreeMap<>();
        shard.members().forEach(member -> members.put(member.replica(), member));
        return members;
    }
}
