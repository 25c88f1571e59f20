package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.storage.shard.PreparedPart;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Carries decisions to the prepared shards, and obtains a decision where none was made.
///
/// Nothing here is retried. The records stay in their shards until the work is done, and their
/// leaders ask for it again.
///
/// Example: a transfer writes `a` in shard A, which decides, and `b` in shard B. B has prepared,
/// and then the coordinator's node crashes. A read of `b` waits, so B has the coordinator of its
/// own node [#resolve] the part, by asking A:
///
/// | A answers | because | what follows |
/// | --- | --- | --- |
/// | committed at t | its `Commit` was applied | `Finish(t)`: B writes `b` at time t |
/// | aborted | its check failed, or it was told to abort | `Finish`: B drops the part |
/// | undecided | the `Commit` is late or lost | B asks again; once the part is 1 s old, `Abort` to A |
///
/// B cannot simply drop the part when it loses patience: the `Commit` may still be on its way. So
/// `Commit` and `Abort` both go through A's log, where the first one stands and the second one gets
/// its result. If the `Commit` wins, the answer to `Abort` is "committed", and B writes `b`.
///
/// If nobody reads `b`, the work starts at the other end. A keeps its commit as unfinished, and
/// after 1 s its leader has a coordinator [#finish] it: `Finish(t)` to B, then `Complete` to A.
/// Only then may A forget the outcome, because B will not ask any more.
///
/// Records name the shards that there were when they were made. If A is merged into another shard,
/// the router sends its requests there, and that shard has its outcomes.
///
/// Invariants
/// 1. A part is resolved, and a commit is finished, by one chain of requests at a time.
/// 2. Whatever is in progress waits for an answer or a timer. Otherwise it would never end, every
///    later call for it would be ignored, and its rows would stay reserved.
/// 3. `Complete` is sent only after every participant has finished or was dropped.
final class CommitRecovery {
    /// The most transactions that are resolved, or finished, at once; others have to ask again.
    private static final int MAX_IN_PROGRESS = 4_096;

    /// Finished commits are reported to their deciding shard together, after this time.
    private static final long COMPLETE_AFTER_MILLIS = 100;

    private static final TransactionResult.Aborted ABANDONED =
            new TransactionResult.Aborted(
                    ErrorCode.COMMIT_INTERRUPTED,
                    "the commit took too long while it reserved rows; run the transaction again");

    private record PreparedAttempt(ShardId shard, Attempt attempt) {}

    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final Set<PreparedAttempt> resolving = new LinkedHashSet<>();
    private final Set<Attempt> finishing = new LinkedHashSet<>();
    private final Map<ShardId, List<Attempt>> finished = new TreeMap<>();

    CommitRecovery(ShardCalls calls, ShardDirectory directory) {
        this.calls = calls;
        this.directory = directory;
    }

    /// The attempt is recorded as aborted.
    void discard(Attempt attempt, List<ShardId> participants) {
        for (ShardId shard : participants)
            finishIn(shard, attempt, Optional.empty(), _ -> true, _ -> {});
    }

    void finish(ShardId decider, UnfinishedCommit commit) {
        finish(decider, commit, _ -> true);
    }

    /// For participants that a coordinator has taken from its catalog, and not from the deciding
    /// shard. If one of them was split, there may be others, and the commit stays unfinished.
    void finishUnlessMoved(ShardId decider, UnfinishedCommit commit) {
        finish(decider, commit, answer -> BoundsVersion.of(answer.position()) == 0);
    }

    private void finish(ShardId decider, UnfinishedCommit commit, Predicate<Outcome.Done> counts) {
        Invariant.check(
                !commit.participants().isEmpty(), "%s has no shard to finish", commit.attempt());
        if (finishing.size() >= MAX_IN_PROGRESS || !finishing.add(commit.attempt())) return;
        List<Boolean> successes = new ArrayList<>();
        for (ShardId shard : commit.participants())
            finishIn(
                    shard,
                    commit.attempt(),
                    Optional.of(commit.time()),
                    counts,
                    success -> {
                        successes.add(success);
                        if (successes.size() < commit.participants().size()) return;
                        if (successes.contains(false)) endFinishing(commit.attempt());
                        else completeLater(decider, commit.attempt());
                    });
    }

    private void finishIn(
            ShardId shard,
            Attempt attempt,
            Optional<HybridTime> commitTime,
            Predicate<Outcome.Done> counts,
            Consumer<Boolean> then) {
        if (directory.isDropped(shard)) {
            then.accept(true);
            return;
        }
        calls.command(
                shard,
                new TransactionCommand.Finish(calls.tag(), attempt, commitTime),
                outcome -> {
                    boolean hasMoreParts =
                            ShardCalls.resultOf(outcome) instanceof TransactionResult.Prepared;
                    if (hasMoreParts) finishIn(shard, attempt, commitTime, counts, then);
                    else then.accept(outcome instanceof Outcome.Done done && counts.test(done));
                });
    }

    private void completeLater(ShardId decider, Attempt attempt) {
        if (finished.isEmpty()) calls.after(COMPLETE_AFTER_MILLIS, this::complete);
        finished.computeIfAbsent(decider, _ -> new ArrayList<>()).add(attempt);
    }

    private void complete() {
        finished.forEach((decider, attempts) ->
                calls.command(
                        decider,
                        new TransactionCommand.Complete(
                                calls.tag(), attempts.stream().map(Attempt::transaction).toList()),
                        _ -> attempts.forEach(this::endFinishing)));
        finished.clear();
    }

    private void endFinishing(Attempt attempt) {
        Invariant.check(finishing.remove(attempt), "%s was not being finished", attempt);
    }

    /// Asks the deciding shard about a part that is prepared in `shard`.
    void resolve(ShardId shard, PreparedPart part, boolean mayAbort) {
        PreparedAttempt prepared = new PreparedAttempt(shard, part.attempt());
        if (resolving.size() >= MAX_IN_PROGRESS || !resolving.add(prepared)) return;
        if (directory.isDropped(part.decider())) {
            resolved(prepared, ABANDONED);
            return;
        }
        calls.query(
                part.decider(),
                new TransactionQuery.FindOutcome(part.attempt()),
                outcome -> {
                    Result known = ShardCalls.resultOf(outcome);
                    if (mayAbort
                            && known instanceof TransactionResult.Undecided undecided
                            && !undecided.preparesParts()) abort(prepared, part.decider());
                    else resolved(prepared, known);
                });
    }

    private void abort(PreparedAttempt prepared, ShardId decider) {
        calls.command(
                decider,
                new TransactionCommand.Abort(calls.tag(), prepared.attempt(), ABANDONED),
                outcome -> resolved(prepared, ShardCalls.resultOf(outcome)));
    }

    private void resolved(PreparedAttempt prepared, @Nullable Result decision) {
        Consumer<Boolean> end = _ -> endResolving(prepared);
        if (decision instanceof TransactionResult.Committed committed)
            finishIn(
                    prepared.shard(),
                    prepared.attempt(),
                    Optional.of(committed.time()),
                    _ -> true,
                    end);
        else if (decision instanceof TransactionResult.Aborted)
            finishIn(prepared.shard(), prepared.attempt(), Optional.empty(), _ -> true, end);
        else endResolving(prepared);
    }

    private void endResolving(PreparedAttempt prepared) {
        Invariant.check(resolving.remove(prepared), "%s was not being resolved", prepared);
    }

    /// Invariant 2. Each part has a request of its own, but one `Complete` serves many commits.
    void checkInvariants() {
        Invariant.check(
                resolving.size() <= calls.openCalls(),
                "%d parts are being resolved by %d requests",
                resolving.size(),
                calls.openCalls());
        Invariant.check(
                finished.isEmpty() || calls.hasDelayedTasks(),
                "no timer will complete the commits in %s",
                finished);
        Invariant.check(
                finishing.isEmpty() || !finished.isEmpty() || calls.openCalls() > resolving.size(),
                "%d commits are being finished by no request",
                finishing.size());
    }
}
