package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.WaitLimit;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Gives new storage of a table its shards while they are empty, and so cheap to move. A load is
/// right without them, so a failure is only reported.
public record SplitAhead(WriteContext context, TableDefinition table) {
    /// Whether each storage id of the table is one range, which can be split anywhere.
    static boolean suits(TableDefinition table) {
        return table.storage().keyspace().ordered() && !table.storage().isDirectory();
    }

    /// For a rewrite, which gives the rows of `old` the same keys under another storage id.
    public void like(TableDefinition old) {
        if (!old.storage().keyspace().equals(table.storage().keyspace())
                || !old.primaryKey().equals(table.primaryKey())
                || table.primaryKey().isEmpty()
                || table.buckets() > 1
                || !suits(old)
                || !DistributedBuild.isLarge(context, old)
                || shards().loadedShardBytes() == 0) return;
        Bytes oldPrefix = StorageKeys.prefix(old.storage().id());
        Bytes prefix = StorageKeys.prefix(table.storage().id());
        at(
                table.storage().id(),
                shards().listAtHand(keyspace()).stream()
                        .map(shard -> shard.range().from())
                        .filter(start -> start.startsWith(oldPrefix) && !start.equals(oldPrefix))
                        .map(start -> prefix.concat(start.slice(prefix.length(), start.length())))
                        .toList());
    }

    /// How much a load should write between two calls of [#from]; 0 if they are of no use.
    long scatteredShardBytes() {
        if (!suits(table) || table.hasBuckets()) return 0;
        try {
            return shards().canScatter(keyspace()) ? shards().loadedShardBytes() : 0;
        } catch (KvException _) {
            return 0;
        }
    }

    /// Makes a shard of the rest of the storage, and moves it. False if that fails, or the rest has
    /// shards already.
    boolean from(Bytes key) {
        KeyRange storage = StorageKeys.range(key.intAt(0));
        var rest = new KeyRange(key, storage.until());
        return attempt(limit -> {
            if (shards().listAtHand(keyspace()).stream()
                    .anyMatch(shard -> rest.contains(shard.range().from()))) return false;
            shards().scatter(keyspace(), storage, key, limit);
            return true;
        });
    }

    void at(int storageId, List<Bytes> keys) {
        if (keys.isEmpty()) return;
        KeyRange storage = StorageKeys.range(storageId);
        var _ =
                attempt(limit -> {
                    shards().spread(keyspace(), storage, new TreeSet<>(keys), limit);
                    return true;
                });
    }

    /// A split would wait for the transaction's own locks.
    private boolean attempt(Predicate<WaitLimit> split) {
        if (context.transaction().holdsRowLocks()) return false;
        WaitLimit limit = context.transaction().database().waitLimit();
        try {
            return split.test(limit);
        } catch (KvException failure) {
            limit.explainWait(
                    "the new shards of \""
                            + table.name()
                            + "\" were not split beforehand, and split as they grow: "
                            + failure.getMessage());
            return false;
        }
    }

    private String keyspace() {
        return table.storage().keyspace().name();
    }

    private KvShards shards() {
        return context.transaction().database().store().shards();
    }
}
