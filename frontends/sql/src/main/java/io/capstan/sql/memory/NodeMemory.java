package io.capstan.sql.memory;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/// The budget of all sessions of a node: the setting `sql.memory`. Many threads call it at once.
///
/// The last eighth is a reserve for small statements. A session may take an eighth of what is left
/// of it. With a budget of 320 MiB, large statements stop at 280 MiB. The next session can still
/// get 5 MiB, and once the reserve is half used, 2.5 MiB.
public final class NodeMemory {
    /// Counts nothing and refuses nothing.
    public static final NodeMemory UNLIMITED = new NodeMemory(Long.MAX_VALUE / 2, _ -> 0);

    private static final int RESERVE_DIVISOR = 8;

    private final long limitBytes;
    private final Optional<TemporaryFiles> files;
    private final LongUnaryOperator addAndGetUsedBytes;

    /// A node without temporary files.
    public NodeMemory(long limitBytes, LongUnaryOperator addAndGetUsedBytes) {
        this(limitBytes, addAndGetUsedBytes, Optional.empty());
    }

    /// `addAndGetUsedBytes` changes a counter atomically. Pure code cannot create one.
    public NodeMemory(
            long limitBytes, LongUnaryOperator addAndGetUsedBytes, Optional<TemporaryFiles> files) {
        this.files = files;
        this.limitBytes = limitBytes;
        this.addAndGetUsedBytes = addAndGetUsedBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return addAndGetUsedBytes.applyAsLong(0);
    }

    Optional<TemporaryFiles> files() {
        return files;
    }

    /// What large statements can still get.
    long freeBytes() {
        return Math.max(0, reserveStartBytes() - usedBytes());
    }

    boolean tryTake(long bytes) {
        return tryTakeUpTo(reserveStartBytes(), bytes);
    }

    /// `takenBytes`: what the session already has from the reserve.
    boolean tryTakeFromReserve(long bytes, long takenBytes) {
        long leftBytes = limitBytes - Math.max(reserveStartBytes(), usedBytes());
        return takenBytes + bytes <= leftBytes / RESERVE_DIVISOR && tryTakeUpTo(limitBytes, bytes);
    }

    private long reserveStartBytes() {
        return limitBytes - limitBytes / RESERVE_DIVISOR;
    }

    /// Looks first, so that a huge request does not push others over the limit for a moment.
    private boolean tryTakeUpTo(long maxBytes, long bytes) {
        if (usedBytes() + bytes > maxBytes) return false;
        if (addAndGetUsedBytes.applyAsLong(bytes) <= maxBytes) return true;
        add(-bytes);
        return false;
    }

    /// Counts bytes whatever the limit is, or returns them if the number is negative.
    void add(long bytes) {
        var _ = addAndGetUsedBytes.applyAsLong(bytes);
    }

    SqlException refusal(long sessionBytes) {
        return new SqlException(
                        SqlState.OUT_OF_MEMORY, "out of memory: the node's sql.memory is used up")
                .withDetail(
                        SqlErrors.format(
                                "This session needs at least %s kB. All sessions of the node hold"
                                        + " %s kB of %s kB.",
                                sessionBytes >> 10, usedBytes() >> 10, limitBytes >> 10))
                .withHint(
                        "Retry when other statements, cursors or transactions have ended, or raise"
                                + " the node's setting sql.memory.");
    }
}
