package io.capstan.node.router;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.RefusalCertainty;
import io.capstan.core.request.Request;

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
    static Outcome truthfulOutcome(RoutedRequest each, Outcome.Refused refused) {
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

    static Outcome.Refused breakerOpen(ShardId shard, NodeId node) {
        return new Outcome.Refused(
                ErrorCode.NO_LEADER,
                node
                        + " is alive but has stopped answering requests for shard "
                        + shard
                        + ", so its circuit breaker is open; retry, and see `capstan status`");
    }

    /// The outcome of a request whose deadline has passed.
    static Outcome atDeadline(RoutedRequest each) {
        if (each.lastRefusal != null) return truthfulOutcome(each, each.lastRefusal);
        if (needsLevelProof(each.request)) return unproven(each);
        return truthfulOutcome(
                each,
                new Outcome.Refused(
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

    private static Outcome unproven(RoutedRequest each) {
        return new Outcome.Refused(
                ErrorCode.LEVEL_UNPROVEN,
                "no replica of "
                        + (each.shard == null ? "its shard" : each.shard.shard())
                        + " could prove "
                        + each.request.level()
                        + " in time, asked "
                        + each.askedNodes
                        + "; try again, use a longer deadline, or read at a weaker level");
    }
}
