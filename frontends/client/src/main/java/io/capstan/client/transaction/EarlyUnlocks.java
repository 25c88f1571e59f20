package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Releases locks before their transaction ends. It keeps those of rows that the transaction has
/// written, or has locked for another reason too. What was read under a lock stays a read.
final class EarlyUnlocks {
    private final TransactionBuffer buffer;
    private final TransactionLocks locks;
    private final KeptRows kept;

    EarlyUnlocks(TransactionBuffer buffer, TransactionLocks locks, KeptRows kept) {
        this.buffer = buffer;
        this.locks = locks;
        this.kept = kept;
    }

    /// Takes back one request for each key.
    Promise<Promise.Nothing> undo(TableBuffer table, Collection<Bytes> keys) {
        List<Bytes> unused = new ArrayList<>();
        for (Bytes key : new TreeSet<>(keys)) {
            TableBuffer.LockedRow held = table.locked.get(key);
            if (held == null || --held.requests <= 0) unused.add(key);
        }
        return release(table, unused);
    }

    /// Releases the locks that are newer than this [mark][TransactionBuffer#lockMark].
    Promise<Promise.Nothing> undoSince(long mark) {
        if (buffer.lockMark() == mark) return Promise.done();
        return Promise.forEach(
                buffer.tables(),
                table -> {
                    List<Bytes> newer = new ArrayList<>();
                    for (Map.Entry<Bytes, TableBuffer.LockedRow> held :
                            table.locked.reversed().entrySet()) {
                        if (held.getValue().number <= mark) break;
                        newer.add(held.getKey());
                    }
                    return release(table, newer);
                });
    }

    private Promise<Promise.Nothing> release(TableBuffer table, List<Bytes> keys) {
        keys.removeIf(key -> table.writeOf(key) != null || kept.contains(table, key));
        for (Bytes key : keys) buffer.unlock(table, key);
        return locks.unlock(table.table.id(), keys);
    }
}
