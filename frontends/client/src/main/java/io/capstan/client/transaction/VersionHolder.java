package io.capstan.client.transaction;

import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps one [VersionHold] in the system table for the oldest snapshot of some readers, for as long
/// as that is old enough to need one. No reader ever waits for it, and short ones cause no request.
///
/// Every node stores and fetches each change of the system table. So a hold moves forward, or goes,
/// only when its lease is renewed.
public final class VersionHolder {
    /// With [#POLL_INTERVAL], it leaves three seconds of [VersionHold#MIN_RETENTION] for the nodes
    /// to learn of the hold.
    static final Duration MIN_SNAPSHOT_AGE = Duration.ofMillis(1_500);

    static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);

    /// Long enough to outlast an election in the system group, and a few failed renewals.
    static final Duration LEASE = Duration.ofMinutes(1);

    private static final Duration REQUEST_DEADLINE = Duration.ofSeconds(5);

    private final TransactionPort port;
    private final LongSupplier newId;
    private final Supplier<HybridTime> clusterTime;
    private final List<TableId> tables;
    private final Duration maxAge;
    private final List<SnapshotInUse> readers = new ArrayList<>();
    private @Nullable Bytes key;

    /// What the row may hold; [HybridTime#MAX] if there is none.
    private HybridTime held = HybridTime.MAX;

    private long nextRenewalNanos;
    private Duration lease = LEASE;
    private boolean polling;
    private boolean writing;

    /// `tables`: empty for all. A snapshot that is older than `maxAge` is left to its fate.
    public VersionHolder(
            TransactionPort port,
            LongSupplier newId,
            Supplier<HybridTime> clusterTime,
            List<TableId> tables,
            Duration maxAge) {
        this.port = port;
        this.newId = newId;
        this.clusterTime = clusterTime;
        this.tables = tables.size() > VersionHold.MAX_TABLES ? List.of() : tables;
        this.maxAge = maxAge;
    }

    /// Follows the reader until it has ended.
    public void follow(SnapshotInUse reader) {
        readers.add(reader);
        if (!polling) port.schedule(POLL_INTERVAL, this::poll);
        polling = true;
    }

    /// Ends all readers and removes the hold at once. `then` runs whatever the outcome is.
    public void release(Runnable then) {
        readers.clear();
        if (held.equals(HybridTime.MAX)) then.run();
        else submit(Requests.delete(key()), unused -> then.run());
        held = HybridTime.MAX;
    }

    /// From its next write on, the hold outlasts the holder by this time.
    public void useLease(Duration time) {
        lease = time;
    }

    /// Ends all readers, and lets the hold stay until its lease runs out.
    public void leave() {
        readers.clear();
        held = HybridTime.MAX;
    }

    private void poll() {
        readers.removeIf(SnapshotInUse::hasEnded);
        HybridTime needed = oldestNeeded();
        boolean isRenewalDue =
                !held.equals(HybridTime.MAX) && port.monotonicNanos() - nextRenewalNanos >= 0;
        if (!writing && (held.isAfter(needed) || isRenewalDue)) write(needed);
        polling = !readers.isEmpty() || !held.equals(HybridTime.MAX);
        if (polling) port.schedule(POLL_INTERVAL, this::poll);
    }

    private HybridTime oldestNeeded() {
        long nowMillis = clusterTime.get().millis();
        HybridTime oldest = HybridTime.MAX;
        for (SnapshotInUse reader : readers) {
            HybridTime time = reader.time();
            long ageMillis = nowMillis - time.millis();
            if (!time.equals(HybridTime.ZERO)
                    && ageMillis >= MIN_SNAPSHOT_AGE.toMillis()
                    && ageMillis <= maxAge.toMillis()) oldest = HybridTime.min(oldest, time);
        }
        return oldest;
    }

    /// If a removal is lost, the lease runs out. A hold that may be lost is written again at once,
    /// and one that is refused only when it is due.
    private void write(HybridTime since) {
        boolean isNew = held.equals(HybridTime.MAX);
        HybridTime until = clusterTime.get().plusMillis(lease.toMillis());
        held = since;
        writing = true;
        nextRenewalNanos = port.monotonicNanos() + RENEWAL_INTERVAL.toNanos();
        submit(
                since.equals(HybridTime.MAX)
                        ? Requests.delete(key())
                        : Requests.put(key(), new VersionHold(since, until, tables).encode()),
                outcome -> {
                    writing = false;
                    if (outcome instanceof Outcome.Done) {
                        if (isNew) removeEndedHolds();
                    } else if (!isFinal(outcome)) {
                        nextRenewalNanos = port.monotonicNanos();
                    }
                });
    }

    /// The user lacks a grant, or the node is too old to know holds.
    private static boolean isFinal(NodeOutcome outcome) {
        return outcome instanceof Refusal refused
                && (refused.code() == ErrorCode.PERMISSION_DENIED
                        || refused.code() == ErrorCode.SYSTEM_TABLE);
    }

    /// The rows of dead readers have no effect, but nobody else removes them.
    private void removeEndedHolds() {
        Bytes from = VersionHold.PREFIX;
        submit(
                new Query.Scan(from, from.prefixEnd(), Query.MAX_ROWS, Bytes.EMPTY),
                outcome -> {
                    if (outcome instanceof Outcome.Done done
                            && done.result() instanceof Result.Rows found)
                        found.rows().forEach(this::removeIfEnded);
                });
    }

    private void removeIfEnded(Row row) {
        if (VersionHold.decode(row.value())
                .filter(hold -> hold.hasEnded(clusterTime.get()))
                .isPresent())
            submit(
                    Requests.operation(
                            List.of(new Condition.ValueIs(row.key(), row.value())),
                            List.of(new Mutation.Delete(row.key()))),
                    unused -> {});
    }

    private Bytes key() {
        if (key == null) key = VersionHold.key(newId.getAsLong());
        return key;
    }

    private void submit(Operation operation, Consumer<NodeOutcome> then) {
        port.submit(
                new ClientRequest(
                        TableId.SYSTEM,
                        ShardId.NONE,
                        List.of(Consistency.LINEARIZABLE),
                        operation,
                        TraceContext.NONE,
                        REQUEST_DEADLINE),
                then);
    }
}
