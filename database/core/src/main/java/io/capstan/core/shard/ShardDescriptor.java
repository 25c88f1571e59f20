package io.capstan.core.shard;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.VoteResult;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Describes a shard: its key range, its members, and the epoch that numbers every change of
/// either.
///
/// The descriptor is part of the shard's own replicated state. It is checked when a command is
/// evaluated or applied, not only when it is routed.
///
/// Invariants
/// 1. The epoch rises with every change of bounds or members.
/// 2. `members` are ascending by replica id and are exactly the replicas of `configuration`.
public record ShardDescriptor(
        ShardId shard,
        TableId table,
        Partitioning partitioning,
        KeyRange range,
        long epoch,
        List<Member> members,
        Configuration configuration) {
    public ShardDescriptor {
        members = members.stream().sorted().toList();
        Invariant.check(
                members.stream()
                        .map(Member::replica)
                        .toList()
                        .equals(List.copyOf(configuration.allReplicas())),
                "members %s are not the replicas of %s",
                members,
                configuration);
    }

    /// The members that hold the shard's rows: all but spares.
    public List<Member> holders() {
        if (configuration.spares().isEmpty()) return members;
        return members.stream().filter(each -> !configuration.isSpare(each.replica())).toList();
    }

    /// The members that store writes for others, in the order in which they were chosen.
    public List<Member> spares() {
        if (configuration.spares().isEmpty()) return List.of();
        return members.stream().filter(each -> configuration.isSpare(each.replica())).toList();
    }

    public Optional<NodeId> nodeOf(ReplicaId replica) {
        for (Member member : members)
            if (member.replica().equals(replica)) return Optional.of(member.node());
        return Optional.empty();
    }

    /// The replica on this node, which may be a spare.
    public Optional<ReplicaId> replicaOn(NodeId node) {
        for (Member member : members)
            if (member.node().equals(node)) return Optional.of(member.replica());
        return Optional.empty();
    }

    /// Whether a replica on this node holds the shard's rows.
    public boolean holdsRowsOn(NodeId node) {
        return replicaOn(node).filter(there -> !configuration.isSpare(there)).isPresent();
    }

    /// @deprecated use [#holdsRowsOn]
    @Deprecated
    public boolean isHeldOn(NodeId node) {
        return holdsRowsOn(node);
    }

    /// Whether the voters on these nodes can elect a leader.
    public boolean hasMajority(Predicate<NodeId> nodes) {
        return configuration
                        .quorum()
                        .voteResult(replica -> nodeOf(replica).filter(nodes).isPresent())
                == VoteResult.WON;
    }

    /// The next descriptor, with other members.
    public ShardDescriptor withMembers(List<Member> newMembers, Configuration newConfiguration) {
        return new ShardDescriptor(
                shard, table, partitioning, range, epoch + 1, newMembers, newConfiguration);
    }

    @Override
    public String toString() {
        return shard
                + "/"
                + table
                + " epoch="
                + epoch
                + " "
                + range
                + " "
                + members
                + " "
                + configuration;
    }
}
