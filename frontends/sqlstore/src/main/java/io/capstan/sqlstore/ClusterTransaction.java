package io.capstan.sqlstore;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.LockedRows;
import io.capstan.client.transaction.PendingPart;
import io.capstan.client.transaction.Savepoint;
import io.capstan.client.transaction.ScanPage;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.Replacements;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.store.KvFreshness;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvStaging;
import io.capstan.sql.store.KvTickets;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.LockOwner;
import io.capstan.sqlstore.ExpectedRowChecks.Expected;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction of the cluster in the form that the SQL engine uses.
///
/// On the event loop it reads and locks keys, commits and rolls back, by [suspending][StepWaiter]
/// the caller. All else that waits needs a thread, which [Keyspaces#call] sees to.
final class ClusterTransaction implements KvTransaction {
    private record Lock(String keyspace, List<Bytes> keys, KvTransaction.LockMode mode) {}

    /// A savepoint, and the write that it keeps from before staging.
    private static final long SAVEPOINT_BYTES = 128;

    private final Transaction transaction;
    private final Keyspaces keyspaces;
    private final TransactionTables tables;
    private final TransactionShards shards;
    private final StepWaiter waiter;
    private final ExpectedRowChecks expectations;
    private final ClusterStaging staging;
    private final ClusterLocks locks;
    private final ClusterFreshness freshness;
    private final List<Savepoint> savepoints = new ArrayList<>();
    private final DroppingWrites drops = new DroppingWrites();
    private final Runnable onWrite;
    private final LockModes lockModes;
    private boolean needsNewSavepoint = true;
    private boolean hasWritten;
    private boolean hasLocked;

    ClusterTransaction(
            Transaction transaction,
            Isolation isolation,
            Keyspaces keyspaces,
            VersionCopies copies,
            RememberedProofs proofs,
            LockModes lockModes,
            NodeLocks nodeLocks,
            @Nullable LockOwner owner,
            StepWaiter waiter,
            Runnable onWrite) {
        this.onWrite = onWrite;
        this.lockModes = lockModes;
        this.transaction = transaction;
        this.keyspaces = keyspaces;
        tables = new TransactionTables(keyspaces);
        this.waiter = waiter;
        shards = new TransactionShards(copies, tables, keyspaces.leases);
        expectations =
                new ExpectedRowChecks(
                        transaction, isolation, tables, shards, proofs, waiter, keyspaces.version);
        staging = new ClusterStaging(transaction, keyspaces, tables, waiter, this::noteWrite);
        locks =
                new ClusterLocks(
                        transaction, keyspaces, tables, waiter, lockModes, nodeLocks, owner);
        freshness = new ClusterFreshness(transaction, keyspaces, copies, waiter);
        // Otherwise each read under READ COMMITTED would have a snapshot of its own.
        transaction.beginStatement();
    }

    @Override
    public void readBefore(long unixMillis) {
        useSnapshot(HybridTime.ofMillis(Math.max(2, unixMillis)).previous().value());
    }

    @Override
    public long exportSnapshot() {
        return transaction.snapshotTime().value();
    }

    @Override
    public void useSnapshot(long exported) {
        keyspaces.runOnAnyThread(() -> transaction.readAt(new HybridTime(exported)));
    }

    @Override
    public Optional<KvSnapshot> holdSnapshot() {
        var held = transaction.holdSnapshot();
        return Optional.of(
                new KvSnapshot() {
                    @Override
                    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
                        return valuesOf(
                                keys,
                                keyspaces.call(() ->
                                        waiter.await(
                                                transaction.getAllAtAsync(
                                                        held, tables.get(keyspace), keys))));
                    }

                    @Override
                    public void resume() {
                        transaction.resume(held);
                    }
                });
    }

    @Override
    public void beginStatement() {
        waiter.forgetSuspended();
        transaction.beginStatement();
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key) {
        return getAll(keyspace, List.of(key)).getFirst();
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        return getEntries(keyspace, keys, Bytes.EMPTY);
    }

    @Override
    public List<@Nullable Bytes> getEntries(String keyspace, List<Bytes> keys, Bytes rowPrefix) {
        staging.makeRoom(keyspace, keys.size());
        // Not through `suspendable`: a suspension pays for every frame that it leaves.
        try {
            Map<Bytes, Row> rows = verifyAndRead(keyspace, keys, rowPrefix);
            waiter.forgetSuspended();
            return valuesOf(keys, rows);
        } catch (CapstanException failure) {
            throw keyspaces.translate(failure);
        }
    }

    /// The engine reads the key that never exists only to verify what it expects. The shard that it
    /// has used last can do that too.
    private Map<Bytes, Row> verifyAndRead(String keyspace, List<Bytes> keys, Bytes rowPrefix) {
        if (KeyspaceNames.belongsToSql(keyspace)
                && keys.equals(List.of(StoredCatalog.PREFIX))
                && shards.leavesFirstShard(keyspace))
            return expectations.verifyAndRead(keyspace, List.of(), Bytes.EMPTY);
        if (!keys.isEmpty()) shards.visit(keyspace, keys.getFirst());
        return expectations.verifyAndRead(keyspace, keys, rowPrefix);
    }

    @Override
    public List<@Nullable Bytes> getUnchecked(String keyspace, List<Bytes> keys, boolean newest) {
        return valuesOf(
                keys,
                keyspaces.call(() ->
                        waiter.await(
                                transaction.getUncheckedAsync(
                                        tables.get(keyspace), keys, newest))));
    }

    @Override
    public void deleteUnchecked(String keyspace, Bytes key) {
        delete(keyspace, key);
        keyspaces.runOnAnyThread(() -> transaction.leaveUnchecked(tables.get(keyspace), key));
    }

    @Override
    public KvPage scan(KvScan scan) {
        waiter.requireThread();
        return readPage(scan, Bytes.EMPTY);
    }

    @Override
    public KvPage readPage(KvScan scan, Bytes rowPrefix) {
        visit(scan);
        ScanPage page = suspendable(() -> expectations.verifyAndScan(scan, rowPrefix));
        return ScanConversions.of(scan, page.rows(), page.more());
    }

    @Override
    public void requireSameKeyspace(String name) {
        keyspaces.runOnAnyThread(() -> tables.requireSame(name));
    }

    @Override
    public Optional<KvTickets> takeTickets(String keyspace, Bytes key, int count) {
        if (!keyspaces.version.has(Feature.READ_EXTRAS)) return Optional.empty();
        TransactionResult.RowsRead read =
                suspendable(() ->
                        waiter.await(
                                key,
                                () ->
                                        transaction.takeTicketsAsync(
                                                tables.get(keyspace), key, count)));
        var taken = (ReadExtra.Tickets) read.extra().orElseThrow();
        return Optional.of(
                new KvTickets(
                        taken.series(),
                        taken.first(),
                        read.rows().isEmpty() ? null : read.rows().getFirst().value()));
    }

    @Override
    public void requireAbsent(String keyspace, Bytes key) {
        keyspaces.runOnAnyThread(
                () -> transaction.requireVersion(tables.get(keyspace), key, HybridTime.ZERO));
    }

    @Override
    public boolean scansAtShards(String keyspace) {
        return true;
    }

    @Override
    public KvPendingPart startScan(String keyspace, RowsToRead.Part part) {
        shards.visit(keyspace, part.span().from());
        PendingPart pending =
                read(keyspace, table -> waiter.await(transaction.startPartAsync(table, part)));
        return () ->
                keyspaces
                        .call(() -> waiter.await(transaction.takePartAsync(pending)))
                        .map(read -> ScanConversions.withoutCopies(keyspace, read));
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        visit(scan);
        ScanPage page =
                read(
                        scan.keyspace(),
                        table ->
                                transaction.checkedPage(
                                        table,
                                        scan.from(),
                                        scan.to(),
                                        ScanConversions.limit(scan),
                                        ScanConversions.start(scan)));
        return ScanConversions.of(scan, page.rows(), page.more());
    }

    @Override
    public List<@Nullable Bytes> lockAll(
            String keyspace, List<Bytes> keys, KvTransaction.LockMode mode) {
        return lockKeys(keyspace, keys, mode, WaitPolicy.WAIT);
    }

    @Override
    public @Nullable Bytes lockNoWait(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        waiter.requireThread();
        return lockKeys(keyspace, List.of(key), mode, WaitPolicy.NOWAIT).getFirst();
    }

    @Override
    public void confirmLocks(String keyspace) {
        read(keyspace, table -> waiter.await(transaction.confirmLocksAsync(table)));
    }

    @Override
    public void confirmLock(String keyspace, Bytes key) {
        read(keyspace, table -> waiter.await(transaction.confirmLockAsync(table, key)));
    }

    private List<@Nullable Bytes> lockKeys(
            String keyspace, List<Bytes> keys, KvTransaction.LockMode mode, WaitPolicy policy) {
        staging.makeRoom(keyspace, keys.size());
        if (mode == KvTransaction.LockMode.KEY_SHARED)
            transaction.recognizeReplacements(Replacements::isMarked);
        var clusterMode = lockModes.of(mode);
        if (!keys.isEmpty()) shards.visit(keyspace, keys.getFirst());
        LockedRows locked =
                suspendable(() -> {
                    if (!staging.hasStaged()
                            && keys.size() == 1
                            && mode != KvTransaction.LockMode.KEY_SHARED
                            && policy == WaitPolicy.WAIT)
                        expectations.verifyAndTryLock(
                                keyspace, keys.getFirst(), clusterMode, !hasLocked && !hasWritten);
                    expectations.verify();
                    Table table = tables.get(keyspace);
                    hasLocked = true;
                    return waiter.await(
                            new Lock(keyspace, keys, mode),
                            () -> transaction.lockRowsAsync(table, keys, clusterMode, policy));
                });
        keys.forEach(key -> shards.lock(keyspace, key));
        locks.noteLocked(locked.rows().values());
        return valuesOf(keys, locked.rows());
    }

    private <T> T suspendable(Supplier<T> steps) {
        T result = keyspaces.callOnAnyThread(steps);
        waiter.forgetSuspended();
        return result;
    }

    private void visit(KvScan scan) {
        staging.makeRoom(scan.keyspace(), 1);
        shards.visit(scan.keyspace(), Objects.requireNonNullElse(scan.continuation(), scan.from()));
    }

    private <T> T read(String keyspace, Function<Table, T> step) {
        return keyspaces.call(() -> {
            expectations.verify();
            return step.apply(tables.get(keyspace));
        });
    }

    private static List<@Nullable Bytes> valuesOf(List<Bytes> keys, Map<Bytes, Row> rows) {
        List<@Nullable Bytes> values = new ArrayList<>(keys.size());
        for (Bytes key : keys) {
            Row row = rows.get(key);
            values.add(row == null ? null : row.value());
        }
        return values;
    }

    @Override
    public KvLocks locks() {
        return locks;
    }

    @Override
    public KvFreshness freshness() {
        return freshness;
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value) {
        staging.makeRoom(keyspace, 1);
        noteWrite();
        keyspaces.runOnAnyThread(() -> {
            transaction.write(tables.get(keyspace), drops.put(keyspace, key, value));
            shards.write(keyspace, key);
        });
    }

    @Override
    public void delete(String keyspace, Bytes key) {
        staging.makeRoom(keyspace, 1);
        noteWrite();
        keyspaces.runOnAnyThread(() -> {
            transaction.delete(tables.get(keyspace), key);
            drops.deleted(key);
            shards.write(keyspace, key);
        });
    }

    private void noteWrite() {
        needsNewSavepoint = true;
        hasWritten = true;
    }

    @Override
    public void expect(String keyspace, Bytes key, @Nullable Bytes value) {
        expectations.add(new Expected(keyspace, key, value, false));
    }

    @Override
    public void expectCatalog(String keyspace, Bytes key, @Nullable Bytes version) {
        expectations.add(new Expected(keyspace, key, version, true));
    }

    /// Statements without writes share a savepoint, so the limit on writes also bounds their
    /// number.
    @Override
    public int savepoint() {
        if (needsNewSavepoint) savepoints.add(keyspaces.callOnAnyThread(transaction::savepoint));
        needsNewSavepoint = false;
        return savepoints.size() - 1;
    }

    @Override
    public void rollbackTo(int savepoint) {
        expectations.forgetPending();
        keyspaces.runOnAnyThread(() -> {
            waiter.resume();
            transaction.rollbackTo(savepoints.get(savepoint));
        });
        savepoints.subList(savepoint + 1, savepoints.size()).clear();
        needsNewSavepoint = false;
    }

    @Override
    public Optional<KvStaging> staging() {
        return Optional.of(staging);
    }

    @Override
    public long heapBytes() {
        return transaction.heapBytes()
                + (staging.hasStaged() ? SAVEPOINT_BYTES * savepoints.size() : 0);
    }

    @Override
    public void useCommitProtocol(CommitProtocol protocol) {
        transaction.useCommitProtocol(protocol);
    }

    @Override
    public void commit() {
        try {
            if (!waiter.hasBegunCommit()) keyspaces.runOnAnyThread(this::prepareCommit);
            keyspaces.runOnAnyThread(waiter::commit);
            locks.transactionEnded();
            shards.committed();
        } catch (RuntimeException failure) {
            waiter.requireThread();
            expectations.commitFailed();
            rollback();
            throw failure;
        }
    }

    private void prepareCommit() {
        waiter.resume();
        if (hasWritten) onWrite.run();
        transaction.allow(
                keyspaces.version.has(Feature.COMMIT_SHORTCUTS)
                        ? CommitShortcuts.ALL
                        : CommitShortcuts.NONE);
        expectations.requireAtCommit(waiter.maySuspend());
        shards.deleteCopies(transaction, waiter);
        shards.forChangedCatalogs(this::recallLeases);
    }

    private void recallLeases(Table main) {
        waiter.requireThread();
        List<Bytes> version = List.of(StorageKeys.CATALOG_VERSION);
        var _ =
                waiter.await(
                        transaction.lockRowsAsync(
                                main, version, lockModes.of(LockMode.EXCLUSIVE), WaitPolicy.WAIT));
        keyspaces.recall(main, waiter::checkLimit).before(transaction);
    }

    @Override
    public void rollback() {
        locks.transactionEnded();
        waiter.rollback();
    }
}
