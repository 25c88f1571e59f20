package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.storage.shard.StagedLookups;
import io.capstan.storage.shard.StagedParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Makes locks and plain writes wait for the staged parts that reserve their rows. These parts have
/// given up their locks in the leader's memory.
///
/// A request waits here without a place in any queue, and is answered like one that has waited in a
/// queue: the client asks again, and finds deadlocks in the same way. The replica's limit on open
/// requests limits their number.
final class StagedLocks {
    private record Waiting(Request request, StagedLookups.Reserved row, long answerAtNanos) {}

    private final ParticipantContext context;
    private final StagingHeartbeats heartbeats;
    private final List<Waiting> waiting = new ArrayList<>();

    StagedLocks(ParticipantContext context, StagingHeartbeats heartbeats) {
        this.context = context;
        this.heartbeats = heartbeats;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Returns false if no staged part is in the way.
    boolean takesLock(Request request, RowsToRead target, LockRequest lock) {
        if (staged().isEmpty() || lock.policy() == WaitPolicy.SKIP_LOCKED) return false;
        StagedLookups.Reserved row =
                (target instanceof RowsToRead.Keys(List<Bytes> keys)
                                ? staged().lookups().reserved(keys, lock.mode(), lock.attempt())
                                : staged().lookups().writtenIn(KeyRange.ALL, lock.attempt()))
                        .orElse(null);
        if (row == null) return false;
        if (lock.policy() == WaitPolicy.NOWAIT)
            context.answer(request, locked(ErrorCode.ROW_LOCKED, row));
        else await(request, row, lock.pollMillis());
        return true;
    }

    /// Whether SKIP LOCKED leaves the key out.
    boolean isReserved(Bytes key, LockRequest lock) {
        return !staged().isEmpty()
                && staged().lookups()
                        .reserved(List.of(key), lock.mode(), lock.attempt())
                        .isPresent();
    }

    boolean takesPlainWrite(Request request, Command write) {
        if (staged().isEmpty()) return false;
        Optional<StagedLookups.Reserved> row = staged().lookups().blockerOf(write);
        row.ifPresent(found -> await(request, found, LockRequests.MAX_WAIT_MILLIS));
        return row.isPresent();
    }

    private void await(Request request, StagedLookups.Reserved row, int millis) {
        long waitNanos = Math.min(millis, LockRequests.MAX_WAIT_MILLIS) * 1_000_000L;
        waiting.add(new Waiting(request, row, context.now().monotonicNanos() + waitNanos));
        context.requestTicks();
    }

    void tick() {
        if (waiting.isEmpty()) return;
        List<Waiting> due = waiting.stream().filter(this::isDue).toList();
        waiting.removeIf(this::isDue);
        for (Waiting each : due) context.answer(each.request(), outcome(each));
    }

    private boolean isDue(Waiting each) {
        return each.answerAtNanos() <= context.now().monotonicNanos() || !isBlocked(each);
    }

    private boolean isBlocked(Waiting each) {
        return context.store().transactions().prepared().blocks(each.row().by());
    }

    private NodeOutcome outcome(Waiting each) {
        if (each.request().operation() instanceof Command)
            return locked(ErrorCode.OVERLOADED, each.row());
        List<Attempt> blockers = isBlocked(each) ? heartbeats.blockers(each.row().by()) : List.of();
        return context.done(
                new TransactionResult.LockPending(each.row().key(), blockers, List.of()),
                HybridTime.ZERO);
    }

    private static NodeOutcome locked(ErrorCode code, StagedLookups.Reserved row) {
        return new Refusal(code, StagedLookups.describe(row));
    }

    void addActivities(List<TransactionActivity> activities) {
        for (Waiting each : waiting)
            Participant.attemptOf(each.request().operation())
                    .ifPresent(attempt ->
                            activities.add(
                                    new TransactionActivity(
                                            attempt.transaction(),
                                            TransactionActivity.State.WAITING,
                                            1,
                                            each.row().key(),
                                            List.of(each.row().by().transaction()))));
    }

    private StagedParts staged() {
        return context.store().transactions().staged();
    }
}
