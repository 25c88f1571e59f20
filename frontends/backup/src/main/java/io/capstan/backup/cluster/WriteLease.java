package io.capstan.backup.cluster;

import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.StoredCatalog;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// Lets a restore write blocks to a SQL database without checking its mark in each of them.
///
/// While it has the mark, the restore stores a time, and every block expires then. A restore that
/// takes the database over waits until the shards have passed that time. A shard compares it with
/// the timestamps of its log, so a wrong clock can only make a block fail or the wait longer.
final class WriteLease {

    private static final Bytes KEY = StoredCatalog.WRITE_LEASE;
    private static final Duration LENGTH = Duration.ofSeconds(15);

    /// So every block has at least the usual deadline.
    private static final Duration RENEWAL_INTERVAL = LENGTH.minus(CapstanClient.DEFAULT_DEADLINE);

    /// Runs a transaction that commits only while the database has the restore's mark.
    interface Guard {
        HybridTime transact(Function<Transaction, HybridTime> work);
    }

    private final CapstanClient client;
    private final Table main;
    private final Guard guard;
    private volatile HybridTime end = HybridTime.ZERO;
    private volatile long renewalNanos;

    WriteLease(CapstanClient client, Table main, Guard guard) {
        this.client = client;
        this.main = main;
        this.guard = guard;
    }

    /// A write of the rows that cannot take effect after the lease. For several threads.
    Command block(List<Mutation> rows) {
        long now = client.runtime().monotonicNanos();
        if (end.equals(HybridTime.ZERO) || now - renewalNanos >= 0) {
            end = guard.transact(this::renew);
            renewalNanos = now + RENEWAL_INTERVAL.toNanos();
        }
        return new Command.EvaluatedWrite(new RequestTag(Requests.UNNUMBERED.id(), 0, end), rows);
    }

    private HybridTime renew(Transaction tx) {
        HybridTime next = HybridTime.ofMillis(tx.id().startMillis() + LENGTH.toMillis());
        // Another thread may have renewed it meanwhile, and the stored time must never go back.
        HybridTime latest =
                tx.get(main, KEY)
                        .map(stored ->
                                HybridTime.max(new HybridTime(stored.value().longAt(0)), next))
                        .orElse(next);
        tx.put(main, KEY, Bytes.ofLong(latest.value()));
        return latest;
    }

    /// Returns when no block of an earlier restore can take effect in these tables any more. Call
    /// it after taking the mark.
    void awaitEarlier(List<TableEntry> tables) {
        Row stored =
                client.transact(TransactionOptions.READ_ONLY, tx -> tx.get(main, KEY)).orElse(null);
        if (stored == null) return;
        var earlierEnd = new HybridTime(stored.value().longAt(0));
        for (List<ShardDescriptor> shards = shardsOf(tables); ; ) {
            long leftMillis = earlierEnd.millis() - readEach(shards, tables).millis();
            List<ShardDescriptor> now = shardsOf(tables);
            if (leftMillis < 0 && now.equals(shards)) return;
            client.runtime().sleep(Duration.ofMillis(Math.clamp(leftMillis, 1, LENGTH.toMillis())));
            shards = now;
        }
    }

    private List<ShardDescriptor> shardsOf(List<TableEntry> tables) {
        return client.shards().stream()
                .filter(shard ->
                        tables.stream().anyMatch(table -> table.id().equals(shard.table())))
                .toList();
    }

    /// Returns the time of the snapshot. A shard that has answered for it has applied all its
    /// writes up to that time, and gives further ones a later time.
    private HybridTime readEach(List<ShardDescriptor> shards, List<TableEntry> tables) {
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
