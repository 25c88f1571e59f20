package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.Suspension;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The row locks that an [optimistic][RowLocker#beOptimistic] statement has left to its commit.
final class SkippedLocks {
    private record Absent(String keyspace, Bytes key) {}

    private final Set<Absent> assumedAbsent = new LinkedHashSet<>();
    private boolean onlyInserts;
    private boolean optimistic;
    private boolean hasSkippedLock;
    private boolean hasUnlockedRow;

    void beginStatement() {
        assumedAbsent.clear();
        optimistic = false;
        hasSkippedLock = false;
        hasUnlockedRow = false;
    }

    /// Begins a pass of the statement.
    void beOptimistic(boolean isPlainInsert) {
        assumedAbsent.clear();
        onlyInserts = isPlainInsert;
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

    boolean hasSkippedLock() {
        return hasSkippedLock;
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

    /// Whether the statement leaves even the search for duplicates to its commit.
    boolean assumesAbsence() {
        return optimistic && onlyInserts;
    }

    /// A key that comes twice may have been written meanwhile, which no commit would notice.
    List<@Nullable Bytes> assumeAbsent(String keyspace, List<Bytes> keys) {
        hasSkippedLock = true;
        for (Bytes key : keys)
            if (!assumedAbsent.add(new Absent(keyspace, key))) throw Suspension.NEEDS_THREAD;
        return Collections.<@Nullable Bytes>nCopies(keys.size(), null);
    }

    void requireAtCommit(KvTransaction store) {
        for (Absent absent : assumedAbsent) store.requireAbsent(absent.keyspace(), absent.key());
        assumedAbsent.clear();
    }

    boolean hasUnlockedRow() {
        return optimistic && hasUnlockedRow;
    }
}
