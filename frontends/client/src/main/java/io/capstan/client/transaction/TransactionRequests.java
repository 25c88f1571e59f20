package io.capstan.client.transaction;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Sends the requests of one transaction within its deadline, and numbers its attempts.
final class TransactionRequests {
    private static final TableId NO_TABLE = new TableId(0);
    private static final Duration LEAST_TIME = Duration.ofMillis(1);

    /// A request names no chosen time that is further ahead of the client's clock, because a read
    /// moves its shard's timestamps there.
    private static final long MAX_SENT_LEAD_MILLIS = 250;

    /// Three times the largest `clock.max_error`: no timestamp of the cluster is further ahead.
    private static final long MAX_CLOCK_LEAD_MILLIS = 30_000;

    final TransactionPort port;
    final TransactionOptions options;

    /// Whether this run or an earlier one has used a table with `commit_wait=on`.
    boolean touchedCommitWaitTable;

    final int partRows;
    private final long startNanos;
    private final long greatestAgeNanos;

    /// Requests wait until the transaction is this old.
    private Duration leastAge = Duration.ZERO;

    /// It never commits, so it has no deadline, and a deadlock does not end it.
    boolean onlyHoldsLocks;

    /// See [CommitRequest#latestStep].
    Optional<HybridTime> latestStep = Optional.empty();

    /// Those that its commit may take.
    CommitShortcuts shortcuts = CommitShortcuts.NONE;

    private final Randomness random;
    private Attempt attempt;

    TransactionRequests(
            TransactionPort port, TransactionId id, TransactionOptions options, int partRows) {
        this.port = port;
        this.options = options;
        this.partRows = partRows;
        startNanos = port.monotonicNanos();
        greatestAgeNanos = options.deadline().minus(LEAST_TIME).toNanos();
        random = new Randomness(id.nonce());
        attempt = Attempt.first(id);
    }

    Attempt attempt() {
        return attempt;
    }

    /// Whether the commit checks everything that was read.
    boolean checksAllReads() {
        return options.isolation() == Isolation.SERIALIZABLE || options.linearizable();
    }

    /// Call it only when the current attempt can no longer commit.
    void startNextAttempt() {
        attempt = attempt.next();
    }

    private Duration age() {
        return Duration.ofNanos(port.monotonicNanos() - startNanos);
    }

    private Duration remaining() {
        return onlyHoldsLocks ? options.deadline() : options.deadline().minus(age());
    }

    /// Holds requests back while a chosen time is too far ahead, at most until the deadline. For a
    /// snapshot from a node whose clock is 400 ms faster, they wait 150 ms.
    void delayUntilNear(HybridTime time) {
        long afterStartMillis = time.millis() - attempt.transaction().startMillis();
        if (afterStartMillis - age().toMillis() > MAX_CLOCK_LEAD_MILLIS)
            throw new TransactionFailure(
                    ErrorCode.MALFORMED,
                    "the time of the snapshot is in the future; choose a past one, or check the"
                            + " clocks with `capstan doctor`");
        Duration near = Duration.ofMillis(afterStartMillis - MAX_SENT_LEAD_MILLIS);
        leastAge = Collections.min(List.of(near, options.deadline()));
    }

    /// The age that the transaction can reach while its next request is repeated.
    Duration ageAfterRequest() {
        return options.deadline().minus(remaining()).plus(port.requestDeadline());
    }

    boolean isExpired() {
        return (onlyHoldsLocks ? 0 : port.monotonicNanos() - startNanos) > greatestAgeNanos;
    }

    TransactionFailure expired() {
        return new TransactionFailure(
                ErrorCode.EXPIRED,
                "transaction "
                        + attempt.transaction()
                        + " did not end within its deadline of "
                        + Durations.format(options.deadline())
                        + "; nothing was written. Use a longer deadline");
    }

    Promise<NodeOutcome> read(TableId table, TransactionQuery.Read read) {
        return send(
                table,
                options.staleness().isZero()
                        ? Consistency.LINEARIZABLE
                        : new Consistency.Bounded(options.staleness()),
                read);
    }

    Promise<NodeOutcome> findFreshTime(List<String> tables) {
        return send(NO_TABLE, Consistency.LINEARIZABLE, new TransactionQuery.FindFreshTime(tables));
    }

    Promise<NodeOutcome> commit(CommitRequest commit) {
        return send(
                commit.tables().isEmpty() ? NO_TABLE : commit.tables().getFirst().table(),
                Consistency.LINEARIZABLE,
                commit);
    }

    private Promise<NodeOutcome> send(TableId table, Consistency level, Operation operation) {
        if (leastAge.isPositive() && leastAge.compareTo(age()) > 0)
            return pause(leastAge.minus(age())).then(unused -> send(table, level, operation));
        Duration remaining = remaining();
        if (remaining.compareTo(LEAST_TIME) < 0) throw expired();
        Promise<NodeOutcome> result = new Promise<>();
        port.submit(
                new ClientRequest(
                                table,
                                ShardId.NONE,
                                List.of(level),
                                operation,
                                TraceContext.NONE,
                                port.requestDeadline())
                        .within(remaining),
                result::complete);
        return result;
    }

    /// Sends a message about locks to a shard's leader. If it is lost, the lease runs out.
    void tellLeader(ShardId shard, TransactionQuery message, Runnable then) {
        port.submit(
                new ClientRequest(
                        NO_TABLE,
                        shard,
                        List.of(Consistency.LINEARIZABLE),
                        message,
                        TraceContext.NONE,
                        TransactionLimits.LOCK_LEASE),
                unused -> then.run());
    }

    /// A random pause that doubles with each failure, up to a quarter of a second.
    Promise<Promise.Nothing> backOff(int failures) {
        return pause(Duration.ofNanos(random.below(1_000_000L << Math.min(failures, 8))));
    }

    private Promise<Promise.Nothing> pause(Duration delay) {
        Promise<Promise.Nothing> result = new Promise<>();
        port.schedule(delay, () -> result.complete(Promise.Nothing.NOTHING));
        return result;
    }
}
