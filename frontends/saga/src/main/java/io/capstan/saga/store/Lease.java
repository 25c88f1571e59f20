package io.capstan.saga.store;

import io.capstan.core.Bytes;

/// The right to run one saga. Every transaction for the saga reads the lease's row, so none commits
/// after another runner has taken over. Time decides only when that happens.
///
/// @param runner one run of a node's process, as a random number
/// @param generation grows with each takeover. It begins at random, because an id can be used again
///   once its saga is removed.
public record Lease(long runner, long generation) {
    public Lease takenBy(long next) {
        return new Lease(next, generation + 1);
    }

    /// The value of its row.
    public Bytes value() {
        return Bytes.ofLong(generation);
    }
}
