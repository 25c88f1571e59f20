package io.capstan.sqlstore;

import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.WaitGroup;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.sql.layout.SchemaLeaseRows;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.LockOwner;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The further uses of locks in a [ClusterTransaction].
final class ClusterLocks implements KvLocks {
    private record Reservation(String keyspace, Bytes key) {}

    private final Transaction transaction;
    private final LockModes modes;
    private final Keyspaces keyspaces;
    private final TransactionTables tables;
    private final StepWaiter waiter;
    private final NodeLocks nodeLocks;
    private final WaitGroup group;
    private final long startNanos;
    private final Map<SharedKeys, NodeLocks.Holder> joined = new LinkedHashMap<>();
    private long newestLockedVersion;
    private int exposedGroups;

    ClusterLocks(
            Transaction transaction,
            Keyspaces keyspaces,
            TransactionTables tables,
            StepWaiter waiter,
            LockModes modes,
            NodeLocks nodeLocks,
            @Nullable LockOwner owner) {
        this.modes = modes;
        this.transaction = transaction;
        this.keyspaces = keyspaces;
        this.tables = tables;
        this.waiter = waiter;
        this.nodeLocks = nodeLocks;
        group = owner == null ? new WaitGroup() : owner.state(WaitGroup.class, WaitGroup::new);
        startNanos = nodeLocks.nowNanos();
        transaction.waitWith(group);
    }

    @Override
    public boolean reserve(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        return reserve(keyspace, key, mode, false);
    }

    @Override
    public boolean reserveUnchanged(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        return reserve(keyspace, key, mode, true);
    }

    private boolean reserve(
            String keyspace, Bytes key, KvTransaction.LockMode mode, boolean ifUnchanged) {
        var clusterMode = modes.of(mode);
        boolean isFree =
                keyspaces.callOnAnyThread(() ->
                        waiter.await(
                                new Reservation(keyspace, key),
                                () ->
                                        transaction.lockAheadAsync(
                                                tables.get(keyspace),
                                                key,
                                                clusterMode,
                                                ifUnchanged)));
        waiter.forgetSuspended();
        return isFree;
    }

    @Override
    public void undo(String keyspace, List<Bytes> keys) {
        keyspaces.run(() -> waiter.await(transaction.undoLockAsync(tables.get(keyspace), keys)));
    }

    @Override
    public void release(String keyspace, List<Bytes> keys) {
        keyspaces.run(
                () -> StepWaiter.join(transaction.forgetLocksAsync(tables.get(keyspace), keys)));
    }

    @Override
    public void weaken(String keyspace, List<Bytes> keys) {
        keyspaces.run(
                () -> StepWaiter.join(transaction.weakenLocksAsync(tables.get(keyspace), keys)));
    }

    void noteLocked(Collection<Row> rows) {
        for (Row row : rows)
            newestLockedVersion = Math.max(newestLockedVersion, row.version().value());
    }

    @Override
    public long newestLockedVersion() {
        return newestLockedVersion;
    }

    @Override
    public long mark() {
        return transaction.lockMark();
    }

    @Override
    public void undoSince(long mark) {
        if (mark != mark())
            keyspaces.run(() -> StepWaiter.join(transaction.undoLocksSinceAsync(mark)));
    }

    @Override
    public void requireLocksOfAbsentKeys() {
        transaction.checkAbsentLocks();
    }

    @Override
    public void onlyHold() {
        transaction.onlyHoldLocks();
    }

    @Override
    public Sharing share(SharedKeys keys) {
        NodeLocks.Holder holder = joined.get(keys);
        if (holder == null) {
            Table table = keyspaces.callOnAnyThread(() -> tables.get(keys.keyspace()));
            holder =
                    keyspaces.callOnAnyThread(
                            () -> nodeLocks.join(keys, table, keyspaces.leases.latest(table)));
            joined.put(keys, holder);
            holder.transaction.holdFor(group, true);
        }
        if (waiter.awaitForeign(holder.refusal)) return Sharing.REFUSED;
        return holder.heldSinceNanos <= startNanos ? Sharing.HELD_THROUGHOUT : Sharing.TAKEN;
    }

    @Override
    public void unshare(SharedKeys keys) {
        NodeLocks.Holder holder = joined.remove(keys);
        if (holder != null) leave(holder, false);
    }

    @Override
    public void exposeShared(String keyspace, int oid) {
        int group = SchemaLeaseRows.lockGroupOf(oid);
        if ((exposedGroups & (1 << group)) != 0) return;
        keyspaces.run(() -> {
            Table main = tables.get(keyspace);
            List<Bytes> key = List.of(SchemaLeaseRows.lockGroupKey(group));
            var _ =
                    waiter.await(
                            transaction.lockRowsAsync(main, key, LockMode.SHARED, WaitPolicy.WAIT));
            keyspaces.recall(main, waiter::checkLimit).ofLocks(group);
        });
        exposedGroups |= 1 << group;
    }

    @Override
    public long lingerMillis() {
        return 3 * NodeLocks.IDLE_TIME.toMillis();
    }

    void transactionEnded() {
        if (joined.isEmpty()) return;
        for (NodeLocks.Holder holder : joined.values()) leave(holder, true);
        joined.clear();
    }

    private void leave(NodeLocks.Holder holder, boolean lingers) {
        holder.transaction.holdFor(group, false);
        nodeLocks.leave(holder, lingers);
    }
}
