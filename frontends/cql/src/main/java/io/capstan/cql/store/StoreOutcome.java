package io.capstan.cql.store;

import io.capstan.core.request.ErrorCode;

/// How a call of the [RowStore] ended. After [Timeout] a write may take effect or not. After the
/// other failures it has not, and never will.
public sealed interface StoreOutcome {
    StoreOutcome DONE = new Done();

    /// `timeout` has the refusal's message, and the counts of replicas.
    static StoreOutcome ofRefusal(ErrorCode code, Timeout timeout, boolean lacksReplicas) {
        StoreOutcome unanswered =
                timeout.step() == Step.READ && !lacksReplicas
                        ? timeout
                        : new Unavailable(timeout.level(), timeout.required(), timeout.received());
        if (code == ErrorCode.NO_ANSWER || code == ErrorCode.LEVEL_UNAVAILABLE) return unanswered;
        return switch (code.category()) {
            case NO_MAJORITY -> unanswered;
            case TIMED_OUT -> timeout;
            // Drivers then ask another node, whose catalog may be newer.
            case OVERLOADED,
                    REPLICA_UNAVAILABLE,
                    UNAVAILABLE,
                    CONFLICT,
                    INTERRUPTED,
                    MISSING_TABLE ->
                    new Overloaded(timeout.reason());
            // Cassandra's guardrail for full disks also answers so.
            case NO_SPACE, TOO_LARGE, DENIED, INVALID -> new Invalid(timeout.reason());
        };
    }

    record Done() implements StoreOutcome {}

    /// Too few replicas are alive.
    record Unavailable(Level level, int required, int alive) implements StoreOutcome {}

    record Timeout(Level level, int received, int required, Step step, String reason)
            implements StoreOutcome {}

    record Overloaded(String message) implements StoreOutcome {}

    record TableMissing(String table) implements StoreOutcome {}

    /// A key or a row is too large, or the request cannot be carried out for a like reason.
    record Invalid(String message) implements StoreOutcome {}

    /// What was under way at a timeout. All but `READ` are the protocol's names of write types.
    enum Step {
        READ,
        SIMPLE,
        BATCH,
        UNLOGGED_BATCH,
        COUNTER,
        BATCH_LOG,
        CAS
    }
}
