package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row locks that an [optimistic][SqlTransaction#beOptimistic] statement has left to its
/// commit.
final class SkippedLocks {
    private record Absent(String keyspace, List<Bytes> keys) {}

    private final List<Absent> assumedAbsent = new ArrayList<>(0);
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

    List<@Nullable Bytes> assumeAbsent(String keyspace, List<Bytes> keys) {
        hasSkippedLock = true;
        assumedAbsent.add(new Absent(keyspace, keys));
        return Collections.<@Nullable Bytes>nCopies(keys.size(), null);
    }

    void requireAtCommit(KvTransaction store) {
        for (Absent absent : assumedAbsent)
            for (Bytes key : absent.keys()) store.requireAbsent(absent.keyspace(), key);
        assumedAbsent.clear();
    }

    boolean hasUnlockedRow() {
        return optimistic && hasUnlockedRow;
    }
}
