package io.capstan.node.control.job;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.function.Predicate;

/// Decides whether the replicas that answer can give a new replica every acknowledged write.
///
/// | table | replicas that must answer |
/// | --- | --- |
/// | `raft` | a majority |
/// | `quorum`, linearizable or conditional | one of every read quorum, write quorum and majority |
/// | any other `quorum` table | all: any request may ask for a write quorum of one |
final class HandOver {
    private HandOver() {}

    static boolean isComplete(Catalog catalog, ShardDescriptor shard, Predicate<NodeId> answers) {
        if (!catalog.isLeaderless(shard)) return shard.hasMajority(answers);
        Configuration members = shard.configuration();
        long silent =
                (members.isJoint() ? members.outgoing() : members.voters())
                        .stream()
                                .flatMap(replica -> shard.nodeOf(replica).stream())
                                .filter(answers.negate())
                                .count();
        return silent < smallestQuorum(catalog.table(shard.table()).orElseThrow().policy());
    }

    /// Why it is not, for people.
    static String risk(Catalog catalog, ShardDescriptor shard) {
        return catalog.isLeaderless(shard)
                ? "table '"
                        + Jobs.tableName(catalog, shard)
                        + "' may have acknowledged writes that no live replica holds"
                : "table '" + Jobs.tableName(catalog, shard) + "' has a shard without a majority";
    }

    private static int smallestQuorum(TablePolicy policy) {
        QuorumSizes sizes = new QuorumSizes(policy);
        int write = Math.min(sizes.guaranteedHolders(), sizes.writeQuorum(ReplicaCount.ONE));
        return Math.min(Math.min(write, sizes.timestampQuorum()), policy.replicas() / 2 + 1);
    }
}
