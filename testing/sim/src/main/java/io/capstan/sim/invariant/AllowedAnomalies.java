package io.capstan.sim.invariant;

import io.capstan.checker.streaming.StreamingSessionChecker;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.request.Command;
import io.capstan.core.time.Dot;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.sim.workload.OperationRunner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Knows the legitimate reasons why a value may be missing or reappear: it was deleted, it expired,
/// two coordinators each accepted the same write, or a removed replica had not learned of its
/// removal. It also checks one invariant itself: an expired value is never read.
///
/// A write that a client retried may have two dots. A later write that has seen only one of them
/// replaces only that one. The other may arrive later, and then the value is there beside the one
/// that replaced it.
public final class AllowedAnomalies implements OperationObserver {
    /// The largest difference between two clocks: the one that set the expiry, and the reader's.
    private final long clockUncertaintyNanos;

    private final ViolationCollector violations;
    private final Map<String, Long> ttlNanos = new TreeMap<>();
    private final Map<String, ClientOperation> writes = new LinkedHashMap<>();

    /// The writes that may leave no value, by key: deletions, and values that expire.
    private final Map<String, List<ClientOperation>> removals = new TreeMap<>();

    private final Map<String, TreeSet<Dot>> dotsByValue = new LinkedHashMap<>();
    private final Failovers failovers;
    private final RemovedReplicas removedReplicas = new RemovedReplicas();

    public AllowedAnomalies(ViolationCollector violations, long clockErrorMillis) {
        this.violations = violations;
        failovers = new Failovers(violations);
        this.clockUncertaintyNanos = 4 * clockErrorMillis * 1_000_000;
    }

    @Override
    public void tableAdded(String table, Guarantees guarantees) {
        guarantees
                .policy()
                .quorum()
                .filter(policy -> !policy.ttl().isZero())
                .ifPresent(policy -> ttlNanos.put(table, policy.ttl().toNanos()));
    }

    /// The removed replicas that may not know of their removal.
    public RemovedReplicas removedReplicas() {
        return removedReplicas;
    }

    /// The writes that changes of the leader may have lost.
    public Failovers failovers() {
        return failovers;
    }

    /// A replica has applied these versions.
    public void applied(Command.Merge merge) {
        for (VersionedRow row : merge.rows())
            for (RowVersion version : row.versions())
                version.value()
                        .ifPresent(value ->
                                dotsByValue
                                        .computeIfAbsent(
                                                OperationRunner.word(value), w -> new TreeSet<>())
                                        .add(version.dot()));
    }

    boolean hasSeveralDots(String word) {
        return dotsByValue.getOrDefault(word, new TreeSet<>()).size() > 1;
    }

    /// For a read that found nothing: the newest version that may have been deleted or have
    /// expired. [Long#MAX_VALUE] if the outcome of a deletion is unknown.
    long newestPossiblyRemoved(ClientOperation read) {
        return removals.getOrDefault(read.tableAndKey(), List.of()).stream()
                .filter(write -> write.value().isEmpty() || mayHaveExpired(read, write))
                .mapToLong(AllowedAnomalies::newest)
                .max()
                .orElse(StreamingSessionChecker.NO_VERSION);
    }

    private static long newest(ClientOperation write) {
        return switch (write.result()) {
            case OK -> write.stamp().value();
            case MISMATCH, REFUSED -> StreamingSessionChecker.NO_VERSION;
            case UNKNOWN, PENDING -> Long.MAX_VALUE;
        };
    }

    private boolean mayHaveExpired(ClientOperation read, ClientOperation write) {
        Long life = ttlNanos.get(read.table());
        return life != null
                && read.completedNanos() >= write.invokedNanos() + life - clockUncertaintyNanos;
    }

    @Override
    public void invoked(ClientOperation operation) {
        if (operation.isRead()) return;
        boolean expires = ttlNanos.containsKey(operation.table());
        if (expires) operation.value().ifPresent(word -> writes.put(word, operation));
        if (expires || operation.value().isEmpty())
            removals.computeIfAbsent(operation.tableAndKey(), p -> new ArrayList<>())
                    .add(operation);
    }

    @Override
    public void completed(ClientOperation operation) {
        Long life = ttlNanos.get(operation.table());
        if (life == null || !operation.isRead()) return;
        for (String word : operation.readValues()) {
            ClientOperation write = writes.get(word);
            if (write == null || write.result() != ClientOperation.Result.OK) continue;
            if (operation.invokedNanos() > write.completedNanos() + life + clockUncertaintyNanos)
                violations.report(
                        ViolationCollector.LEVELS,
                        operation
                                + "\n"
                                + word
                                + " had expired: the table's time to live is "
                                + life / 1_000_000
                                + " ms.");
        }
    }
}
