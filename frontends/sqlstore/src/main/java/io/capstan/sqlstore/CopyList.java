package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.layout.VersionCopy;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The two ways in which the copies of a version row change; see [VersionCopy] for the rules.
record CopyList(Table table, Bytes original) {
    /// A full list drops the copies of shards that were merged. If it is still full, further shards
    /// get no copy. So a schema change deletes at most about 2,000 for each original.
    private static final int MAX_BYTES = 64 << 10;

    /// One transaction of [#addAll] writes to at most so many shards.
    private static final int MAX_ADDED_AT_ONCE = 64;

    /// The deadline is short, because a schema change may be waiting for the list.
    private static final TransactionOptions ADDING =
            TransactionOptions.DEFAULT
                    .withIsolation(Isolation.READ_COMMITTED)
                    .withDeadline(Duration.ofSeconds(1));

    /// For a transaction that has written these originals, just before its commit. The lock on a
    /// list lets no copy be added until then, and the commit checks it.
    static void deleteCopies(
            Transaction transaction, StepWaiter waiter, Table table, Collection<Bytes> originals) {
        List<Bytes> keys = originals.stream().map(VersionCopy::listKey).toList();
        for (Row list :
                waiter.await(transaction.lockNewestAsync(table, keys, LockMode.SHARED))
                        .rows()
                        .values()) {
            for (Bytes copy : VersionCopy.listedIn(list.value())) {
                transaction.delete(table, copy);
                transaction.leaveUnchecked(table, copy);
            }
            transaction.delete(table, list.key());
        }
    }

    /// Writes the copy unless it exists, provided that the original has this value. Returns whether
    /// the copy is surely there. It replaces one with another value, which a restore by an earlier
    /// release leaves behind.
    boolean add(CapstanClient client, Bytes key, Bytes value, ShardStarts shards) {
        try (Transaction transaction = client.begin(ADDING)) {
            Map<Bytes, Row> found = transaction.getAll(table, List.of(original, key));
            Row current = found.get(original);
            if (current == null || !current.value().equals(value)) return false;
            if (Objects.equals(valueOf(found.get(key)), VersionCopy.value(value))) return true;

            return commit(transaction, List.of(key), current, shards);
        } catch (CapstanException _) {
            // The next statement that misses the copy asks for it again.
            return false;
        }
    }

    /// Gives a copy to each of the shards that has none. Returns whether none is needed any more.
    boolean addAll(CapstanClient client, ShardStarts shards) {
        Bytes listKey = VersionCopy.listKey(original);
        while (true) {
            try (Transaction transaction = client.begin(ADDING)) {
                Map<Bytes, Row> found = transaction.getAll(table, List.of(original, listKey));
                Row current = found.get(original);
                if (current == null || TableVersionRow.fenceMode(current.value()) != null)
                    return true;
                Set<Bytes> missing = new LinkedHashSet<>(shards.copyKeys(original));
                VersionCopy.listedIn(valueOf(found.get(listKey))).forEach(missing::remove);
                if (missing.isEmpty()) return true;
                List<Bytes> next = missing.stream().limit(MAX_ADDED_AT_ONCE).toList();
                // A shard without a majority must not leave the copies of the others in doubt.
                var _ = transaction.getAll(table, next);
                transaction.useCommitProtocol(CommitProtocol.TWO_PHASE);
                if (!commit(transaction, next, current, shards)) return false;
            } catch (CapstanException _) {
                return false;
            }
        }
    }

    /// False if the list is full.
    private boolean commit(
            Transaction transaction, List<Bytes> keys, Row current, ShardStarts shards) {
        transaction.requireVersion(table, original, current.version());
        if (!addToList(transaction, keys, shards)) return false;
        keys.forEach(key -> transaction.put(table, key, VersionCopy.value(current.value())));
        transaction.commit();
        return true;
    }

    private boolean addToList(Transaction transaction, List<Bytes> keys, ShardStarts shards) {
        Bytes listKey = VersionCopy.listKey(original);
        Row list =
                transaction
                        .lock(table, List.of(listKey), LockMode.EXCLUSIVE, WaitPolicy.NOWAIT)
                        .rows()
                        .get(listKey);
        Set<Bytes> copies = new LinkedHashSet<>(VersionCopy.listedIn(valueOf(list)));
        if (list != null && list.value().length() > MAX_BYTES)
            deleteUnused(transaction, copies, shards);
        if (VersionCopy.list(copies).length() > MAX_BYTES) return false;
        copies.addAll(keys);
        transaction.put(table, listKey, VersionCopy.list(copies));
        return true;
    }

    private void deleteUnused(Transaction transaction, Set<Bytes> copies, ShardStarts shards) {
        for (Bytes copy : List.copyOf(copies)) {
            if (shards.copyKey(original, copy).equals(Optional.of(copy))) continue;
            transaction.delete(table, copy);
            copies.remove(copy);
        }
    }

    private static @Nullable Bytes valueOf(@Nullable Row row) {
        return row == null ? null : row.value();
    }
}
