package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.WaitLimit;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Finds the places of the table locks of regional tables. A writer takes its lock in one shard
/// that it uses anyway. Whoever excludes writers takes it in all of these, and then beside the
/// catalog as for any table.
record RegionalLocks(Database database) {
    /// For the writer of this key.
    LockPlace near(TableDefinition table, Bytes key) {
        KvReplicas replicas = database.store().replicas();
        if (!table.storage().isRegional() || !replicas.allowsLocalStatements())
            return LockPlace.ofFirstShard(database.keyspace());
        String keyspace = table.storage().keyspace().name();
        return key.isEmpty()
                ? LockPlace.ofFirstShard(keyspace)
                : LockPlace.ofShards(
                        keyspace,
                        List.of(
                                replicas.shardStart(
                                        keyspace, PartitionedKeys.stored(keyspace, key))));
    }

    LockPlace everywhere(TableDefinition table) {
        String keyspace = table.storage().keyspace().name();
        return KeyspaceNames.isDirectory(keyspace)
                ? LockPlace.ofShards(
                        keyspace,
                        database.store().shards().list(keyspace).stream()
                                .map(shard -> shard.range().from())
                                .toList())
                : LockPlace.ofFirstShard(keyspace);
    }

    /// The keyspaces of the tables that `edited` takes rights on, but whose open writers cannot be
    /// told.
    Set<String> unreachedByRevocation(SqlCatalog before, SqlCatalog edited) {
        List<String> narrowed =
                before.tablesWithPolicy().stream()
                        .filter(table ->
                                table.storage().isRegional()
                                        && table.equals(edited.entry(table.oid()).orElse(null))
                                        && AccessList.isNarrowedForWriters(before, edited, table))
                        .map(table -> table.storage().keyspace().name())
                        .toList();
        return narrowed.isEmpty() || !database.hasLocalStatements()
                ? new TreeSet<>()
                : database.store().replicas().silentShards(narrowed).keySet();
    }

    /// Waits until all shards of the table answer, and tells the user which do not.
    void awaitShards(TableDefinition table, boolean waits) {
        WaitLimit limit = database.waitLimit();
        long startMicros = database.unixMicros();
        String explained = "";
        for (List<KvShards.Shard> silent = silentShards(table);
                !silent.isEmpty();
                silent = silentShards(table)) {
            String reason = describe(table, silent);
            long timeoutMicros = limit.lockTimeoutMillis() * 1000;
            if (!waits
                    || (timeoutMicros > 0 && database.unixMicros() - startMicros >= timeoutMicros))
                throw new SqlException(
                        SqlState.LOCK_NOT_AVAILABLE, "could not obtain lock on " + reason);
            if (!reason.equals(explained))
                limit.explainWait(
                        "waiting for " + reason + ". Its region may be using the table meanwhile");
            explained = reason;
            limit.check();
        }
    }

    private List<KvShards.Shard> silentShards(TableDefinition table) {
        String keyspace = table.storage().keyspace().name();
        return database.store()
                .replicas()
                .silentShards(List.of(keyspace))
                .getOrDefault(keyspace, List.of());
    }

    private static String describe(TableDefinition table, List<KvShards.Shard> silent) {
        return SqlErrors.format(
                "table \"%s\": no answer from shard %s%s on %s",
                table.name(),
                silent.getFirst().id(),
                silent.size() == 1 ? "" : " and " + (silent.size() - 1) + " more",
                silent.stream()
                        .flatMap(shard -> shard.nodes().stream())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", ")));
    }
}
