package io.capstan.node.router;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.catalog.Catalog;
import java.time.Duration;

/// Finds the requests that could only wait for nodes which have been away for longer than an
/// election takes. Their waits would fill an application's pool of connections, and so stop its
/// other requests too.
final class AbsentNodes {
    /// Counted from when a node is declared dead, which takes two seconds of silence.
    private static final Duration ABSENT_AFTER = Duration.ofSeconds(3);

    /// Two heartbeats, in case the network has just healed.
    private static final long LAST_CHANCE_NANOS = 200_000_000;

    /// Keeps a caller that tries again at once from using up the processor.
    private static final long PAUSE_NANOS = 10_000_000;

    private static final String SQL_PREFIX = "sql.";

    private final RouterContext context;
    private final Catalog catalog;
    private final LeaderCache leaders;
    private long lastChanceEndNanos = Long.MIN_VALUE;

    AbsentNodes(RouterContext context, Catalog catalog, LeaderCache leaders) {
        this.context = context;
        this.catalog = catalog;
        this.leaders = leaders;
    }

    /// How long such a request waits for its refusal. One transaction at a time gets a last chance;
    /// other requests, which are mostly background work, always do.
    long waitNanos(RoutedRequest each, long nowNanos) {
        if (!each.request.operation().isTransactional()) return LAST_CHANCE_NANOS;
        if (nowNanos < lastChanceEndNanos) return PAUSE_NANOS;
        lastChanceEndNanos = nowNanos + LAST_CHANCE_NANOS;
        return LAST_CHANCE_NANOS;
    }

    private boolean isAbsent(NodeId node) {
        return context.deadFor(node).compareTo(ABSENT_AFTER) >= 0;
    }

    /// A leader may reach nodes that this one does not. So each other member that is alive is asked
    /// first.
    boolean holdMajority(RoutedRequest each, ShardDescriptor shard) {
        NodeId leader = leaders.of(shard.shard());
        return (leader.isNone() || context.liveness(leader) == Liveness.DEAD)
                && isAwaitedAtLeader(each, shard)
                && (catalog.has(shard, Trait.TRANSACTIONS)
                        || catalog.has(shard, Trait.LOSSY_FAILOVER))
                && !catalog.serves(shard, node -> !isAbsent(node))
                && shard.members().stream()
                        .map(Member::node)
                        .allMatch(
                                node -> node.equals(context.self()) || isAskedOrAbsent(each, node));
    }

    /// The reads of a transaction, the steps that end it, what SQL does beside transactions, and a
    /// client's reads of the catalog. A node outside the system group may still have to find its
    /// members.
    private boolean isAwaitedAtLeader(RoutedRequest each, ShardDescriptor shard) {
        boolean isLinearizable = each.request.level() instanceof Consistency.Linearizable;
        return switch (each.request.operation()) {
            case TransactionCommand.Commit _,
                    TransactionCommand.Prepare _,
                    TransactionCommand.Abort _,
                    TransactionQuery.ReleaseLocks _ ->
                    true;
            case TransactionQuery.Read _ -> isLinearizable;
            case Query.Get _, Query.Scan _ when catalog.has(shard, Trait.LOSSY_FAILOVER) ->
                    isOfSql(shard)
                            && !each.request.level().equals(Consistency.EVENTUAL)
                            && areAllAskedOrAbsent(each, shard);
            case Query.Get _, Query.Scan _ ->
                    isLinearizable
                            && (isOfSql(shard)
                                    || (shard.shard().equals(ShardId.SYSTEM)
                                            && each.request.origin().isClient()
                                            && shard.replicaOn(context.self())
                                                    .filter(shard.configuration()::isVoter)
                                                    .isPresent()));
            case Command.ConditionalWrite _ -> isOfSql(shard);
            default -> false;
        };
    }

    private boolean isOfSql(ShardDescriptor shard) {
        return catalog.table(shard.table())
                .filter(table -> table.name().startsWith(SQL_PREFIX))
                .isPresent();
    }

    /// Whether the other replicas of a leaderless shard are too few, or cannot prove the read's
    /// level.
    boolean areNeededFor(RoutedRequest each, Refusal refused) {
        ShardDescriptor shard = each.shard;
        return shard != null
                && ((refused.code() == ErrorCode.LEVEL_UNPROVEN
                                && (each.request.level().equals(Consistency.READ_YOUR_WRITES)
                                        || isOfSql(shard)))
                        || (refused.code() == ErrorCode.NO_QUORUM && isOfSql(shard)))
                && catalog.lacks(shard, Trait.LEADER)
                && shard.members().stream().anyMatch(member -> isAbsent(member.node()))
                && areAllAskedOrAbsent(each, shard);
    }

    private boolean areAllAskedOrAbsent(RoutedRequest each, ShardDescriptor shard) {
        // No read asks a spare.
        return (each.request.operation() instanceof Query ? shard.holders() : shard.members())
                .stream().allMatch(member -> isAskedOrAbsent(each, member.node()));
    }

    private boolean isAskedOrAbsent(RoutedRequest each, NodeId node) {
        return each.askedNodes.contains(node) || isAbsent(node);
    }
}
