package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.request.ErrorCode.Retry;

/// What an [ErrorCode] means for a client of any protocol. Front ends switch over the categories
/// without a `default`, so that none of them can overlook a code.
@Internal
public enum ErrorCategory {
    /// Too few replicas of the shard work together.
    NO_MAJORITY(Retry.SAFE),
    /// This replica cannot answer, but another one may.
    REPLICA_UNAVAILABLE(Retry.SAFE),
    /// The present state of a node or of the cluster does not allow the request.
    UNAVAILABLE(Retry.SAFE),
    TIMED_OUT(Retry.NEVER),
    OVERLOADED(Retry.SAFE),
    NO_SPACE(Retry.AFTER_CHECK),
    /// Another transaction was in the way.
    CONFLICT(Retry.NEVER),
    /// The transaction has ended without a conflict, and a new one may succeed.
    INTERRUPTED(Retry.NEVER),
    MISSING_TABLE(Retry.NEVER),
    TOO_LARGE(Retry.NEVER),
    DENIED(Retry.AFTER_CHECK),
    /// The request is wrong, or asks for something that the table or cluster does not offer.
    INVALID(Retry.NEVER);

    /// Holds for each code that does not name its own.
    final Retry usualRetry;

    ErrorCategory(Retry usualRetry) {
        this.usualRetry = usualRetry;
    }
}
