package io.capstan.sqlstore;

import io.capstan.client.net.ClientRuntime;
import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.WaitLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lets the sessions of a node that change one row at the same time share a commit. Otherwise a
/// sequence could give out only one value per commit.
///
/// The first session opens a batch and waits for the row's lock. Others join until it has the lock,
/// so a batch has at most one change per session. If it fails, the others try again by themselves.
final class RowUpdates {
    private static final long CHECK_MILLIS = 50;

    /// After so many, a session asks for the lock itself, so that deadlocks and `lock_timeout` can
    /// end its wait.
    private static final int MAX_CHECKS = 20;

    private record Address(String keyspace, Bytes key) {}

    private static final class Batch {
        final List<Function<@Nullable Bytes, @Nullable Bytes>> changes = new ArrayList<>();
        final List<@Nullable Bytes> valuesBefore = new ArrayList<>();
        final CompletableFuture<Boolean> committed;

        Batch(ClientRuntime runtime) {
            committed = runtime.newFuture();
        }
    }

    private final KvDatabase store;
    private final ClientRuntime runtime;
    private final Map<Address, Batch> open = new HashMap<>();

    RowUpdates(KvDatabase store, ClientRuntime runtime) {
        this.runtime = runtime;
        this.store = store;
    }

    @Nullable Bytes getAndUpdate(
            String keyspace,
            Bytes key,
            Function<@Nullable Bytes, @Nullable Bytes> change,
            WaitLimit limit) {
        var row = new Address(keyspace, key);
        for (boolean isAlone = false; ; ) {
            Batch batch;
            int position;
            synchronized (this) {
                batch =
                        isAlone
                                ? new Batch(runtime)
                                : open.computeIfAbsent(row, _ -> new Batch(runtime));
                position = batch.changes.size();
                batch.changes.add(change);
            }
            if (position == 0) lead(row, batch, limit);
            else if (!follows(row, batch, position, limit)) {
                isAlone = true;
                continue;
            }
            if (batch.committed.join()) return batch.valuesBefore.get(position);
        }
    }

    /// False if the session has taken its change out of a batch that still waits.
    private boolean follows(Address row, Batch batch, int position, WaitLimit limit) {
        for (int checks = 1; !StepWaiter.endsWithin(batch.committed, CHECK_MILLIS); checks++) {
            limit.check();
            synchronized (this) {
                if (checks < MAX_CHECKS || !batch.equals(open.get(row))) continue;
                batch.changes.set(position, value -> value);
                return false;
            }
        }
        return true;
    }

    private void lead(Address row, Batch batch, WaitLimit limit) {
        try {
            commit(row, batch, store.begin(Isolation.READ_COMMITTED, false, null, limit));
            batch.committed.complete(true);
        } finally {
            close(row, batch);
            batch.committed.complete(false);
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
            if (value != null) transaction.put(row.keyspace(), row.key(), value);
            transaction.commit();
        } finally {
            transaction.rollback();
        }
    }

    private synchronized void close(Address row, Batch batch) {
        open.remove(row, batch);
    }
}
