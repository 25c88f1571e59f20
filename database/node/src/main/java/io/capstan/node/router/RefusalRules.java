package io.capstan.node.router;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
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
        return switch (code) {
            case NO_LEADER,
                    NO_QUORUM,
                    REPLICA_FAILED,
                    NODE_STOPS,
                    NODE_REMOVED,
                    SHARD_MOVED,
                    DISK_STALLED,
                    CONTEXT_AHEAD,
                    LEVEL_UNPROVEN ->
                    true;
            case OVERLOADED,
                    RATE_LIMITED,
                    DISK_FULL,
                    EXPIRED,
                    FORGOTTEN,
                    CLOCK_AHEAD,
                    NO_ANSWER,
                    LEVEL_UNAVAILABLE,
                    BELOW_FLOOR,
                    HISTORY_LOST,
                    UNKNOWN_TABLE,
                    TABLE_EXISTS,
                    IMPOSSIBLE_POLICY,
                    SYSTEM_TABLE,
                    NOT_ENOUGH_NODES,
                    UNKNOWN_NODE,
                    NODE_BUSY,
                    NODE_UNFIT,
                    ALTER_REFUSED,
                    KEY_TOO_LARGE,
                    VALUE_TOO_LARGE,
                    SEVERAL_SHARDS,
                    TOO_MANY_PARTS,
                    MALFORMED,
                    CONTEXT_REFUSED,
                    TOO_MANY_SIBLINGS,
                    SEVERAL_VALUES,
                    WRONG_TYPE,
                    VALUE_FULL,
                    MEMBER_CHANGE_REFUSED,
                    TRANSFER_REFUSED,
                    NOT_OF_THIS_CLUSTER,
                    INCOMPATIBLE_VERSION,
                    TOO_SLOW,
                    NO_SUCH_PAGE,
                    WRONG_METHOD,
                    NOT_READY,
                    NOT_SAFE_TO_STOP,
                    NODE_SILENT,
                    CONSOLE_FORBIDDEN,
                    TLS_FAILED,
                    LOGIN_FAILED,
                    PERMISSION_DENIED,
                    UNKNOWN_ROLE,
                    ROLE_EXISTS,
                    UNKNOWN_SAGA,
                    SAGA_EXISTS,
                    INVALID_SAGA,
                    SAGA_CANNOT_CHANGE,
                    FEED_BEHIND,
                    FEED_UNSUPPORTED,
                    FEED_ENDED,
                    TRANSACTION_CONFLICT,
                    DEADLOCK,
                    ROW_LOCKED,
                    TRANSACTION_TOO_LARGE,
                    TRANSACTION_ENDED,
                    NOT_TRANSACTIONAL,
                    COMMIT_INTERRUPTED ->
                    false;
        };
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
