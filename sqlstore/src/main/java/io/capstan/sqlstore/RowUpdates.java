package io.capstan.sqlstore;

import io.capstan.core.Bytes;
import io.capstan.sql.store.Isolation;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.WaitLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lets the sessions of a node that change one row at the same time share a commit. Otherwise a
/// sequence could give out only one value per commit.
///
/// The first session opens a batch and waits for the row's lock. Others join until it has the lock,
/// so a batch has at most one change per session. If it fails, the others try again by themselves.
final class RowUpdates {
    private static final long CHECK_MILLIS = 50;

    private record Address(String keyspace, Bytes key) {}

    private static final class Batch {
        final List<Function<@Nullable Bytes, Bytes>> changes = new ArrayList<>();
        final List<@Nullable Bytes> valuesBefore = new ArrayList<>();
        final CountDownLatch ended = new CountDownLatch(1);
        boolean committed;
    }

    private final KvDatabase store;
    private final Map<Address, Batch> open = new HashMap<>();

    RowUpdates(KvDatabase store) {
        this.store = store;
    }

    @Nullable Bytes getAndUpdate(
            String keyspace, Bytes key, Function<@Nullable Bytes, Bytes> change, WaitLimit limit) {
        var row = new Address(keyspace, key);
        while (true) {
            Batch batch;
            int position;
            synchronized (this) {
                batch = open.computeIfAbsent(row, _ -> new Batch());
                position = batch.changes.size();
                batch.changes.add(change);
            }
            if (position == 0) lead(row, batch, limit);
            else while (!endsSoon(batch)) limit.check();
            if (batch.committed) return batch.valuesBefore.get(position);
        }
    }

    private void lead(Address row, Batch batch, WaitLimit limit) {
        try {
            commit(row, batch, store.begin(Isolation.READ_COMMITTED, false, null, limit));
            batch.committed = true;
        } finally {
            close(row, batch);
            batch.ended.countDown();
        }
    }

    private void commit(Address row, Batch batch, KvTransaction transaction) {
        try {
            Bytes value =
                    transaction.lock(row.keyspace(), row.key(), KvTransaction.LockMode.EXCLUSIVE);
            close(row, batch);
            for (var change : batch.changes) {
                batch.valuesBefore.add(value);
                value = change.apply(value);
            }
            transaction.put(row.keyspace(), row.key(), Objects.requireNonNull(value));
            transaction.commit();
        } finally {
            transaction.rollback();
        }
    }

    private synchronized void close(Address row, Batch batch) {
        open.remove(row, batch);
    }

    private static boolean endsSoon(Batch batch) {
        try {
            return batch.ended.await(CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            // Sessions are stopped through their limit, never by an interrupt.
            return false;
        }
    }
}
