package io.capstan.cql.store;

/// How a call of the [RowStore] ended. After [Timeout] a write may take effect or not. After the
/// other failures it has not, and never will.
public sealed interface StoreOutcome {
    StoreOutcome DONE = new Done();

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
