package io.capstan.recording.operation;

import io.capstan.core.policy.Guarantees;

/// Observes every operation of the clients, for invariants, counters and traces.
public interface OperationObserver {
    /// Called before clients use a table, with the guarantees that it must keep.
    default void tableAdded(String table, Guarantees guarantees) {}

    /// Nothing is written any more, and the replicas of tables without linearizable reads have the
    /// same rows.
    default void replicasConverged() {}

    void invoked(ClientOperation operation);

    void completed(ClientOperation operation);
}
