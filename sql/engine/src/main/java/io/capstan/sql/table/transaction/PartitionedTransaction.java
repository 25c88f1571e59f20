package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.store.KvFreshness;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvStaging;
import io.capstan.sql.store.KvTickets;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A transaction that takes the engine's keys, and stores those of directory tables as
/// [PartitionedKeys].
final class PartitionedTransaction implements KvTransaction {
    private KvTransaction store;
    private boolean hasOnlyRead = true;

    PartitionedTransaction(KvTransaction store) {
        this.store = store;
    }

    boolean hasOnlyRead() {
        return hasOnlyRead;
    }

    /// Goes on in another transaction of the store, with the same savepoints: without writes there
    /// is only one.
    void replace(KvTransaction next) {
        Invariant.check(hasOnlyRead, "a transaction with writes or locks is replaced");
        store.rollback();
        store = next;
        var _ = next.savepoint();
    }

    private static List<Bytes> stored(String keyspace, List<Bytes> keys) {
        return KeyspaceNames.isDirectory(keyspace)
                ? keys.stream().map(key -> PartitionedKeys.stored(keyspace, key)).toList()
                : keys;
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
        return store.holdSnapshot()
                .map(held ->
                        new KvSnapshot() {
                            @Override
                            public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
                                return held.getAll(keyspace, stored(keyspace, keys));
                            }

                            @Override
                            public void resume() {
                                held.resume();
                            }
                        });
    }

    @Override
    public void beginStatement() {
        store.beginStatement();
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key) {
        return store.get(keyspace, PartitionedKeys.stored(keyspace, key));
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        return store.getAll(keyspace, stored(keyspace, keys));
    }

    @Override
    public List<@Nullable Bytes> getUnchecked(String keyspace, List<Bytes> keys, boolean newest) {
        return store.getUnchecked(keyspace, stored(keyspace, keys), newest);
    }

    @Override
    public void deleteUnchecked(String keyspace, Bytes key) {
        hasOnlyRead = false;
        store.deleteUnchecked(keyspace, PartitionedKeys.stored(keyspace, key));
    }

    @Override
    public KvPage scan(KvScan scan) {
        return PartitionedScan.read(scan, store::scan);
    }

    /// In a directory table the keys of other indexes lie between those of the scan.
    @Override
    public boolean scansAtShards(String keyspace) {
        return !KeyspaceNames.isDirectory(keyspace) && store.scansAtShards(keyspace);
    }

    @Override
    public KvPendingPart startScan(String keyspace, RowsToRead.Part part) {
        return store.startScan(keyspace, part);
    }

    /// A page of a directory table takes several reads, which only a thread can make.
    @Override
    public KvPage readPage(KvScan scan, Bytes rowPrefix) {
        return KeyspaceNames.isDirectory(scan.keyspace())
                ? scan(scan)
                : store.readPage(scan, rowPrefix);
    }

    @Override
    public List<@Nullable Bytes> getEntries(String keyspace, List<Bytes> keys, Bytes rowPrefix) {
        return KeyspaceNames.isDirectory(keyspace)
                ? getAll(keyspace, keys)
                : store.getEntries(keyspace, keys, rowPrefix);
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
        store.requireAbsent(keyspace, PartitionedKeys.stored(keyspace, key));
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return PartitionedScan.read(scan, store::scanVerified);
    }

    @Override
    public List<@Nullable Bytes> lockAll(String keyspace, List<Bytes> keys, LockMode mode) {
        hasOnlyRead = false;
        return store.lockAll(keyspace, stored(keyspace, keys), mode);
    }

    @Override
    public @Nullable Bytes lockNoWait(String keyspace, Bytes key, LockMode mode) {
        hasOnlyRead = false;
        return store.lockNoWait(keyspace, PartitionedKeys.stored(keyspace, key), mode);
    }

    @Override
    public void confirmLocks(String keyspace) {
        store.confirmLocks(keyspace);
    }

    @Override
    public void confirmLock(String keyspace, Bytes key) {
        store.confirmLock(keyspace, PartitionedKeys.stored(keyspace, key));
    }

    /// It takes stored keys.
    @Override
    public KvLocks locks() {
        return store.locks();
    }

    @Override
    public KvFreshness freshness() {
        return store.freshness();
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value) {
        hasOnlyRead = false;
        store.put(keyspace, PartitionedKeys.stored(keyspace, key), value);
    }

    @Override
    public void delete(String keyspace, Bytes key) {
        hasOnlyRead = false;
        store.delete(keyspace, PartitionedKeys.stored(keyspace, key));
    }

    @Override
    public void expect(String keyspace, Bytes key, @Nullable Bytes value) {
        store.expect(keyspace, PartitionedKeys.stored(keyspace, key), value);
    }

    @Override
    public void requireFinalReads() {
        store.requireFinalReads();
    }

    @Override
    public void expectCatalog(String keyspace, Bytes key, @Nullable Bytes version) {
        store.expectCatalog(keyspace, key, version);
    }

    @Override
    public Optional<KvStaging> staging() {
        return store.staging().map(PartitionedStaging::new);
    }

    @Override
    public long heapBytes() {
        return store.heapBytes();
    }

    @Override
    public int savepoint() {
        return store.savepoint();
    }

    @Override
    public void rollbackTo(int savepoint) {
        store.rollbackTo(savepoint);
    }

    @Override
    public void useCommitProtocol(CommitProtocol protocol) {
        store.useCommitProtocol(protocol);
    }

    @Override
    public void commit() {
        store.commit();
    }

    @Override
    public void rollback() {
        store.rollback();
    }
}
