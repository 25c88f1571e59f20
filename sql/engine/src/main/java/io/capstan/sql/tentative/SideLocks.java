package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvTransaction;
import java.util.List;

/// The further uses of locks in a [SideTransaction]. Nobody changes a schema on a side, so its
/// shared table locks need not exist.
record SideLocks(KvLocks journal, SideRows rows) implements KvLocks {
    @Override
    public boolean reserve(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        SideTransaction.requireLockable(key);
        return journal.reserve(
                rows.tableOf(keyspace), rows.journalKeys(keyspace, List.of(key)).getFirst(), mode);
    }

    @Override
    public void undo(String keyspace, List<Bytes> keys) {
        journal.undo(rows.tableOf(keyspace), rows.journalKeys(keyspace, keys));
    }

    @Override
    public void release(String keyspace, List<Bytes> keys) {
        journal.release(rows.tableOf(keyspace), rows.journalKeys(keyspace, keys));
    }

    @Override
    public void weaken(String keyspace, List<Bytes> keys) {
        journal.weaken(rows.tableOf(keyspace), rows.journalKeys(keyspace, keys));
    }

    @Override
    public long mark() {
        return journal.mark();
    }

    @Override
    public void undoSince(long mark) {
        journal.undoSince(mark);
    }

    @Override
    public void onlyHold() {
        journal.onlyHold();
    }

    @Override
    public void requireLocksOfAbsentKeys() {
        journal.requireLocksOfAbsentKeys();
    }

    @Override
    public Sharing share(SharedKeys keys) {
        return Sharing.HELD_THROUGHOUT;
    }

    @Override
    public void unshare(SharedKeys keys) {}

    @Override
    public long lingerMillis() {
        return 0;
    }
}
