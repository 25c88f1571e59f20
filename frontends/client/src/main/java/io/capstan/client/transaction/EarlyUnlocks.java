package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.transaction.LockMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Releases or weakens locks before their transaction ends. It keeps those of rows that the
/// transaction has written, or has locked for another reason too. What was read under a lock stays
/// a read.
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
        return release(table, unused, new TreeSet<>());
    }

    /// Returns each lock to the mode that it had at this [mark][TransactionBuffer#lockMark].
    Promise<Promise.Nothing> undoSince(long mark) {
        if (buffer.lockMark() == mark) return Promise.done();
        return Promise.forEach(
                buffer.tables(),
                table -> {
                    Set<Bytes> changed = undoChanges(table, mark);
                    List<Bytes> newer = new ArrayList<>();
                    for (Map.Entry<Bytes, TableBuffer.LockedRow> held :
                            table.locked.reversed().entrySet()) {
                        if (held.getValue().number <= mark) break;
                        newer.add(held.getKey());
                    }
                    return release(table, newer, changed);
                });
    }

    private Set<Bytes> undoChanges(TableBuffer table, long mark) {
        Set<Bytes> changed = new TreeSet<>();
        while (!table.lockChanges.isEmpty() && table.lockChanges.getLast().number() > mark) {
            TableBuffer.LockChange change = table.lockChanges.removeLast();
            TableBuffer.LockedRow held = table.locked.get(change.key());
            if (change.before() == null) kept.remove(table, change.key());
            else if (held != null
                    && (change.before().isExclusive() || table.writeOf(change.key()) == null))
                held.weaken(change.before());
            changed.add(change.key());
        }
        return changed;
    }

    /// Releases these locks however often they were taken, and forgets what was read under them.
    Promise<Promise.Nothing> forget(TableBuffer table, Collection<Bytes> keys) {
        List<Bytes> held = new ArrayList<>();
        for (Bytes key : keys) {
            if (table.writeOf(key) != null) continue;
            if (table.locked.containsKey(key)) held.add(key);
            table.versions.remove(key);
        }
        return release(table, held, new TreeSet<>());
    }

    /// Makes the exclusive locks among these shared.
    Promise<Promise.Nothing> weaken(TableBuffer table, Collection<Bytes> keys) {
        Set<Bytes> changed = new TreeSet<>();
        for (Bytes key : keys) {
            TableBuffer.LockedRow held = table.locked.get(key);
            if (held == null || !held.mode().isExclusive() || table.writeOf(key) != null) continue;
            held.weaken(LockMode.SHARED);
            changed.add(key);
        }
        return release(table, List.of(), changed);
    }

    /// Unlocks the `unused` keys, and tells the leaders what remains of them and of the `changed`.
    private Promise<Promise.Nothing> release(
            TableBuffer table, List<Bytes> unused, Set<Bytes> changed) {
        for (Bytes key : unused) {
            if (table.writeOf(key) != null) continue;
            buffer.unlock(table, key);
            changed.add(key);
        }
        List<Bytes> free = new ArrayList<>();
        Map<LockMode, List<Bytes>> weaker = new TreeMap<>();
        for (Bytes key : changed) {
            TableBuffer.LockedRow held = table.locked.get(key);
            if (held == null && !kept.contains(table, key)) free.add(key);
            else
                weaker.computeIfAbsent(
                                held == null ? LockMode.KEY_SHARED : held.mode(),
                                mode -> new ArrayList<>())
                        .add(key);
        }
        TableId id = table.table.id();
        return locks.unlock(id, free)
                .then(done ->
                        Promise.forEach(
                                List.copyOf(weaker.entrySet()),
                                same -> locks.weaken(id, same.getValue(), same.getKey())));
    }
}
