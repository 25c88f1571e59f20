package io.capstan.sql.activity;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.activity.LockGroup.Status;
import io.capstan.sql.activity.SessionReport.Wait;
import io.capstan.sql.store.KvFreshness;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvStaging;
import io.capstan.sql.store.KvTickets;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction of the store that remembers its locks for its session's reports.
final class TrackedTransaction implements KvTransaction {
    private final KvTransaction store;
    private final SessionActivity session;
    private final KeyLog held = new KeyLog();
    private final KeyLog written = new KeyLog();
    private final KeyLog expected = new KeyLog();
    private boolean listed;
    private @Nullable TrackedLocks locks;

    TrackedTransaction(KvTransaction store, SessionActivity session) {
        this.store = store;
        this.session = session;
    }

    /// For any thread.
    List<LockGroup> lockGroups() {
        List<LockGroup> locks = new ArrayList<>(held.groups(Status.HELD));
        locks.addAll(written.groups(Status.WRITTEN));
        return locks;
    }

    @Override
    public List<@Nullable Bytes> lockAll(String keyspace, List<Bytes> keys, LockMode mode) {
        if (keys.isEmpty()) return store.lockAll(keyspace, keys, mode);
        List<Bytes> asked = List.copyOf(keys);
        Wait wait = new KeyLog.Entry(keyspace, asked.getFirst(), false).waitFor();
        // Also a call that fails or needs a thread may leave locks.
        list();
        session.beginWait(wait, () -> awaited(keyspace, asked, mode));
        try {
            List<@Nullable Bytes> values = store.lockAll(keyspace, keys, mode);
            for (Bytes key : asked) granted(keyspace, key, mode);
            endWait();
            return values;
        } catch (RuntimeException failure) {
            endWait();
            throw failure;
        }
    }

    private static List<LockGroup> awaited(String keyspace, List<Bytes> keys, LockMode mode) {
        var awaited = new KeyLog();
        for (Bytes key : keys) awaited.add(keyspace, key, mode.isExclusive());
        return awaited.groups(Status.AWAITED);
    }

    @Override
    public @Nullable Bytes lockNoWait(String keyspace, Bytes key, LockMode mode) {
        Bytes value = read(() -> store.lockNoWait(keyspace, key, mode));
        granted(keyspace, key, mode);
        return value;
    }

    @Override
    public void confirmLocks(String keyspace) {
        store.confirmLocks(keyspace);
    }

    @Override
    public void confirmLock(String keyspace, Bytes key) {
        store.confirmLock(keyspace, key);
    }

    private void granted(String keyspace, Bytes key, LockMode mode) {
        held.add(keyspace, key, mode.isExclusive());
        list();
    }

    @Override
    public KvLocks locks() {
        if (locks == null) locks = new TrackedLocks(store, held, this::list);
        return locks;
    }

    @Override
    public KvFreshness freshness() {
        return store.freshness();
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value) {
        store.put(keyspace, key, value);
        written.add(keyspace, key, true);
        list();
    }

    @Override
    public void delete(String keyspace, Bytes key) {
        store.delete(keyspace, key);
        written.add(keyspace, key, true);
        list();
    }

    @Override
    public void expect(String keyspace, Bytes key, @Nullable Bytes value) {
        store.expect(keyspace, key, value);
        expected.add(keyspace, key, false);
    }

    @Override
    public void requireFinalReads() {
        store.requireFinalReads();
    }

    @Override
    public void expectCatalog(String keyspace, Bytes key, @Nullable Bytes version) {
        store.expectCatalog(keyspace, key, version);
        expected.add(keyspace, key, false);
    }

    @Override
    public Optional<KvStaging> staging() {
        return store.staging();
    }

    @Override
    public long heapBytes() {
        return store.heapBytes();
    }

    @Override
    public void useCommitProtocol(CommitProtocol protocol) {
        store.useCommitProtocol(protocol);
    }

    @Override
    public void commit() {
        session.beginWait(Wait.COMMIT, this::neededByCommit);
        try {
            store.commit();
        } catch (RuntimeException failure) {
            endCommit();
            throw failure;
        }
        endCommit();
    }

    private void endCommit() {
        endWait();
        unlist();
    }

    private List<LockGroup> neededByCommit() {
        List<LockGroup> needed = new ArrayList<>(written.groups(Status.AWAITED));
        needed.addAll(expected.groups(Status.AWAITED));
        return needed;
    }

    @Override
    public void rollback() {
        store.rollback();
        unlist();
    }

    private void list() {
        if (!listed) session.add(this);
        listed = true;
    }

    private void unlist() {
        if (listed) session.remove(this);
        listed = false;
    }

    /// A call that is only suspended goes on waiting.
    private void endWait() {
        session.endWait();
        expected.restore(null);
    }

    /// A read settles the expectations, so the commit no longer needs their rows.
    private <T extends @Nullable Object> T read(Supplier<T> read) {
        expected.restore(null);
        return read.get();
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key) {
        return read(() -> store.get(keyspace, key));
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        expected.restore(null);
        return store.getAll(keyspace, keys);
    }

    @Override
    public List<@Nullable Bytes> getUnchecked(String keyspace, List<Bytes> keys, boolean newest) {
        return store.getUnchecked(keyspace, keys, newest);
    }

    @Override
    public void deleteUnchecked(String keyspace, Bytes key) {
        store.deleteUnchecked(keyspace, key);
    }

    @Override
    public KvPage scan(KvScan scan) {
        return read(() -> store.scan(scan));
    }

    @Override
    public KvPage readPage(KvScan scan, Bytes rowPrefix) {
        return read(() -> store.readPage(scan, rowPrefix));
    }

    @Override
    public List<@Nullable Bytes> getEntries(String keyspace, List<Bytes> keys, Bytes rowPrefix) {
        return read(() -> store.getEntries(keyspace, keys, rowPrefix));
    }

    @Override
    public void requireSameKeyspace(String name) {
        store.requireSameKeyspace(name);
    }

    @Override
    public Optional<KvTickets> takeTickets(String keyspace, Bytes key, int count) {
        return store.takeTickets(keyspace, key, count);
    }

    @Override
    public void requireAbsent(String keyspace, Bytes key) {
        store.requireAbsent(keyspace, key);
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return read(() -> store.scanVerified(scan));
    }

    @Override
    public boolean scansAtShards(String keyspace) {
        return store.scansAtShards(keyspace);
    }

    @Override
    public KvPendingPart startScan(String keyspace, RowsToRead.Part part) {
        return read(() -> store.startScan(keyspace, part));
    }

    @Override
    public void readBefore(long unixMillis) {
        store.readBefore(unixMillis);
    }

    @Override
    public long exportSnapshot() {
        return store.exportSnapshot();
    }

    @Override
    public void useSnapshot(long exported) {
        store.useSnapshot(exported);
    }

    @Override
    public Optional<KvSnapshot> holdSnapshot() {
        return store.holdSnapshot();
    }

    @Override
    public void beginStatement() {
        store.beginStatement();
    }

    @Override
    public int savepoint() {
        return store.savepoint();
    }

    /// The cluster keeps the later locks.
    @Override
    public void rollbackTo(int savepoint) {
        session.endWait();
        store.rollbackTo(savepoint);
    }
}
