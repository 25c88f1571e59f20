package io.capstan.core.locality;

import io.capstan.core.Internal;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Predicate;

/// The quorum `local_majority` of one leaderless shard in one region: more than half of the
/// replicas there. A node that names no region is in none.
///
/// While members change, it takes a majority of the region's old members *and* of its new ones. If
/// either has no replica there, nothing is a quorum: a first replica does not hold the rows yet,
/// and a last one would take its writes with it.
///
/// Invariant: two such quorums of one region share a replica, also in neighbouring epochs.
///
/// Cassandra's `LOCAL_QUORUM`.
@Internal
public record LocalMajority(Localities localities, String region, ShardDescriptor shard) {
    /// In the region of this node.
    public static LocalMajority at(NodeId node, Localities localities, ShardDescriptor shard) {
        return new LocalMajority(localities, localities.of(node).region(), shard);
    }

    /// One for each region with a replica of the shard.
    public static List<LocalMajority> ofAllRegions(Localities localities, ShardDescriptor shard) {
        return shard.holders().stream()
                .map(member -> localities.of(member.node()).region())
                .filter(region -> !region.isEmpty())
                .distinct()
                .map(region -> new LocalMajority(localities, region, shard))
                .toList();
    }

    /// Whether in some region these nodes have a majority of the replicas that have caught up. Then
    /// they alone may have acknowledged a write, or answered a read.
    public static boolean existsAmong(
            Predicate<NodeId> nodes, Localities localities, ShardDescriptor shard) {
        return ofAllRegions(localities, shard).stream()
                .anyMatch(local -> local.hasMajority(local.oldMembers(), onNodes(nodes)));
    }

    private static Predicate<Member> onNodes(Predicate<NodeId> nodes) {
        return member -> nodes.test(member.node());
    }

    public boolean includes(NodeId node) {
        return !region.isEmpty() && localities.of(node).region().equals(region);
    }

    /// The region's replicas that hold rows, old and new.
    public List<Member> members() {
        return shard.holders().stream().filter(member -> includes(member.node())).toList();
    }

    public boolean isMetBy(Collection<ReplicaId> replicas) {
        return isMet(member -> replicas.contains(member.replica()));
    }

    public boolean isMetByNodes(Predicate<NodeId> nodes) {
        return isMet(onNodes(nodes));
    }

    private boolean isMet(Predicate<Member> counts) {
        return hasMajority(oldMembers(), counts) && hasMajority(newMembers(), counts);
    }

    /// Whether the running change of members leaves the region fewer replicas.
    public boolean isShrinking() {
        return count(newMembers(), any -> true) < count(oldMembers(), any -> true);
    }

    /// Picks members in the given order until they and `there` are a quorum.
    public List<Member> choose(Collection<ReplicaId> there, List<Member> inOrder) {
        List<Member> chosen = new ArrayList<>();
        Predicate<Member> counts =
                member -> there.contains(member.replica()) || chosen.contains(member);
        for (Member member : inOrder)
            if (includes(member.node())
                    && !counts.test(member)
                    && (isNeeded(member, oldMembers(), counts)
                            || isNeeded(member, newMembers(), counts))) chosen.add(member);
        return chosen;
    }

    private boolean isNeeded(Member member, SortedSet<ReplicaId> side, Predicate<Member> counts) {
        return side.contains(member.replica()) && !hasMajority(side, counts);
    }

    private boolean hasMajority(SortedSet<ReplicaId> side, Predicate<Member> counts) {
        return 2 * count(side, counts) > count(side, any -> true);
    }

    private int count(SortedSet<ReplicaId> side, Predicate<Member> counts) {
        int count = 0;
        for (Member member : shard.members())
            if (side.contains(member.replica()) && includes(member.node()) && counts.test(member))
                count++;
        return count;
    }

    private SortedSet<ReplicaId> oldMembers() {
        Configuration members = shard.configuration();
        return members.isJoint() ? members.outgoing() : members.voters();
    }

    private SortedSet<ReplicaId> newMembers() {
        return shard.configuration().voters();
    }
}
