package io.capstan.backup.cluster;

import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The time after which the blocks of a restore cannot take effect in a table with isolation. A
/// shard compares it with the timestamps of its log, so a wrong clock can only make a block fail or
/// a wait longer.
public record BlockExpiry(HybridTime time) {
    static final Duration LIFETIME = Duration.ofSeconds(15);

    /// For blocks that are sent now. `database` is the one to which their table belongs.
    public static BlockExpiry next(CapstanClient client, Optional<SqlDatabase> database) {
        return database.map(SqlDatabase::expiry)
                .orElseGet(() ->
                        new BlockExpiry(
                                Snapshot.clusterTime(client).plusMillis(LIFETIME.toMillis())));
    }

    Command block(List<Mutation> rows) {
        return new Command.EvaluatedWrite(new RequestTag(Requests.UNNUMBERED.id(), 0, time), rows);
    }

    /// Returns when all shards of these tables have passed it, or of the copies that have replaced
    /// them.
    public void await(CapstanClient client, List<TableEntry> written) {
        while (true) {
            List<TableEntry> tables = successorsOf(client, written);
            List<ShardDescriptor> shards = shardsOf(client, tables);
            if (tables.isEmpty()) return;
            long leftMillis = time.millis() - readEach(client, shards, tables).millis();
            if (leftMillis < 0 && shardsOf(client, successorsOf(client, written)).equals(shards))
                return;
            client.runtime()
                    .sleep(Duration.ofMillis(Math.clamp(leftMillis, 1, LIFETIME.toMillis())));
        }
    }

    /// A table without isolation takes no blocks.
    private static List<TableEntry> successorsOf(CapstanClient client, List<TableEntry> written) {
        return client.tables().stream()
                .filter(table -> table.policy().has(Trait.TRANSACTIONS))
                .filter(table ->
                        written.stream()
                                .anyMatch(its ->
                                        its.id().equals(table.id())
                                                || its.name().equals(table.name())))
                .toList();
    }

    private static List<ShardDescriptor> shardsOf(CapstanClient client, List<TableEntry> tables) {
        return client.shards().stream()
                .filter(shard ->
                        tables.stream().anyMatch(table -> table.id().equals(shard.table())))
                .toList();
    }

    /// Returns the time of the snapshot. A shard that has answered for it has applied all its
    /// writes up to that time, and gives further ones a later time.
    private static HybridTime readEach(
            CapstanClient client, List<ShardDescriptor> shards, List<TableEntry> tables) {
        Transaction tx =
                client.begin(TransactionOptions.READ_ONLY.withDeadline(Duration.ofMinutes(10)));
        for (TableEntry entry : tables) {
            Table table = client.table(entry.name());
            for (ShardDescriptor shard : shards)
                if (shard.table().equals(entry.id())) {
                    var _ = tx.page(table, Bytes.EMPTY, Bytes.EMPTY, 1, shard.range().from());
                }
        }
        return tx.commit();
    }
}
