package io.capstan.placement;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.placement.ring.HashRing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Creates the first descriptors of a new table's shards, with consecutive shard ids, epoch 1, and
/// replicas 1 to n on the nodes that the ring chooses. If spares count for writes, the next nodes
/// on the ring get one each: as many as there are replicas, or fewer if there are not enough nodes.
///
/// DeCandia et al., "Dynamo" (2007), section 4.6 (the longer preference list).
public final class TableLayout {
    private TableLayout() {}

    /// The shards of a new table, ascending by key. The ring must have a node for every replica;
    /// the caller has already refused the table otherwise.
    public static List<ShardDescriptor> of(
            TableId table, TablePolicy policy, ShardId first, HashRing ring) {
        return of(table, policy, first, ring, PlacementRule.NONE);
    }

    /// The same, where the rule may pass over some of the ring's nodes.
    public static List<ShardDescriptor> of(
            TableId table, TablePolicy policy, ShardId first, HashRing ring, PlacementRule rule) {
        Invariant.check(
                ring.size() >= policy.replicas(),
                "%s nodes for %s replicas",
                ring.size(),
                policy.replicas());
        List<ShardDescriptor> shards = new ArrayList<>(policy.shards());
        for (KeyRange range : ShardRanges.of(policy)) {
            ShardId shard = new ShardId(first.value() + shards.size());
            List<Member> members = members(nodes(shard, policy, ring, rule));
            shards.add(
                    new ShardDescriptor(
                            shard,
                            table,
                            policy.partitioning(),
                            range,
                            1,
                            members,
                            configuration(members, policy.replicas())));
        }
        return shards;
    }

    /// The nodes of the voters, then those of the spares.
    private static List<NodeId> nodes(
            ShardId shard, TablePolicy policy, HashRing ring, PlacementRule rule) {
        int count = policy.replicas() + spares(policy);
        if (rule.isIndifferent()) return ring.owners(shard, count);
        List<NodeId> clockwise = ring.owners(shard, ring.size());
        List<NodeId> voters = rule.choose(List.of(), clockwise, policy.replicas());
        return Stream.concat(voters.stream(), clockwise.stream()).distinct().limit(count).toList();
    }

    private static int spares(TablePolicy policy) {
        return policy.quorum().filter(QuorumPolicy::sloppy).isPresent() ? policy.replicas() : 0;
    }

    private static Configuration configuration(List<Member> members, int voters) {
        List<ReplicaId> replicas = members.stream().map(Member::replica).toList();
        return Configuration.ofVoters(replicas.subList(0, voters))
                .withSpares(replicas.subList(voters, replicas.size()));
    }

    private static List<Member> members(List<NodeId> nodes) {
        List<Member> members = new ArrayList<>(nodes.size());
        for (NodeId node : nodes) members.add(new Member(new ReplicaId(members.size() + 1), node));
        return members;
    }
}
