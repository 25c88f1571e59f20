package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.WaitLimit;
import java.util.List;
import java.util.TreeSet;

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

    /// A split would wait for the transaction's own locks.
    void at(int storageId, List<Bytes> keys) {
        if (keys.isEmpty() || context.transaction().holdsRowLocks()) return;
        WaitLimit limit = context.transaction().database().waitLimit();
        try {
            shards().spread(keyspace(), StorageKeys.range(storageId), new TreeSet<>(keys), limit);
        } catch (KvException failure) {
            limit.explainWait(
                    "the new shards of \""
                            + table.name()
                            + "\" were not split beforehand, and split as they grow: "
                            + failure.getMessage());
        }
    }

    private String keyspace() {
        return table.storage().keyspace().name();
    }

    private KvShards shards() {
        return context.transaction().database().store().shards();
    }
}
