package io.capstan.sql.activity;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Takes the locks that a transaction releases early out of its [KeyLog].
final class TrackedLocks implements KvLocks {
    /// After a rollback to an older savepoint, the released locks are still shown.
    private static final int MAX_MARKS = 64;

    private record Mark(long number, KeyLog.@Nullable Link state) {}

    private final KvTransaction store;
    private final KeyLog held;
    private final Runnable beforeLock;
    private final List<Mark> marks = new ArrayList<>();

    TrackedLocks(KvTransaction store, KeyLog held, Runnable beforeLock) {
        this.beforeLock = beforeLock;
        this.store = store;
        this.held = held;
    }

    @Override
    public void undo(String keyspace, List<Bytes> keys) {
        store.locks().undo(keyspace, keys);
        for (Bytes key : keys) held.remove(keyspace, key);
    }

    @Override
    public void release(String keyspace, List<Bytes> keys) {
        store.locks().release(keyspace, keys);
        held.lower(keyspace, keys, false);
    }

    @Override
    public void weaken(String keyspace, List<Bytes> keys) {
        store.locks().weaken(keyspace, keys);
        held.lower(keyspace, keys, true);
    }

    @Override
    public long newestLockedVersion() {
        return store.locks().newestLockedVersion();
    }

    @Override
    public long mark() {
        if (marks.size() == MAX_MARKS) marks.removeFirst();
        marks.add(new Mark(store.locks().mark(), held.state()));
        return marks.getLast().number();
    }

    @Override
    public void undoSince(long mark) {
        store.locks().undoSince(mark);
        marks.removeIf(later -> later.number() > mark);
        if (!marks.isEmpty()) held.restore(marks.getLast().state());
    }

    @Override
    public boolean reserve(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        beforeLock.run();
        return store.locks().reserve(keyspace, key, mode);
    }

    @Override
    public boolean reserveUnchanged(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        beforeLock.run();
        return store.locks().reserveUnchanged(keyspace, key, mode);
    }

    @Override
    public void requireLocksOfAbsentKeys() {
        store.locks().requireLocksOfAbsentKeys();
    }

    @Override
    public void onlyHold() {
        store.locks().onlyHold();
    }

    @Override
    public Sharing share(SharedKeys keys) {
        return store.locks().share(keys);
    }

    @Override
    public void unshare(SharedKeys keys) {
        store.locks().unshare(keys);
    }

    @Override
    public void exposeShared(String keyspace, int oid) {
        store.locks().exposeShared(keyspace, oid);
    }

    @Override
    public long lingerMillis() {
        return store.locks().lingerMillis();
    }
}
