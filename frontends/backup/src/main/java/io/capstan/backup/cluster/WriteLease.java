package io.capstan.backup.cluster;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.StoredCatalog;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// Lets a restore write blocks to a SQL database without checking its mark in each of them.
///
/// While it has the mark, the restore stores a time, and every block expires then. A restore that
/// takes the database over waits until the shards have passed that time.
final class WriteLease {

    private static final Bytes KEY = StoredCatalog.WRITE_LEASE;
    private static final Duration LENGTH = BlockExpiry.LIFETIME;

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

    /// When a block that is sent now must expire. For several threads.
    HybridTime end() {
        long now = client.runtime().monotonicNanos();
        if (end.equals(HybridTime.ZERO) || now - renewalNanos >= 0) {
            end = guard.transact(this::renew);
            renewalNanos = now + RENEWAL_INTERVAL.toNanos();
        }
        return end;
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
        if (stored != null)
            new BlockExpiry(new HybridTime(stored.value().longAt(0))).await(client, tables);
    }
}
