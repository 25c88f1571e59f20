package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.store.Trust;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Asks the leader of one table's first shard for the version of SQL's catalog, again and again
/// while sessions rely on the answer or the leader is silent. For a table without a catalog it only
/// finds out the latter. Many threads call it at once.
final class LeaderWatch {
    /// An answer is relied on for this long after its question.
    static final Duration LEASE = Trust.CATALOG_LEASE.duration();

    /// A leader that takes longer counts as silent.
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final long INTERVAL_NANOS = 100_000_000;

    /// The questions end when nobody has used their answers for this long.
    private static final long IDLE_NANOS = 60_000_000_000L;

    private final Table table;
    private final ClientRuntime runtime;
    private volatile long version;
    private volatile long leaseEndNanos;
    private volatile long leaseWantedUntilNanos;
    private volatile long usedNanos;
    private volatile boolean isSilent;
    private volatile boolean isSought;
    private volatile @Nullable CapstanException dropped;

    /// Completes with the next answer; null while no questions are asked.
    private volatile @Nullable CompletableFuture<Boolean> nextAnswer;

    LeaderWatch(Table table, ClientRuntime runtime) {
        this.table = table;
        this.runtime = runtime;
        leaseEndNanos = runtime.monotonicNanos();
        leaseWantedUntilNanos = leaseEndNanos;
    }

    boolean isFor(Table other) {
        return dropped == null && table.id().equals(other.id());
    }

    boolean isSilent() {
        if (isSilent) usedNanos = runtime.monotonicNanos();
        return isSilent;
    }

    long recentVersion(WaitLimit limit) {
        long now = runtime.monotonicNanos();
        leaseWantedUntilNanos = now + IDLE_NANOS;
        if (nextAnswer == null) suspect();
        while (now - leaseEndNanos >= 0 && !isSilent()) {
            limit.requireThread();
            if (dropped != null) throw dropped;
            if (!StepWaiter.endsWithin(start(), StepWaiter.CHECK_MILLIS)) limit.check();
        }
        return version;
    }

    long newestVersion() {
        StepWaiter.join(isSilent() ? askReplica() : askLeader());
        if (dropped != null) throw dropped;
        if (isSilent) suspect();
        return version;
    }

    /// Asks until the leader answers, even if nobody uses the answers.
    void seek() {
        isSought = true;
        suspect();
    }

    boolean isSought() {
        return isSought && dropped == null;
    }

    void suspect() {
        var _ = start();
    }

    private synchronized CompletableFuture<Boolean> start() {
        usedNanos = runtime.monotonicNanos();
        CompletableFuture<Boolean> next = nextAnswer;
        if (next != null) return next;
        next = runtime.newFuture();
        nextAnswer = next;
        runtime.execute(this::poll);
        return next;
    }

    private void poll() {
        long startNanos = runtime.monotonicNanos();
        var _ = askLeader().thenRun(() -> endPoll(startNanos).complete(true));
    }

    private synchronized CompletableFuture<Boolean> endPoll(long startNanos) {
        CompletableFuture<Boolean> awaited = Objects.requireNonNull(nextAnswer);
        long now = runtime.monotonicNanos();
        if (dropped == null
                && (isSought
                        || now - leaseWantedUntilNanos < 0
                        || (isSilent && now - usedNanos < IDLE_NANOS))) {
            nextAnswer = runtime.newFuture();
            var _ =
                    runtime.schedule(
                            Duration.ofNanos(Math.max(0, startNanos + INTERVAL_NANOS - now)),
                            this::poll);
        } else {
            nextAnswer = null;
            isSilent = false;
        }
        return awaited;
    }

    private CompletionStage<Boolean> askLeader() {
        long startNanos = runtime.monotonicNanos();
        return ask(Consistency.LINEARIZABLE)
                .thenCompose(hasAnswered -> {
                    if (!hasAnswered && dropped == null)
                        return askReplica().thenApply(_ -> isSilent = true);
                    if (hasAnswered) leaseEndNanos = startNanos + LEASE.toNanos();
                    isSilent = false;
                    isSought = false;
                    return CompletableFuture.completedFuture(true);
                });
    }

    private CompletionStage<Boolean> askReplica() {
        return ask(Consistency.EVENTUAL);
    }

    /// Completes with whether there was an answer, and never fails.
    private CompletionStage<Boolean> ask(Consistency level) {
        return table.getAsync(
                        StorageKeys.CATALOG_VERSION, ReadOptions.at(level).withDeadline(PATIENCE))
                .handle((row, failure) -> {
                    if (failure == null)
                        row.map(Row::value)
                                .filter(value -> value.length() == Long.BYTES)
                                .ifPresent(this::raise);
                    else if (failure.getCause() instanceof CapstanException known
                            && known.is(ErrorCode.UNKNOWN_TABLE)) dropped = known;
                    return failure == null;
                });
    }

    private synchronized void raise(Bytes found) {
        version = Math.max(version, StoredCatalog.version(found));
    }
}
