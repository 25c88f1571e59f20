package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RefusalCertainty;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Commits one attempt, or prepares one part of it.
///
/// All shards but the deciding one prepare. Then the deciding shard checks its own rows and decides
/// in one log entry. So a transaction within one shard takes one replication round, any other two.
///
/// If bounds change meanwhile, a shard refuses its rows and the attempt is aborted. The client's
/// next attempt divides them again. [DecidingKey] says who decides then.
///
/// Invariants
/// 1. The deciding shard is asked to commit only for the last part, and only after every other
///    shard of that part has prepared.
/// 2. The deciding shard is never asked to commit after it was asked to abort.
/// 3. The client hears "aborted" only after the deciding shard has recorded it. Another coordinator
///    may be committing the same attempt.
/// 4. The client is answered once.
final class TwoPhaseCommit {
    /// The session needs its position in every shard. The client sends the request again.
    static final NodeOutcome LACKS_POSITION =
            new Outcome.Unknown(
                    "the transaction has committed, but one of its shards does not answer");

    /// How often and how long an abort waits for the catalog that has the deciding key's shard.
    /// Then the outcome is unknown, and the client asks another node.
    private static final int CATALOG_WAITS = 20;

    private static final long CATALOG_WAIT_MILLIS = 50;

    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final CommitFinisher finisher;
    private final Request request;
    private final CommitRequest commit;
    private final Map<ShardId, ReadWriteSet> toPrepare;
    private final ShardId decider;
    private final Optional<DecidingKey> decidingKey;
    private final ReadWriteSet decidersRows;
    private final List<ShardId> participants;
    private final List<TransactionResult.ShardPosition> positions = new ArrayList<>(0);
    private Optional<TransactionCommand.Batch> batch = Optional.empty();
    private Consumer<NodeOutcome> receiver;

    /// What a shard's dedup record says about the batch.
    private @Nullable NodeOutcome earlierAnswer;

    private HybridTime after;
    private boolean aborting;
    private boolean mayHaveCommitted;
    private boolean replied;

    /// `rows`: by shard; the first shard decides, unless an earlier part has chosen one.
    TwoPhaseCommit(
            ShardCalls calls,
            ShardDirectory directory,
            CommitFinisher finisher,
            Request request,
            CommitRequest commit,
            Map<ShardId, ReadWriteSet> rows) {
        Invariant.check(
                !rows.isEmpty() || !commit.preparedShards().isEmpty(),
                "%s commits no rows",
                commit.attempt());
        this.calls = calls;
        this.directory = directory;
        this.finisher = finisher;
        this.request = request;
        this.commit = commit;
        receiver = outcome -> calls.reply(request, outcome);
        decidingKey = DecidingKey.of(commit, directory);
        toPrepare = new LinkedHashMap<>(rows);
        decider =
                commit.preparedShards().isEmpty()
                        ? rows.keySet().iterator().next()
                        : commit.preparedShards().getFirst();
        ReadWriteSet own = commit.isLastPart() ? toPrepare.remove(decider) : null;
        decidersRows = own == null ? ReadWriteSet.EMPTY : own;
        participants = new ArrayList<>(toPrepare.keySet());
        for (ShardId earlier : commit.preparedShards())
            if (!toPrepare.containsKey(earlier)) participants.add(earlier);
        after = calls.timeBefore(commit);
    }

    /// Commits a plain write. `then` gets the outcome of the attempt, or the answer that the write
    /// has had before.
    void start(TransactionCommand.Batch write, Consumer<NodeOutcome> then) {
        batch = Optional.of(write);
        receiver = then;
        start();
    }

    void start() {
        if (toPrepare.isEmpty()) decide();
        toPrepare.forEach((shard, rows) ->
                calls.step(
                        request,
                        shard,
                        new TransactionCommand.Prepare(
                                tag(), commit.attempt(), commit.part(), decider, rows, batch),
                        this::prepared));
    }

    private RequestTag tag() {
        return calls.tag(request.tag().expiry());
    }

    private void prepared(NodeOutcome outcome) {
        if (aborting) return;
        if (!(outcome instanceof Outcome.Done done)
                || done.result() instanceof TransactionResult.Aborted
                || isEarlierAnswer(done)) {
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
                        participants.isEmpty()
                                ? tag()
                                : calls.tag(commit.stepExpiry(request.tag().expiry())),
                        commit.attempt(),
                        decidersRows,
                        participants,
                        after,
                        batch,
                        commit.clearsUntil(),
                        commit.shortcuts().briefOutcome()),
                outcome -> {
                    mayHaveCommitted = !(outcome instanceof Refusal);
                    if (outcome instanceof Outcome.Done done && !isEarlierAnswer(done))
                        decided(done);
                    else abort(outcome);
                });
    }

    private static boolean isEarlierAnswer(Outcome.Done done) {
        return !(done.result() instanceof TransactionResult);
    }

    private void abort(NodeOutcome failure) {
        Invariant.check(!aborting, "%s is aborted twice", commit.attempt());
        aborting = true;
        if (failure instanceof Outcome.Done done && isEarlierAnswer(done)) earlierAnswer = done;
        askToAbort(ShardCalls.reasonOf(failure), CATALOG_WAITS);
    }

    private void askToAbort(TransactionResult.Aborted reason, int waitsLeft) {
        Optional<ShardDescriptor> holder = decidingKey.flatMap(key -> key.holder(directory));
        calls.step(
                request,
                holder.map(ShardDescriptor::shard).orElse(decider),
                new TransactionCommand.Abort(calls.tag(), commit.attempt(), reason),
                outcome -> {
                    // A refusal speaks only for this coordinator, and never starts a new attempt.
                    if (!(outcome instanceof Outcome.Done done))
                        reply(RefusalCertainty.outcome(refusalOf(outcome), mayHaveCommitted));
                    else if (isDecision(done, holder)) decided(done);
                    else abortLater(reason, waitsLeft);
                });
    }

    /// A client that hears of absent nodes may stop trying.
    private static Refusal refusalOf(NodeOutcome failure) {
        return failure instanceof Refusal refusal && refusal.reason() == Refusal.Reason.NODES_ABSENT
                ? refusal
                : ShardCalls.reasonOf(failure).asRefusal();
    }

    private boolean isDecision(Outcome.Done answer, Optional<ShardDescriptor> holder) {
        if (decidingKey.isEmpty() || answer.result() instanceof TransactionResult.Committed)
            return true;
        return holder.map(
                        shard -> BoundsVersion.isAnswerOf(shard, answer.shard(), answer.position()))
                .orElseGet(() -> BoundsVersion.of(answer.position()) == 0);
    }

    private void abortLater(TransactionResult.Aborted reason, int waitsLeft) {
        directory.refresh();
        if (waitsLeft > 0)
            calls.after(CATALOG_WAIT_MILLIS, () -> askToAbort(reason, waitsLeft - 1));
        else reply(new Outcome.Unknown("the shard that decides the commit was split or merged"));
    }

    private void decided(Outcome.Done decision) {
        if (!(decision.result() instanceof TransactionResult.Committed committed)) {
            finisher.discard(commit.attempt(), participants);
            reply(decision);
            return;
        }
        // A late copy of an early part does not know all participants.
        if (commit.isLastPart() && !participants.isEmpty()) finish(decision, committed.time());
        // After a split, the rows that were sent to the deciding shard may lie in two.
        boolean mayLackShard = aborting && BoundsVersion.of(decision.position()) > 0;
        if (positions.size() < toPrepare.size() || mayLackShard) {
            reply(LACKS_POSITION);
            return;
        }
        NodeOutcome answer =
                new Outcome.Done(
                        new TransactionResult.Committed(committed.time(), positions),
                        decision.shard(),
                        decision.position(),
                        committed.time(),
                        decision.evidence());
        if (commit.commitWait()) calls.whenPast(request, committed.time(), answer, this::reply);
        else reply(answer);
    }

    /// An earlier entry may have committed the attempt for a coordinator with other shards.
    private void finish(Outcome.Done decision, HybridTime time) {
        UnfinishedCommit unfinished = new UnfinishedCommit(commit.attempt(), time, participants);
        if (decision.stamp().equals(time))
            finisher.finish(List.of(decider), unfinished, commit.shortcuts());
        else if (BoundsVersion.of(decision.position()) == 0)
            finisher.finishUnlessMoved(decider, unfinished);
    }

    private void reply(NodeOutcome outcome) {
        Invariant.check(!replied, "the commit of %s is answered twice", commit.attempt());
        replied = true;
        receiver.accept(earlierAnswer == null ? outcome : earlierAnswer);
    }
}
