package io.capstan.sim.workload;

import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import java.util.EnumMap;
import java.util.Map;

/// Counts operations by result, separately for reads and writes, up to an end time: requests after
/// the faults say nothing about availability during them.
public final class OperationCounts implements OperationObserver {
    private final Map<ClientOperation.Result, Long> reads =
            new EnumMap<>(ClientOperation.Result.class);
    private final Map<ClientOperation.Result, Long> writes =
            new EnumMap<>(ClientOperation.Result.class);
    private long overlapped;
    private long linearizableReads;
    private long linearizableWrites;
    private long compareAndSets;
    private long endNanos = Long.MAX_VALUE;

    /// Does not count operations that begin later.
    public void stopCountingAt(long nanos) {
        endNanos = nanos;
    }

    @Override
    public void invoked(ClientOperation operation) {}

    @Override
    public void completed(ClientOperation operation) {
        if (operation.invokedNanos() > endNanos) return;
        (operation.isRead() ? reads : writes).merge(operation.result(), 1L, Long::sum);
        if (operation.overlapped()) overlapped++;
        if (operation.isLinearizable()) countLinearizable(operation);
    }

    /// Counts a transaction with all its runs as one read or write.
    public void transactionEnded(
            boolean onlyRead, ClientOperation.Result result, boolean overlappedAnother) {
        (onlyRead ? reads : writes).merge(result, 1L, Long::sum);
        if (overlappedAnother) overlapped++;
    }

    /// Counts the operations that can reveal a violation of linearizability.
    private void countLinearizable(ClientOperation operation) {
        boolean answered =
                operation.result() == ClientOperation.Result.OK
                        || operation.result() == ClientOperation.Result.MISMATCH;
        if (!answered) return;
        if (operation.isRead()) linearizableReads++;
        else linearizableWrites++;
        if (operation.kind() == ClientOperation.Kind.CAS) compareAndSets++;
    }

    public void add(OperationCounts other) {
        other.reads.forEach((result, count) -> reads.merge(result, count, Long::sum));
        other.writes.forEach((result, count) -> writes.merge(result, count, Long::sum));
        overlapped += other.overlapped;
        linearizableReads += other.linearizableReads;
        linearizableWrites += other.linearizableWrites;
        compareAndSets += other.compareAndSets;
    }

    public long reads(ClientOperation.Result result) {
        return reads.getOrDefault(result, 0L);
    }

    public long writes(ClientOperation.Result result) {
        return writes.getOrDefault(result, 0L);
    }

    public long allReads() {
        return sum(reads);
    }

    public long allWrites() {
        return sum(writes);
    }

    /// The share of reads that were answered; 0 if there were none.
    public double readSuccess() {
        return share(reads(ClientOperation.Result.OK), allReads());
    }

    /// The share of writes that were answered, including compare-and-sets that found another value.
    public double writeSuccess() {
        return share(
                writes(ClientOperation.Result.OK) + writes(ClientOperation.Result.MISMATCH),
                allWrites());
    }

    /// The share of operations that overlapped another one on the same key.
    public double overlapShare() {
        return share(overlapped, allReads() + allWrites());
    }

    /// Linearizable reads that were answered.
    public long linearizableReads() {
        return linearizableReads;
    }

    /// Answered writes to tables that support linearizable reads, including compare-and-sets.
    public long linearizableWrites() {
        return linearizableWrites;
    }

    /// Compare-and-sets that were answered.
    public long compareAndSets() {
        return compareAndSets;
    }

    private static double share(long part, long whole) {
        return whole == 0 ? 0 : (double) part / whole;
    }

    private static long sum(Map<ClientOperation.Result, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
