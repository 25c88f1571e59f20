package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RefusalCertainty;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Commits one attempt, or prepares one part of it.
///
/// All shards but the deciding one prepare. Then the deciding shard checks its own rows and decides
/// in one log entry. So a transaction within one shard takes one replication round, any other two.
///
/// Invariants
/// 1. The deciding shard is asked to commit only for the last part, and only after every other
///    shard of that part has prepared.
/// 2. The deciding shard is asked to abort at most once, and never to commit after that.
/// 3. The client hears "aborted" only after the deciding shard has recorded it. Another coordinator
///    may be committing the same attempt.
/// 4. The client is answered once.
final class TwoPhaseCommit {
    private final ShardCalls calls;
    private final CommitRecovery recovery;
    private final Request request;
    private final CommitRequest commit;
    private final Map<ShardId, ReadWriteSet> toPrepare;
    private final ShardId decider;
    private final ReadWriteSet decidersRows;
    private final List<ShardId> participants;
    private final List<TransactionResult.ShardPosition> positions = new ArrayList<>(0);
    private HybridTime after;
    private boolean aborting;
    private boolean mayHaveCommitted;
    private boolean replied;

    /// `rows`: by shard, not empty; the first shard decides, unless an earlier part has chosen one.
    TwoPhaseCommit(
            ShardCalls calls,
            CommitRecovery recovery,
            Request request,
            CommitRequest commit,
            Map<ShardId, ReadWriteSet> rows) {
        Invariant.check(!rows.isEmpty(), "%s commits no rows", commit.attempt());
        this.calls = calls;
        this.recovery = recovery;
        this.request = request;
        this.commit = commit;
        toPrepare = rows;
        decider =
                commit.preparedShards().isEmpty()
                        ? rows.keySet().iterator().next()
                        : commit.preparedShards().getFirst();
        ReadWriteSet own = commit.isLastPart() ? toPrepare.remove(decider) : null;
        decidersRows = own == null ? ReadWriteSet.EMPTY : own;
        participants = new ArrayList<>(toPrepare.keySet());
        for (ShardId earlier : commit.preparedShards())
            if (!toPrepare.containsKey(earlier)) participants.add(earlier);
        after =
                commit.commitWait()
                        ? HybridTime.max(
                                commit.after(),
                                HybridTime.ofMillis(calls.now().wall().latestMillis()))
                        : commit.after();
    }

    void start() {
        if (toPrepare.isEmpty()) decide();
        toPrepare.forEach((shard, rows) ->
                calls.step(
                        request,
                        shard,
                        new TransactionCommand.Prepare(
                                tag(), commit.attempt(), commit.part(), decider, rows),
                        this::prepared));
    }

    private RequestTag tag() {
        return calls.tag(request.tag().expiry());
    }

    private void prepared(Outcome outcome) {
        if (aborting) return;
        if (!(outcome instanceof Outcome.Done done)
                || done.result() instanceof TransactionResult.Aborted) {
            abort(outcome);
            return;
        }
        after = HybridTime.max(after, done.stamp());
        int place = done.shard().equals(decider) ? 0 : positions.size();
        positions.add(place, new TransactionResult.ShardPosition(done.shard(), done.position()));
        if (positions.size() < toPrepare.size()) return;
        if (commit.isLastPart()) decide();
        else
            reply(
                    new Outcome.Done(
                            new TransactionResult.Prepared(positions),
                            done.shard(),
                            done.position(),
                            after));
    }

    private void decide() {
        Invariant.check(commit.isLastPart() && !aborting, "%s must not commit", commit.attempt());
        Invariant.check(
                positions.size() == toPrepare.size(),
                "a commit is decided after %d of %d shards have prepared",
                positions.size(),
                toPrepare.size());
        calls.step(
                request,
                decider,
                new TransactionCommand.Commit(
                        tag(), commit.attempt(), decidersRows, participants, after),
                outcome -> {
                    mayHaveCommitted = !(outcome instanceof Outcome.Refused);
                    if (outcome instanceof Outcome.Done done) decided(done);
                    else abort(outcome);
                });
    }

    private void abort(Outcome failure) {
        Invariant.check(!aborting, "%s is aborted twice", commit.attempt());
        aborting = true;
        TransactionResult.Aborted reason = reasonOf(failure);
        calls.step(
                request,
                decider,
                new TransactionCommand.Abort(calls.tag(), commit.attempt(), reason),
                outcome -> {
                    if (outcome instanceof Outcome.Done done) decided(done);
                    // A refusal speaks only for this coordinator, and never starts a new attempt.
                    else
                        reply(
                                RefusalCertainty.outcome(
                                        reasonOf(outcome).asRefusal(), mayHaveCommitted));
                });
    }

    private static TransactionResult.Aborted reasonOf(Outcome failure) {
        if (ShardCalls.resultOf(failure) instanceof TransactionResult.Aborted aborted)
            return aborted;
        if (failure instanceof Outcome.Refused refused && refused.code() != ErrorCode.EXPIRED)
            return new TransactionResult.Aborted(refused.code(), refused.message());
        return new TransactionResult.Aborted(
                ErrorCode.COMMIT_INTERRUPTED,
                "a shard of the transaction did not answer in time; run it again, or check `capstan status`");
    }

    private void decided(Outcome.Done decision) {
        if (!(decision.result() instanceof TransactionResult.Committed committed)) {
            recovery.discard(commit.attempt(), participants);
            reply(decision);
            return;
        }
        // A late copy of an early part does not know all participants.
        if (commit.isLastPart() && !participants.isEmpty())
            recovery.finish(
                    decider,
                    new UnfinishedCommit(commit.attempt(), committed.time(), participants));
        if (positions.size() < toPrepare.size()) {
            // The session needs its position in every shard. The client sends the request again.
            reply(
                    new Outcome.Unknown(
                            "the transaction has committed, but one of its shards does not answer"));
            return;
        }
        Outcome answer =
                new Outcome.Done(
                        new TransactionResult.Committed(committed.time(), positions),
                        decider,
                        decision.position(),
                        committed.time(),
                        decision.evidence());
        markReplied();
        if (commit.commitWait()) replyWhenPast(calls, request, committed.time(), answer);
        else calls.reply(request, answer);
    }

    private void reply(Outcome outcome) {
        markReplied();
        calls.reply(request, outcome);
    }

    private void markReplied() {
        Invariant.check(!replied, "the commit of %s is answered twice", commit.attempt());
        replied = true;
    }

    /// Commit wait: answers once `time` has passed on every correct clock.
    static void replyWhenPast(ShardCalls calls, Request request, HybridTime time, Outcome answer) {
        long millis = calls.now().wall().commitWaitMillis(time.millis());
        if (millis <= 0) calls.reply(request, answer);
        else if (!time.isAfter(request.tag().expiry()))
            calls.after(millis, () -> replyWhenPast(calls, request, time, answer));
        else calls.reply(request, new Outcome.Unknown("commit wait would end after the deadline"));
    }
}
