package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row locks that an [optimistic][SqlTransaction#beOptimistic] statement has left to its
/// commit.
final class SkippedLocks {
    private boolean optimistic;
    private boolean hasSkippedLock;
    private boolean hasUnlockedRow;

    void beginStatement() {
        optimistic = false;
        hasSkippedLock = false;
        hasUnlockedRow = false;
    }

    void beOptimistic() {
        optimistic = true;
    }

    boolean isOptimistic() {
        return optimistic;
    }

    /// From here on the statement takes its locks and makes its checks. Returns false if it has
    /// skipped a lock, and so must start again.
    boolean stopBeingOptimistic() {
        optimistic = false;
        return !hasSkippedLock;
    }

    boolean skipsLock() {
        hasSkippedLock |= optimistic;
        return optimistic;
    }

    /// Notes the values of the keys whose locks it has skipped, and returns them.
    List<@Nullable Bytes> readUnlocked(List<@Nullable Bytes> values) {
        for (Bytes value : values) hasUnlockedRow |= value != null;
        return values;
    }

    boolean hasUnlockedRow() {
        return optimistic && hasUnlockedRow;
    }
}
