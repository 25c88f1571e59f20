package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitVote;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.PreparedPart;
import io.capstan.storage.shard.PreparedParts;
import io.capstan.storage.shard.StagedPart;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The requests that wait until a prepared transaction is finished, and the recovery of
/// transactions that stay prepared or unfinished because their coordinator has failed.
///
/// The number of waiters is limited by the replica's limit on open requests.
///
/// Invariant: a request begins to wait only for an attempt that is prepared here. Recovery ends
/// every such attempt, and so every wait.
final class PreparedWaiters {
    /// A working coordinator finishes sooner, so asking earlier would only add messages.
    private static final long ASK_AFTER_MILLIS = 50;

    /// How long an undecided transaction may keep others waiting.
    private static final long ABORT_AFTER_MILLIS = 1_000;

    /// The same if nobody waits for it.
    private static final long ABORT_UNNOTICED_AFTER_MILLIS = 5_000;

    private static final long FINISH_AFTER_MILLIS = 1_000;
    private static final long RECOVERY_PAUSE_NANOS = 50_000_000;

    private record WaitingRequest(Request request, Runnable retry) {}

    private final ParticipantContext context;
    private final StagingHeartbeats heartbeats;
    private final Map<Attempt, List<WaitingRequest>> byBlocker = new LinkedHashMap<>();
    private long nextRecoveryNanos = Long.MIN_VALUE;

    PreparedWaiters(ParticipantContext context, StagingHeartbeats heartbeats) {
        this.heartbeats = heartbeats;
        this.context = context;
    }

    boolean isEmpty() {
        return byBlocker.isEmpty();
    }

    void add(Attempt blocker, Request request, Runnable retry) {
        Invariant.check(
                prepared().contains(blocker),
                "a request waits for %s, which is not prepared",
                blocker);
        byBlocker
                .computeIfAbsent(blocker, _ -> new ArrayList<>())
                .add(new WaitingRequest(request, retry));
        context.requestTicks();
    }

    /// Retries the requests whose blocker is finished, in the order in which they came.
    void retryUnblocked() {
        if (isEmpty()) return;
        List<WaitingRequest> ready = new ArrayList<>();
        byBlocker
                .entrySet()
                .removeIf(each -> {
                    if (prepared().blocks(each.getKey())) return false;
                    ready.addAll(each.getValue());
                    return true;
                });
        for (WaitingRequest each : ready) if (context.isAwaited(each.request())) each.retry().run();
    }

    void tick(boolean isLeader) {
        if (context.now().monotonicNanos() < nextRecoveryNanos) return;
        nextRecoveryNanos = context.now().monotonicNanos() + RECOVERY_PAUSE_NANOS;
        byBlocker
                .values()
                .forEach(list -> list.removeIf(each -> !context.isAwaited(each.request())));
        byBlocker.values().removeIf(List::isEmpty);
        for (Attempt attempt : prepared().attempts()) {
            PreparedPart part = prepared().of(attempt).getLast();
            long age = ageMillis(part.preparedAt());
            if (byBlocker.containsKey(attempt) && age >= ASK_AFTER_MILLIS)
                resolve(part, age >= ABORT_AFTER_MILLIS);
            else if (isLeader && isAbandoned(attempt, age)) resolve(part, true);
        }
        if (!isLeader) return;
        for (UnfinishedCommit commit : context.store().transactions().outcomes().unfinished())
            if (ageMillis(commit.time()) >= FINISH_AFTER_MILLIS) context.finish(commit);
    }

    private boolean isAbandoned(Attempt attempt, long ageMillis) {
        return stagedPart(attempt).filter(part -> !part.isCommitted()).isPresent()
                ? !heartbeats.isAlive(attempt)
                : ageMillis >= ABORT_UNNOTICED_AFTER_MILLIS;
    }

    private Optional<StagedPart> stagedPart(Attempt attempt) {
        return context.store().transactions().staged().of(attempt);
    }

    /// A younger transaction gave way to this one instead of waiting, which counts as waiting too.
    void gaveWayTo(Attempt blocker) {
        List<PreparedPart> parts = prepared().of(blocker);
        long age = parts.isEmpty() ? 0 : ageMillis(parts.getLast().preparedAt());
        if (age >= ASK_AFTER_MILLIS) resolve(parts.getLast(), age >= ABORT_AFTER_MILLIS);
    }

    private void resolve(PreparedPart part, boolean mayAbort) {
        context.resolve(
                new PartInDoubt(context.store().shard(), part, voteOf(part.attempt()), mayAbort));
    }

    private Optional<CommitVote> voteOf(Attempt attempt) {
        return context.store().transactions().votes().of(attempt);
    }

    void addActivities(List<TransactionActivity> activities, boolean showsVotes) {
        for (Attempt attempt : prepared().attempts()) {
            Optional<StagedPart> staged = stagedPart(attempt);
            if (staged.isPresent()) {
                activities.add(activityOf(staged.get()));
                continue;
            }
            List<PreparedPart> parts = prepared().of(attempt);
            int rows = parts.stream().mapToInt(part -> part.rows().writes().size()).sum();
            activities.add(
                    new TransactionActivity(
                            attempt.transaction(),
                            voteOf(attempt)
                                    .filter(_ -> showsVotes)
                                    .map(CommitVote::state)
                                    .orElse(TransactionActivity.State.PREPARED),
                            rows,
                            firstKey(parts.getFirst().rows()),
                            List.of()));
        }
        byBlocker.forEach((blocker, waiting) -> {
            for (WaitingRequest each : waiting)
                Participant.attemptOf(each.request().operation())
                        .ifPresent(attempt ->
                                activities.add(
                                        new TransactionActivity(
                                                attempt.transaction(),
                                                TransactionActivity.State.WAITING,
                                                0,
                                                Bytes.EMPTY,
                                                List.of(blocker.transaction()))));
        });
        for (UnfinishedCommit commit : context.store().transactions().outcomes().unfinished())
            activities.add(
                    new TransactionActivity(
                            commit.attempt().transaction(),
                            TransactionActivity.State.FINISHING,
                            0,
                            Bytes.EMPTY,
                            List.of()));
    }

    private static TransactionActivity activityOf(StagedPart part) {
        TransactionActivity.State undecided =
                part.isSealed()
                        ? TransactionActivity.State.PREPARED
                        : TransactionActivity.State.HOLDS_LOCKS;
        return new TransactionActivity(
                part.attempt().transaction(),
                part.isCommitted() ? TransactionActivity.State.FINISHING : undecided,
                Math.clamp(part.writes(), 0, Integer.MAX_VALUE),
                Bytes.EMPTY,
                List.of());
    }

    private static Bytes firstKey(ReadWriteSet rows) {
        if (!rows.writes().isEmpty()) return rows.writes().getFirst().key();
        return rows.keyReads().isEmpty() ? Bytes.EMPTY : rows.keyReads().getFirst().key();
    }

    private long ageMillis(HybridTime time) {
        return context.now().hybrid().millis() - time.millis();
    }

    private PreparedParts prepared() {
        return context.store().transactions().prepared();
    }
}
