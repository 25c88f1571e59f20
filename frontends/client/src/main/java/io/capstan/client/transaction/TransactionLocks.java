package io.capstan.client.transaction;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.transaction.WaitPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// Requests the locks of one run of a transaction, renews their leases, and detects deadlocks.
///
/// A waiting transaction learns from the leader whom it waits for, directly or not. It reports the
/// younger ones among them to the leaders of its own locks, where its waiters learn them. So an id
/// travels around a cycle only if it is the youngest there, and that transaction gives up. (Edge
/// chasing with priorities: Sinha and Natarajan, 1985.)
final class TransactionLocks {
    private static final Duration RENEW_EVERY = TransactionLimits.LOCK_LEASE.dividedBy(4);

    /// A transaction that holds locks asks again soon at first, to find a deadlock early.
    private static final int FIRST_POLL_MILLIS = 10;

    private static final int MAX_POLL_MILLIS = 200;

    private final TransactionRequests requests;
    private final TreeSet<ShardId> shards = new TreeSet<>();
    private List<Attempt> waitsFor = List.of();
    private BooleanSupplier stopsWaiting = () -> false;
    private boolean preparesParts;
    private boolean renewing;
    private boolean released;
    private int pollMillis;

    TransactionLocks(TransactionRequests requests) {
        this.requests = requests;
    }

    void stopWaitingIf(BooleanSupplier condition) {
        stopsWaiting = condition;
    }

    /// Locks and reads the target; the outcome is never a pending lock.
    AsyncResult<Outcome> lock(
            TableId table,
            RowsToRead target,
            ReadTime time,
            LockMode mode,
            WaitPolicy policy,
            HybridTime snapshot) {
        pollMillis = shards.isEmpty() ? MAX_POLL_MILLIS : FIRST_POLL_MILLIS;
        return AsyncResult.repeat(() ->
                requests.read(
                                table,
                                new TransactionQuery.Read(
                                        target,
                                        time,
                                        Optional.of(
                                                new LockRequest(
                                                        requests.attempt(),
                                                        mode,
                                                        policy,
                                                        pollMillis,
                                                        snapshot))))
                        .map(this::answered));
    }

    private Optional<Outcome> answered(Outcome outcome) {
        Result result = outcome instanceof Outcome.Done done ? done.result() : null;
        if (result instanceof TransactionResult.LockPending pending) {
            keepWaiting(pending);
            return Optional.empty();
        }
        if (result instanceof TransactionResult.RowsRead read)
            read.positions().forEach(each -> renewIn(each.shard()));
        report(List.of());
        return Optional.of(outcome);
    }

    private void keepWaiting(TransactionResult.LockPending pending) {
        pending.shards().forEach(this::renewIn);
        Attempt self = requests.attempt();
        if (pending.blockers().contains(self))
            throw new TransactionFailure(
                    ErrorCode.DEADLOCK,
                    "deadlock: transaction "
                            + self.transaction()
                            + " waited for "
                            + describe(pending)
                            + ", which waited for it in turn; run the transaction again");
        if (released || stopsWaiting.getAsBoolean() || requests.isExpired()) {
            report(List.of());
            throw new TransactionFailure(
                    ErrorCode.ROW_LOCKED,
                    "stopped waiting for "
                            + describe(pending)
                            + "; retry later, or see `capstan txn list`");
        }
        pollMillis = Math.min(MAX_POLL_MILLIS, pollMillis * 3 / 2);
        report(
                pending.blockers().stream()
                        .filter(other -> self.transaction().isOlderThan(other.transaction()))
                        .toList());
    }

    private static String describe(TransactionResult.LockPending pending) {
        String what = pending.key().isEmpty() ? "a shard" : "key " + pending.key();
        return pending.blockers().isEmpty()
                ? what
                : what + ", locked by transaction " + pending.blockers().getFirst().transaction();
    }

    private void report(List<Attempt> younger) {
        if (younger.equals(waitsFor)) return;
        waitsFor = younger;
        renew();
    }

    /// Keeps others from aborting a large commit while its parts are sent.
    void announceParts(List<ShardId> deciders) {
        preparesParts = true;
        deciders.forEach(this::renewIn);
        renew();
    }

    boolean isReleased() {
        return released;
    }

    /// The renewals are also the heartbeats of a staged part.
    void renewIn(ShardId shard) {
        shards.add(shard);
        if (released) release(List.of());
        else if (!renewing) {
            renewing = true;
            requests.port.schedule(RENEW_EVERY, this::renewalDue);
        }
    }

    private void renewalDue() {
        if (released) return;
        if (requests.isExpired()) {
            release(List.of());
            return;
        }
        renew();
        requests.port.schedule(RENEW_EVERY, this::renewalDue);
    }

    private void renew() {
        for (ShardId shard : shards)
            requests.tellLeader(
                    shard,
                    new TransactionQuery.RenewLocks(requests.attempt(), waitsFor, preparesParts),
                    () -> {});
    }

    /// Releases all locks, except in shards where a commit has done so.
    AsyncResult<AsyncResult.Nothing> release(List<ShardId> committedShards) {
        released = true;
        committedShards.forEach(shards::remove);
        return releaseShards();
    }

    /// Later locks belong to the next attempt, so that a late release leaves them alone.
    AsyncResult<AsyncResult.Nothing> releaseAndGoOn() {
        AsyncResult<AsyncResult.Nothing> result = releaseShards();
        requests.startNextAttempt();
        return result;
    }

    private AsyncResult<AsyncResult.Nothing> releaseShards() {
        if (shards.isEmpty()) return AsyncResult.done();
        AsyncResult<AsyncResult.Nothing> result = new AsyncResult<>();
        Set<ShardId> unanswered = new TreeSet<>(shards);
        for (ShardId shard = shards.pollFirst(); shard != null; shard = shards.pollFirst()) {
            ShardId asked = shard;
            requests.tellLeader(
                    asked,
                    new TransactionQuery.ReleaseLocks(requests.attempt()),
                    () -> {
                        if (unanswered.remove(asked) && unanswered.isEmpty())
                            result.complete(AsyncResult.Nothing.NOTHING);
                    });
        }
        return result;
    }
}
