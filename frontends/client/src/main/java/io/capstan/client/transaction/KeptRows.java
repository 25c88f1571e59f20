package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.transaction.TransactionLimits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/// The rows that a transaction has locked with [LockMode#KEY_SHARED].
///
/// Others may change them, so the transaction does not know their values, and its commit cannot
/// check their versions. In case a leader has lost the locks, it takes them again just before its
/// commit, and fails if a row is gone.
final class KeptRows {
    private final Map<TableBuffer, SortedSet<Bytes>> keysByTable = new LinkedHashMap<>();
    private final TransactionBuffer buffer;
    private int count;

    KeptRows(TransactionBuffer buffer) {
        this.buffer = buffer;
    }

    boolean isEmpty() {
        return count == 0;
    }

    boolean contains(TableBuffer table, Bytes key) {
        SortedSet<Bytes> kept = keysByTable.get(table);
        return kept != null && kept.contains(key);
    }

    void add(TableBuffer table, Collection<Bytes> keys) {
        SortedSet<Bytes> kept = keysByTable.computeIfAbsent(table, unused -> new TreeSet<>());
        for (Bytes key : keys) {
            if (!kept.add(key)) continue;
            count++;
            buffer.noteLockChange(table, key, null);
        }
        if (count > TransactionLimits.MAX_ROWS)
            throw new TransactionFailure(
                    ErrorCode.TRANSACTION_TOO_LARGE,
                    "a transaction locks at most "
                            + TransactionLimits.MAX_ROWS
                            + " rows; split it");
    }

    void remove(TableBuffer table, Bytes key) {
        if (Objects.requireNonNull(keysByTable.get(table)).remove(key)) count--;
    }

    Promise<Nothing> confirm(TransactionReads reads) {
        return Promise.forEach(
                List.copyOf(keysByTable.entrySet()),
                kept -> reads.requireKept(kept.getKey().table, kept.getValue()));
    }
}
