package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.layout.SchemaLeaseRows;
import io.capstan.sql.layout.SchemaLeaseRows.Lease;
import io.capstan.sql.layout.StorageKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Ends the [SchemaLease]s on a database, and waits until they are gone. A holder that answers
/// gives its lease back within a few round trips. That of any other runs out.
public final class LeaseRecall {
    /// A tenth more, since clocks run at different speeds.
    private static final Duration LONGEST_LEASE =
            SchemaLease.DURATION.multipliedBy(11).dividedBy(10);

    /// Four times the largest `clock.max_error`: a lease that has ended so long ago by the
    /// timestamps has also ended by its holder's clock.
    private static final long LONG_AGO_MILLIS = 40_000;

    private static final long MAX_PAUSE_MILLIS = 100;

    private final CapstanClient client;
    private final Table main;
    private final Runnable check;
    private final InterruptedRecalls interrupted;

    /// For a caller that never ends the wait.
    public LeaseRecall(CapstanClient client, Table main) {
        this(client, main, () -> {}, new InterruptedRecalls());
    }

    /// `check` can end the wait by throwing.
    LeaseRecall(CapstanClient client, Table main, Runnable check, InterruptedRecalls interrupted) {
        this.client = client;
        this.main = main;
        this.check = check;
        this.interrupted = interrupted;
    }

    /// For a transaction that has locked the catalog's version, which keeps new leases away. Its
    /// commit fails if one was granted all the same.
    public void before(Transaction change) {
        change.requireVersion(main, SchemaLeaseRows.GRANTS, recall(_ -> true));
    }

    /// For a caller that has locked the key of this group. Afterwards all weak locks on its tables
    /// are at their shard.
    void ofLocks(int group) {
        var _ = recall(lease -> (lease.lockGroups() & (1 << group)) != 0);
    }

    /// Runs a change that no transaction contains, such as the end of the database.
    void around(Runnable change) {
        try (Transaction holder =
                client.begin(TransactionOptions.DEFAULT.withDeadline(LONGEST_LEASE))) {
            try {
                holder.onlyHoldLocks();
                var _ = holder.getForUpdate(main, StorageKeys.CATALOG_VERSION);
                var _ = recall(_ -> true);
            } catch (CapstanException _) {
                // Nobody can renew a lease in a shard that does not answer.
                client.runtime().sleep(LONGEST_LEASE);
            }
            change.run();
        }
    }

    /// Returns the version of the last grant at a time at which there was no such lease.
    private HybridTime recall(Predicate<Lease> isInTheWay) {
        Map<Bytes, Long> recalledNanos = interrupted.copy();
        for (long waitedMillis = 0; ; ) {
            List<Row> rows;
            HybridTime now;
            try (Transaction reader =
                    client.begin(TransactionOptions.DEFAULT.withIsolation(Isolation.SNAPSHOT))) {
                // Most databases never had a lease, and a key costs less than a scan.
                if (reader.get(main, SchemaLeaseRows.GRANTS).isEmpty()) return HybridTime.ZERO;
                rows = reader.scanPrefix(main, SchemaLeaseRows.GRANTS);
                now = reader.snapshotTime();
            }
            List<Row> leases =
                    rows.stream()
                            .filter(row ->
                                    SchemaLeaseRows.isLease(row.key())
                                            && isInTheWay.test(Lease.decode(row.value())))
                            .toList();
            if (leases.isEmpty()) return rows.getFirst().version();
            // A lease may have been renewed until its recall, so only a later reading of it counts.
            for (Row lease : leases)
                if (hasRunOut(lease, now, recalledNanos.get(lease.key()))) main.delete(lease.key());
            announce(leases, recalledNanos);
            checkOrRemember(leases, recalledNanos);
            long pauseMillis = Math.clamp(waitedMillis / 4, 2, MAX_PAUSE_MILLIS);
            client.runtime().sleep(Duration.ofMillis(pauseMillis));
            waitedMillis += pauseMillis;
        }
    }

    private void checkOrRemember(List<Row> leases, Map<Bytes, Long> recalledNanos) {
        try {
            check.run();
        } catch (RuntimeException interruption) {
            recalledNanos.keySet().retainAll(leases.stream().map(Row::key).toList());
            interrupted.add(recalledNanos);
            throw interruption;
        }
    }

    /// Afterwards none of these leases can be renewed.
    private void announce(List<Row> leases, Map<Bytes, Long> recalledNanos) {
        if (leases.stream().map(Row::key).allMatch(recalledNanos::containsKey)) return;
        var _ =
                client.transact(
                        TransactionOptions.DEFAULT.withIsolation(Isolation.READ_COMMITTED),
                        writer -> {
                            writer.write(
                                    main,
                                    FreeingPuts.declare(
                                            new Mutation.Put(
                                                    SchemaLeaseRows.RECALL, SchemaLeaseRows.MARK)));
                            return true;
                        });
        long now = client.runtime().monotonicNanos();
        leases.forEach(lease -> recalledNanos.putIfAbsent(lease.key(), now));
    }

    /// The timestamps order the change after the holder's snapshots. The wait keeps the holder from
    /// beginning another one, whatever its clock shows.
    private boolean hasRunOut(Row lease, HybridTime now, @Nullable Long recalledNanos) {
        if (recalledNanos == null) return false;
        HybridTime until = Lease.decode(lease.value()).until();
        return now.isAfter(
                client.runtime().monotonicNanos() - recalledNanos >= LONGEST_LEASE.toNanos()
                        ? until
                        : until.plusMillis(LONG_AGO_MILLIS));
    }
}
