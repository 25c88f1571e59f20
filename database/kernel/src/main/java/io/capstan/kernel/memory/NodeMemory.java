package io.capstan.kernel.memory;

import io.capstan.core.Internal;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The heap that a node's SQL sessions, gateways, sagas and applied entries may hold together, or a
/// [part][#part] of that. Many threads call it at once. Holders use a [MemoryAccount].
///
/// The last eighth is a reserve for small requests. A holder may take an eighth of what is left of
/// it. With a budget of 320 MiB, large requests stop at 280 MiB. The next holder can still get 5
/// MiB, and once the reserve is half used, 2.5 MiB.
///
/// Invariant: the result of a log entry never depends on it, because replicas would diverge.
@Internal
public final class NodeMemory {
    /// Counts nothing and refuses nothing.
    public static final NodeMemory UNLIMITED = new NodeMemory(Long.MAX_VALUE / 2, bytes -> 0);

    private static final int RESERVE_DIVISOR = 8;

    private final long limitBytes;
    private final LongUnaryOperator addAndGetUsedBytes;
    private final @Nullable NodeMemory whole;

    /// `addAndGetUsedBytes` changes a counter atomically. Pure code cannot create one.
    public NodeMemory(long limitBytes, LongUnaryOperator addAndGetUsedBytes) {
        this(limitBytes, addAndGetUsedBytes, null);
    }

    private NodeMemory(
            long limitBytes, LongUnaryOperator addAndGetUsedBytes, @Nullable NodeMemory whole) {
        this.limitBytes = limitBytes;
        this.addAndGetUsedBytes = addAndGetUsedBytes;
        this.whole = whole;
    }

    /// A budget that only one thread at a time uses.
    public static NodeMemory ofOneThread(long limitBytes) {
        long[] usedBytes = {0};
        return new NodeMemory(limitBytes, bytes -> usedBytes[0] += bytes);
    }

    /// A budget with a limit and a counter of its own, whose bytes count in this one too.
    public NodeMemory part(long maxBytes, LongUnaryOperator addAndGetBytes) {
        return new NodeMemory(maxBytes, addAndGetBytes, this);
    }

    public MemoryAccount openAccount() {
        return new MemoryAccount(this);
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return addAndGetUsedBytes.applyAsLong(0);
    }

    /// What large requests can still get.
    public long freeBytes() {
        return whole == null ? ownFreeBytes() : Math.min(ownFreeBytes(), whole.freeBytes());
    }

    /// Whether this is a part that has more room than the node's whole budget.
    public boolean isLimitedByWhole() {
        return freeBytes() < ownFreeBytes();
    }

    private long ownFreeBytes() {
        return Math.max(0, reserveStartBytes() - usedBytes());
    }

    public boolean tryTake(long bytes) {
        return tryTakeUpTo(reserveStartBytes(), bytes)
                && keepIf(whole == null || whole.tryTake(bytes), bytes);
    }

    /// `takenBytes`: what the holder already has from the reserve.
    public boolean tryTakeFromReserve(long bytes, long takenBytes) {
        long leftBytes = limitBytes - Math.max(reserveStartBytes(), usedBytes());
        return takenBytes + bytes <= leftBytes / RESERVE_DIVISOR
                && tryTakeUpTo(limitBytes, bytes)
                && keepIf(whole == null || whole.tryTakeFromReserve(bytes, takenBytes), bytes);
    }

    /// What large requests can get in all.
    public long reserveStartBytes() {
        return limitBytes - limitBytes / RESERVE_DIVISOR;
    }

    /// Looks first, so that a huge request does not push others over the limit for a moment.
    private boolean tryTakeUpTo(long maxBytes, long bytes) {
        return usedBytes() + bytes <= maxBytes
                && keepIf(addAndGetUsedBytes.applyAsLong(bytes) <= maxBytes, bytes);
    }

    private boolean keepIf(boolean fits, long bytes) {
        if (!fits) count(-bytes);
        return fits;
    }

    /// Counts bytes whatever the limit is, or returns them if the number is negative.
    public void add(long bytes) {
        count(bytes);
        if (whole != null) whole.add(bytes);
    }

    private void count(long bytes) {
        long unused = addAndGetUsedBytes.applyAsLong(bytes);
    }
}
