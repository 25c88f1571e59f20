package io.capstan.sim.swarm;

import io.capstan.core.consistency.Consistency;
import java.util.Optional;

/// The workload of one run.
///
/// Clients work in bursts, `burstGapMillis` apart on average. In a burst each client runs one to
/// `maxOperationsPerBurst` operations on the same few hot keys, so that operations overlap. Between
/// bursts there is time for faults to begin and end.
///
/// - `operations`: the total number. `clients`: the number of concurrent sessions.
/// - `readers`: additional clients, each connected to one node, that only read keys immediately
///   after others have written them.
/// - `keys`: the number of keys per table. `hotKeys`: how many of them one burst uses.
/// - `reads`, `cas`, `deletes`: shares of all operations; the rest are puts.
/// - `weakReads`: the share of reads below linearizable.
/// - `migrating`: the share of operations after which a session continues at a node that lags
///   behind.
/// - `valueBytes`: the size of a value after its unique prefix.
/// - `deadlineMillis`: how long a client waits for an operation.
/// - `level`: the level of every read; if empty, it is random for each.
public record WorkloadOptions(
        int operations,
        int clients,
        int readers,
        int keys,
        int hotKeys,
        double reads,
        double cas,
        double deletes,
        double weakReads,
        double migrating,
        int valueBytes,
        int maxOperationsPerBurst,
        long burstGapMillis,
        long deadlineMillis,
        Optional<Consistency> level) {

    /// The same options with other numbers of operations and clients.
    public WorkloadOptions withSize(int newOperations, int newClients) {
        return new WorkloadOptions(
                newOperations,
                newClients,
                readers,
                keys,
                hotKeys,
                reads,
                cas,
                deletes,
                weakReads,
                migrating,
                valueBytes,
                maxOperationsPerBurst,
                burstGapMillis,
                deadlineMillis,
                level);
    }

    /// The same options with every read at this level.
    public WorkloadOptions withLevel(Optional<Consistency> other) {
        return new WorkloadOptions(
                operations,
                clients,
                readers,
                keys,
                hotKeys,
                reads,
                cas,
                deletes,
                weakReads,
                migrating,
                valueBytes,
                maxOperationsPerBurst,
                burstGapMillis,
                deadlineMillis,
                other);
    }
}
