package io.capstan.sqlstore;

import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.sql.store.KvStaging;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Stages the buffer of a [ClusterTransaction] at its shards.
final class ClusterStaging implements KvStaging {
    private final Transaction transaction;
    private final Keyspaces keyspaces;
    private final TransactionTables tables;
    private final StepWaiter waiter;
    private final Runnable onWrite;
    private int thresholdRows;
    private boolean hasStaged;

    /// `onWrite` hears of writes that pass the buffer.
    ClusterStaging(
            Transaction transaction,
            Keyspaces keyspaces,
            TransactionTables tables,
            StepWaiter waiter,
            Runnable onWrite) {
        this.transaction = transaction;
        this.keyspaces = keyspaces;
        this.tables = tables;
        this.waiter = waiter;
        this.onWrite = onWrite;
    }

    boolean hasStaged() {
        return hasStaged;
    }

    @Override
    public void stageBeyond(int rows) {
        thresholdRows = rows;
    }

    @Override
    public int thresholdRows() {
        return thresholdRows;
    }

    /// Call it before a step that adds so many rows to the buffer. A statement stages sooner, so
    /// that a locked row goes together with its write.
    void makeRoom(String keyspace, int rows) {
        // A statement that is replayed on the event loop would ask for its staged rows each time.
        if (hasStaged) waiter.requireThread();
        if (thresholdRows > 0
                && transaction.isLargerThan(Math.max(thresholdRows, 2 * thresholdRows - rows))) {
            var _ = stage(keyspace, List.of());
        }
    }

    @Override
    public boolean stageHidden(String keyspace, Map<Bytes, @Nullable Bytes> values) {
        List<Mutation> writes = new ArrayList<>(values.size());
        values.forEach((key, value) ->
                writes.add(
                        value == null ? new Mutation.Delete(key) : new Mutation.Put(key, value)));
        onWrite.run();
        return stage(keyspace, writes);
    }

    private boolean stage(String keyspace, List<Mutation> hidden) {
        if (!keyspaces.call(transaction::canStage)) {
            thresholdRows = 0;
            return false;
        }
        hasStaged = true;
        keyspaces.run(() ->
                waiter.await(transaction.stageAsync(tables.get(keyspace), hidden, thresholdRows)));
        return true;
    }

    @Override
    public Map<Bytes, @Nullable Bytes> hiddenWrites(String keyspace, List<Bytes> keys) {
        Map<Bytes, @Nullable Bytes> values = new LinkedHashMap<>();
        keyspaces
                .call(() -> waiter.await(transaction.hiddenWritesAsync(tables.get(keyspace), keys)))
                .forEach((key, row) -> values.put(key, row.map(Row::value).orElse(null)));
        return values;
    }

    @Override
    public void showHidden() {
        keyspaces.run(transaction::showHidden);
    }
}
