package io.capstan.node.router;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RefusalCertainty;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides how the router reacts to a refusal, and what it may truthfully tell the client.
final class RefusalRules {
    private RefusalRules() {}

    /// Whether another replica, or the same one a little later, may accept what one refused.
    static boolean isRetriedElsewhere(ErrorCode code) {
        return code.category() == ErrorCategory.NO_MAJORITY
                || code.category() == ErrorCategory.REPLICA_UNAVAILABLE;
    }

    /// Whether the replica was merely behind, so that another one may be able to answer at once.
    static boolean isReplicaBehind(ErrorCode code) {
        return code == ErrorCode.LEVEL_UNPROVEN || code == ErrorCode.CONTEXT_AHEAD;
    }

    /// Returns the refusal only if it holds for every attempt, else unknown.
    static NodeOutcome truthfulOutcome(RoutedRequest each, Refusal refused) {
        // These describe the shard as it is now, and their callers look at it again anyway.
        if (refused.code() == ErrorCode.MEMBER_CHANGE_REFUSED
                || refused.code() == ErrorCode.TRANSFER_REFUSED) return refused;
        if (RefusalCertainty.holdsForAllAttempts(refused.code(), each.mayHaveTakenEffect()))
            return refused;
        return new Outcome.Unknown(
                "an attempt at "
                        + each.askedNodes
                        + " may have taken effect; the last answer was: "
                        + refused.message());
    }

    static Refusal breakerOpen(ShardId shard, NodeId node) {
        return new Refusal(
                ErrorCode.NO_LEADER,
                node
                        + " is alive but has stopped answering requests for shard "
                        + shard
                        + ", so its circuit breaker is open; retry, and see `capstan status`");
    }

    /// Whether a part of a coordinator's read has used half of its time. It expires together with
    /// the client's request, so a refusal at its deadline would reach nobody.
    static boolean isLatePartOfRead(RoutedRequest each, long nowNanos) {
        return each.request.operation() instanceof TransactionQuery.Read
                && each.request.level() instanceof Consistency.Linearizable
                && nowNanos - each.startNanos >= each.deadlineNanos - nowNanos;
    }

    static Refusal noMajority(ShardDescriptor shard, Catalog catalog, Predicate<NodeId> isAlive) {
        String table = catalog.table(shard.table()).map(TableEntry::name).orElse("(dropped)");
        var silent = shard.members().stream().map(Member::node).filter(isAlive.negate()).toList();
        // By NO_LEADER, clients know that they should look a name up in a copy of the catalog.
        return new Refusal(
                shard.shard().equals(ShardId.SYSTEM) ? ErrorCode.NO_LEADER : ErrorCode.NO_QUORUM,
                String.format(
                        Locale.ROOT,
                        "shard %s of table %s has no majority: this node cannot reach %s; retry, or use another node",
                        shard.shard(),
                        table,
                        silent));
    }

    /// The outcome of a request whose deadline has passed.
    static NodeOutcome atDeadline(RoutedRequest each) {
        if (each.lastRefusal != null) return truthfulOutcome(each, each.lastRefusal);
        if (needsLevelProof(each.request)) return unproven(each);
        return truthfulOutcome(
                each,
                new Refusal(
                        ErrorCode.NO_LEADER,
                        "no replica of "
                                + (each.shard == null ? "its shard" : each.shard.shard())
                                + " answered in time, asked "
                                + each.askedNodes
                                + "; try again"));
    }

    /// Whether a replica can have the data and still be unable to prove the level.
    private static boolean needsLevelProof(Request request) {
        return request.operation() instanceof Query
                && !(request.level() instanceof Consistency.Linearizable)
                && !(request.level() instanceof Consistency.Eventual);
    }

    private static NodeOutcome unproven(RoutedRequest each) {
        return new Refusal(
                ErrorCode.LEVEL_UNPROVEN,
                "no replica of "
                        + (each.shard == null ? "its shard" : each.shard.shard())
                        + " could prove "
                        + each.request.level()
                        + " in time, asked "
                        + each.askedNodes
                        + "; try again, use a longer deadline, or read at a weaker level");
    }

    /// Replicas advise a weaker level without knowing the table's present `consistency_floor`.
    static NodeOutcome withinFloor(
            NodeOutcome outcome, @Nullable ShardDescriptor shard, Catalog catalog) {
        if (shard == null || !(outcome instanceof Refusal refusal)) return outcome;
        boolean forbidsEventual =
                catalog.table(shard.table())
                        .flatMap(table -> table.policy().floor())
                        .filter(floor -> !floor.equals(Consistency.EVENTUAL))
                        .isPresent();
        return forbidsEventual
                ? refusal.withMessage(
                        refusal.message().replace(", or read with consistency=eventual", ""))
                : outcome;
    }
}
