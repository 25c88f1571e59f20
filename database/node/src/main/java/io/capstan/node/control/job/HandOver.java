package io.capstan.node.control.job;

import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.policy.WeakerWrites;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.epoch.EpochRows;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides whether a replica can be given up without losing an acknowledged write, while some nodes
/// are silent.
///
/// | table, with three replicas | the leaving replica is silent | another one is |
/// | --- | --- | --- |
/// | `raft`; `quorum` that is linearizable or conditional | safe | safe |
/// | `quorum` with a quorum of one, or sloppy | not safe | must wait for it |
/// | `quorum` with `local_majority` | not safe if the silent ones are a majority in a region | must wait for it then |
/// | `quorum` with majorities, of SQL or some gateways ([WeakerWrites]) | safe | safe |
/// | any other `quorum` with majorities | not safe, because a request may ask for `one` | safe |
public final class HandOver {
    private HandOver() {}

    /// Whether the replica on `leaving` may hold the only copy of a write. Its successor asks, with
    /// the members that it knows. The answer depends on no job, because a change of members can
    /// outlive its job or have none. Without the table's policy it is yes.
    public static boolean mustHandOver(Catalog catalog, ShardDescriptor shard, NodeId leaving) {
        return catalog.table(shard.table()).isEmpty()
                || obstacle(catalog, shard, leaving, node -> !node.equals(leaving)).isPresent();
    }

    /// The names of the dead nodes for which the successor of `leaving` waits; empty for none.
    public static Optional<String> awaitedNodes(
            Catalog catalog, ShardDescriptor shard, NodeId leaving, Predicate<NodeId> isDead) {
        boolean needsAll = obstacle(catalog, shard, leaving, isDead.negate()).isPresent();
        Predicate<NodeId> leavesWithWrites =
                node ->
                        ReplicaMove.isWaitingForSuccessor(shard, node)
                                && mustHandOver(catalog, shard, node);
        return holders(shard)
                .filter(node -> isDead.test(node) && (needsAll || leavesWithWrites.test(node)))
                .map(node -> "node " + catalog.nameOf(node))
                .reduce((some, next) -> some + " and " + next);
    }

    /// Empty if it can.
    static Optional<Obstacle> obstacle(
            Catalog catalog, ShardDescriptor shard, NodeId leaving, Predicate<NodeId> answers) {
        String table = "table '" + Jobs.tableName(catalog, shard) + "'";
        if (!catalog.lacks(shard, Trait.ONE_ORDER))
            return EpochRows.canChangeMembers(catalog, shard, answers)
                    ? Optional.empty()
                    : Optional.of(
                            new Obstacle(
                                    Obstacle.Cause.NO_MAJORITY,
                                    table + " has a shard without a quorum"));
        if (!shard.holdsRowsOn(leaving)) return Optional.empty();
        TableEntry entry = catalog.table(shard.table()).orElseThrow();
        QuorumSizes sizes = new QuorumSizes(entry.policy());
        long silent = holders(shard).filter(answers.negate()).count();
        // A new replica takes over only after it has met every read quorum, write quorum and
        // majority.
        if (silent >= sizes.smallestQuorum(sizes.policy().replicas())
                || (sizes.hasLocalQuorum()
                        && LocalMajority.existsAmong(
                                answers.negate(), Localities.in(catalog.rows()), shard)))
            return Optional.of(
                    new Obstacle(
                            Obstacle.Cause.SMALL_QUORUM,
                            table + " may have acknowledged writes that no live replica holds"));
        // Earlier programs accept weaker writes to every table.
        boolean keepsQuorum =
                catalog.clusterVersion() >= Feature.DECLARED_REPLICAS.since()
                        && WeakerWrites.areExcluded(entry.name(), entry.policy());
        boolean mayHoldOnlyCopy =
                !keepsQuorum
                        && !answers.test(leaving)
                        && silent >= sizes.writeQuorum(ReplicaCount.ONE);
        if (mayHoldOnlyCopy && !ClusterSettings.of(catalog.rows()).trustsWriteQuorum())
            return Optional.of(
                    new Obstacle(
                            Obstacle.Cause.WEAKER_WRITES,
                            "only "
                                    + catalog.nameOf(leaving)
                                    + " may hold writes to "
                                    + table
                                    + " that asked for fewer replicas than its write_quorum"));
        return Optional.empty();
    }

    /// A replica that is still catching up does not count as a holder.
    private static Stream<NodeId> holders(ShardDescriptor shard) {
        Configuration members = shard.configuration();
        SortedSet<ReplicaId> holders = members.isJoint() ? members.outgoing() : members.voters();
        return holders.stream().flatMap(replica -> shard.nodeOf(replica).stream());
    }
}
