package io.capstan.sim.copy;

import io.capstan.core.consistency.Consistency;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.sim.invariant.ViolationCollector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks the levels of reads by values alone, because a copy gives every row a new version.
///
/// Law: a read finds no value that was replaced by a write which its level owes it. In every table,
/// a write replaces those that were acknowledged before it began, if they are of the same session
/// or older than the clocks' error.
final class StaleReadCheck implements OperationObserver {

    private final ViolationCollector violations;
    private final long clockErrorNanos;
    private final Map<String, List<ClientOperation>> byKey = new TreeMap<>();
    private boolean hasConverged;

    StaleReadCheck(ViolationCollector violations, long clockErrorMillis) {
        this.violations = violations;
        clockErrorNanos = 4 * clockErrorMillis * 1_000_000;
    }

    @Override
    public void replicasConverged() {
        hasConverged = true;
    }

    @Override
    public void invoked(ClientOperation operation) {
        byKey.computeIfAbsent(operation.tableAndKey(), _ -> new ArrayList<>()).add(operation);
    }

    @Override
    public void completed(ClientOperation read) {
        if (!read.isRead() || read.result() != ClientOperation.Result.OK) return;
        List<ClientOperation> all = byKey.getOrDefault(read.tableAndKey(), List.of());
        List<ClientOperation> writes = all.stream().filter(StaleReadCheck::mayHaveWritten).toList();
        List<ClientOperation> origins =
                writes.stream().filter(write -> write.value().equals(read.readValue())).toList();
        for (ClientOperation owed : writes)
            if (isOwed(owed, read, all)
                    && origins.stream().allMatch(origin -> isReplacedBy(origin, owed)))
                violations.report(
                        hasConverged ? ViolationCollector.LOST_WRITE : ViolationCollector.LEVELS,
                        read
                                + "\nIt began at "
                                + read.invokedNanos() / 1_000_000
                                + " ms, and is older than "
                                + owed
                                + ", which ended at "
                                + owed.completedNanos() / 1_000_000
                                + " ms.");
    }

    private static boolean mayHaveWritten(ClientOperation each) {
        return !each.isRead()
                && each.result() != ClientOperation.Result.REFUSED
                && each.result() != ClientOperation.Result.MISMATCH;
    }

    private boolean isReplacedBy(ClientOperation earlier, ClientOperation later) {
        return !earlier.equals(later)
                && wasDoneBy(
                        earlier,
                        later.invokedNanos()
                                - (earlier.client() == later.client() ? 0 : clockErrorNanos));
    }

    private boolean isOwed(ClientOperation write, ClientOperation read, List<ClientOperation> all) {
        boolean isDone = wasDoneBy(write, read.invokedNanos());
        if (hasConverged) return isDone;
        boolean isOwn = isDone && write.client() == read.client();
        return switch (read.level()) {
            case Consistency.Linearizable _ -> isDone;
            case Consistency.Bounded(Duration staleness) ->
                    wasDoneBy(write, read.invokedNanos() - staleness.toNanos());
            case Consistency.Causal _ -> isOwn || wasSeen(write, read, all);
            case Consistency.ReadYourWrites _ -> isOwn;
            case Consistency.MonotonicReads _ -> wasSeen(write, read, all);
            case Consistency.Eventual _ -> false;
        };
    }

    private static boolean wasSeen(
            ClientOperation write, ClientOperation read, List<ClientOperation> all) {
        return write.value().isPresent()
                && all.stream()
                        .anyMatch(earlier ->
                                earlier.isRead()
                                        && !earlier.equals(read)
                                        && earlier.client() == read.client()
                                        && wasDoneBy(earlier, read.invokedNanos())
                                        && earlier.readValue().equals(write.value()));
    }

    private static boolean wasDoneBy(ClientOperation operation, long nanos) {
        return operation.result() == ClientOperation.Result.OK
                && operation.completedNanos() <= nanos;
    }
}
