package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.HeldLocks;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.transaction.WaitPolicy;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Requests the locks of one run of a transaction, renews their leases, and detects deadlocks.
///
/// A waiting transaction learns from the leader whom it waits for, directly or not. It reports the
/// younger ones among them to the leaders of its own locks, where its waiters learn them. So an id
/// travels around a cycle only if it is the youngest there, and that transaction gives up. (Edge
/// chasing with priorities: Sinha and Natarajan, 1985.) Each member of a [WaitGroup] reports the
/// waits of all, and the one that waits gives up when the id of any comes back.
final class TransactionLocks {
    private static final Duration RENEW_EVERY = TransactionLimits.LOCK_LEASE.dividedBy(4);

    /// A transaction that holds locks asks again soon at first, to find a deadlock early.
    private static final int FIRST_POLL_MILLIS = 50;

    private static final int MAX_POLL_MILLIS = 200;

    /// Most waits end before they poll this slowly, and so cost their group no messages.
    private static final int GROUP_POLL_MILLIS = 100;

    final TransactionId id;
    private final TransactionRequests requests;
    private final Map<ShardId, TableId> tables = new TreeMap<>();
    private final Map<WaitGroup, List<Attempt>> groupBlockers = new LinkedHashMap<>();
    private List<Attempt> ownBlockers = List.of();
    private @Nullable WaitGroup group;

    /// The key at which the last poll has found a deadlock.
    private @Nullable Bytes deadlockedAt;

    private final TreeSet<ShardId> shards = new TreeSet<>();
    private List<Attempt> waitsFor = List.of();
    private BooleanSupplier stopsWaiting = () -> false;
    private boolean preparesParts;
    private boolean renewing;
    private boolean released;
    private int pollMillis;

    TransactionLocks(TransactionRequests requests) {
        this.requests = requests;
        id = requests.attempt().transaction();
    }

    void waitWith(WaitGroup others) {
        group = others;
    }

    /// For any thread.
    void groupChanged(WaitGroup changed) {
        requests.port.schedule(
                Duration.ZERO,
                () -> {
                    List<Attempt> blockers = changed.blockersOf(this);
                    if (blockers.isEmpty()) groupBlockers.remove(changed);
                    else groupBlockers.put(changed, blockers);
                    report();
                });
    }

    void stopWaitingIf(BooleanSupplier condition) {
        stopsWaiting = condition;
    }

    /// Locks and reads the target; the outcome is never a pending lock.
    Promise<NodeOutcome> lock(
            TableId table,
            RowsToRead target,
            ReadTime time,
            LockMode mode,
            WaitPolicy policy,
            HybridTime snapshot) {
        return lock(table, target, time, mode, policy, snapshot, Optional.empty());
    }

    Promise<NodeOutcome> lock(
            TableId table,
            RowsToRead target,
            ReadTime time,
            LockMode mode,
            WaitPolicy policy,
            HybridTime snapshot,
            Optional<ReadExtra> extra) {
        pollMillis = shards.isEmpty() ? MAX_POLL_MILLIS : FIRST_POLL_MILLIS;
        return Promise.repeat(() ->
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
                                                        snapshot)),
                                        Optional.empty(),
                                        extra))
                        .then(outcome -> answered(table, outcome)));
    }

    private Promise<Optional<NodeOutcome>> answered(TableId table, NodeOutcome outcome) {
        Result result = outcome instanceof Outcome.Done done ? done.result() : null;
        if (result instanceof TransactionResult.LockPending pending) {
            pending.shards().forEach(shard -> lockedIn(table, shard));
            return keepWaiting(pending).map(unused -> Optional.empty());
        }
        if (result instanceof TransactionResult.RowsRead read)
            read.positions().forEach(each -> lockedIn(table, each.shard()));
        endWait();
        return Promise.of(Optional.of(outcome));
    }

    private void lockedIn(TableId table, ShardId shard) {
        tables.put(shard, table);
        renewIn(shard);
    }

    private Promise<Promise.Nothing> keepWaiting(TransactionResult.LockPending pending) {
        Attempt self = requests.attempt();
        if (pending.blockers().contains(self)
                || (group != null && group.hasOtherAmong(pending.blockers(), this)))
            return deadlocked(pending);
        deadlockedAt = null;
        if (released || stopsWaiting.getAsBoolean() || requests.isExpired())
            throw giveUp(
                    pending,
                    ErrorCode.ROW_LOCKED,
                    "stopped waiting for "
                            + describe(pending)
                            + "; retry later, or see `capstan txn list`");
        if (group != null && pollMillis >= GROUP_POLL_MILLIS) group.waitsFor(pending.blockers());
        pollMillis = Math.min(MAX_POLL_MILLIS, pollMillis * 2);
        ownBlockers = pending.blockers();
        report();
        return Promise.done();
    }

    /// A member of a group asks once more: only a queue may be in its way, or the cycle may run
    /// through a lock that was just released.
    private Promise<Promise.Nothing> deadlocked(TransactionResult.LockPending pending) {
        if (group == null || (deadlockedAt != null && deadlockedAt.equals(pending.key())))
            throw giveUp(
                    pending,
                    ErrorCode.DEADLOCK,
                    "deadlock: transaction "
                            + id
                            + " waited for "
                            + describe(pending)
                            + ", which waited for it in turn; run the transaction again");
        deadlockedAt = pending.key();
        return tellAll(pending.shards(), new TransactionQuery.PassQueue(requests.attempt()));
    }

    private TransactionFailure giveUp(
            TransactionResult.LockPending pending, ErrorCode code, String message) {
        endWait();
        if (group != null)
            tellAll(
                    pending.shards(),
                    new TransactionQuery.UnlockKeys(requests.attempt(), List.of()));
        return new TransactionFailure(code, message);
    }

    private void endWait() {
        deadlockedAt = null;
        if (ownBlockers.isEmpty() && pollMillis < GROUP_POLL_MILLIS) return;
        ownBlockers = List.of();
        if (group != null) {
            group.waitsFor(List.of());
            groupBlockers.remove(group);
        }
        if (!waitsFor.isEmpty()) report();
    }

    private static String describe(TransactionResult.LockPending pending) {
        String what = pending.key().isEmpty() ? "a shard" : "key " + pending.key();
        return pending.blockers().isEmpty()
                ? what
                : what + ", locked by transaction " + pending.blockers().getFirst().transaction();
    }

    private void report() {
        List<Attempt> younger =
                Stream.concat(
                                ownBlockers.stream(),
                                groupBlockers.values().stream().flatMap(List::stream))
                        .filter(other -> id.isOlderThan(other.transaction()))
                        .distinct()
                        .limit(TransactionLimits.MAX_BLOCKERS)
                        .toList();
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
            if (group != null) group.add(this);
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
    Promise<Promise.Nothing> release(List<ShardId> committedShards) {
        released = true;
        if (renewing && group != null) group.remove(this);
        committedShards.forEach(shards::remove);
        return releaseShards();
    }

    /// Later locks belong to the next attempt, so that a late release leaves them alone.
    Promise<Promise.Nothing> releaseAndGoOn() {
        Promise<Promise.Nothing> result = releaseShards();
        requests.startNextAttempt();
        return result;
    }

    /// A leader that does not hear of it keeps these locks until the transaction ends.
    Promise<Promise.Nothing> unlock(TableId table, Collection<Bytes> keys) {
        return tellAbout(
                table, keys, batch -> new TransactionQuery.UnlockKeys(requests.attempt(), batch));
    }

    /// The same holds here, and for a cluster whose version cannot weaken locks.
    Promise<Promise.Nothing> weaken(TableId table, Collection<Bytes> keys, LockMode mode) {
        return tellAbout(
                table,
                keys,
                batch ->
                        new TransactionQuery.WeakenLocks(
                                new HeldLocks(requests.attempt(), mode, batch)));
    }

    private Promise<Promise.Nothing> tellAbout(
            TableId table,
            Collection<Bytes> keys,
            Function<List<Bytes>, TransactionQuery> message) {
        List<ShardId> its =
                shards.stream().filter(shard -> table.equals(tables.get(shard))).toList();
        TreeSet<Bytes> rest = new TreeSet<>(keys);
        return Promise.repeat(() ->
                rest.isEmpty()
                        ? Promise.of(Optional.of(Promise.Nothing.NOTHING))
                        : tellAll(its, message.apply(TransactionReads.takeBatch(rest)))
                                .map(unused -> Optional.empty()));
    }

    private Promise<Promise.Nothing> releaseShards() {
        if (shards.isEmpty()) return Promise.done();
        List<ShardId> all = List.copyOf(shards);
        shards.clear();
        return tellAll(all, new TransactionQuery.ReleaseLocks(requests.attempt()));
    }

    private Promise<Promise.Nothing> tellAll(List<ShardId> some, TransactionQuery message) {
        if (some.isEmpty()) return Promise.done();
        Promise<Promise.Nothing> result = new Promise<>();
        Set<ShardId> unanswered = new TreeSet<>(some);
        for (ShardId shard : some)
            requests.tellLeader(
                    shard,
                    message,
                    () -> {
                        if (unanswered.remove(shard) && unanswered.isEmpty())
                            result.complete(Promise.Nothing.NOTHING);
                    });
        return result;
    }
}
