package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// FOR UPDATE and DELETE. The writer of a child locks the index entry that its foreign key refers
/// to, not the parent's row. So these entries are locked with the row, which holds up new children
/// and waits for those that are not committed.
///
/// Row and entries are one lock in PostgreSQL. To wait for one while holding the other would
/// deadlock with every transaction that adds a child and updates its parent.
record ParentLocks(StoredTable table, RowStore store, TableContext context) {
    /// More rows are locked without that care, which takes two requests for each.
    private static final int MAX_CAREFUL_ROWS = 16;

    /// The same after so many waits for one row, so that it is not passed over for ever.
    private static final int MAX_ROUNDS = 20;

    private static final RowLock TRY_ROW = new RowLock(true, true, RowLock.WaitPolicy.SKIP_LOCKED);
    private static final RowLock TRY_ENTRY = new RowLock(true, RowLock.WaitPolicy.SKIP_LOCKED);

    /// The newest values of the rows; null for one that is absent or skipped.
    List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        if (!hasEntries()) return store.lock(keys, lock);
        boolean skips = lock.waitPolicy() == RowLock.WaitPolicy.SKIP_LOCKED;
        if (lock.waitPolicy() == RowLock.WaitPolicy.NOWAIT
                || (!skips && keys.size() > MAX_CAREFUL_ROWS)) return lockInTurn(keys, lock);
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) values.add(skips ? tryLock(key) : await(key, lock));
        return values;
    }

    /// The children of an available parent lock nothing, and its deletion must need no majority.
    private boolean hasEntries() {
        return !table.referencedKeys().isEmpty() && !table.definition().hasCells();
    }

    void undoLock(Bytes key) {
        List<Bytes> keys = new ArrayList<>(List.of(key));
        if (hasEntries()) {
            // Only a lock is sure to return the newest row. This one needs no request.
            keys.addAll(entriesOf(key, store.lock(List.of(key), RowLock.FOR_DELETE).getFirst()));
            store.undoLock(List.of(key));
        }
        store.undoLock(keys);
    }

    private List<@Nullable Bytes> lockInTurn(List<Bytes> keys, RowLock lock) {
        List<@Nullable Bytes> values = store.lock(keys, lock);
        List<Bytes> entries = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) entries.addAll(entriesOf(keys.get(i), values.get(i)));
        var _ = store.lock(entries, new RowLock(true, lock.waitPolicy()));
        return values;
    }

    private @Nullable Bytes tryLock(Bytes key) {
        Bytes value = store.lock(List.of(key), TRY_ROW).getFirst();
        return completeOrUndo(key, value) == null ? value : null;
    }

    private @Nullable Bytes await(Bytes key, RowLock lock) {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            Bytes value = store.lock(List.of(key), lock).getFirst();
            Bytes busy = completeOrUndo(key, value);
            if (busy == null) return value;
            boolean exists = store.lock(List.of(busy), RowLock.FOR_WRITE).getFirst() != null;
            value = tryLock(key);
            store.undoLock(List.of(busy));
            if (value != null) return value;
            if (!exists) break;
        }
        return lockInTurn(List.of(key), lock).getFirst();
    }

    /// Locks the entries of a locked row. If one is not free, unlocks all and returns that one.
    private @Nullable Bytes completeOrUndo(Bytes key, @Nullable Bytes value) {
        List<Bytes> locked = new ArrayList<>(List.of(key));
        for (Bytes entry : entriesOf(key, value)) {
            RowLock lock =
                    store.locksWithoutRisk(entry, RowLock.FOR_WRITE)
                            ? RowLock.FOR_WRITE
                            : TRY_ENTRY;
            if (store.lock(List.of(entry), lock).getFirst() == null && lock.equals(TRY_ENTRY)) {
                store.undoLock(locked);
                return entry;
            }
            locked.add(entry);
        }
        return null;
    }

    private List<Bytes> entriesOf(Bytes key, @Nullable Bytes value) {
        if (value == null) return List.of();
        @Nullable Object[] row = table.decode(key, value, context);
        List<Bytes> entries = new ArrayList<>();
        for (KeyFormat index : table.referencedKeys()) {
            @Nullable Object[] parts =
                    index.parts().stream()
                            .map(part -> row[table.definition().position(part.column())])
                            .toArray();
            if (!Arrays.asList(parts).contains(null)) entries.add(index.key(parts));
        }
        return entries;
    }
}
