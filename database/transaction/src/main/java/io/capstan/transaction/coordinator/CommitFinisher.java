package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Carries decisions to the prepared shards.
///
/// A shard that may be asked for the outcome of a commit keeps it as unfinished: the deciding shard
/// of a two-phase commit, and every voter of the other protocols. The finisher sends `Finish` to
/// all participants, and then `Complete` to these *keepers*. Only then may they forget the outcome,
/// because nobody will ask any more.
///
/// Nothing here is retried. The records stay in their shards until the work is done, and their
/// leaders ask for it again. Records name the shards that there were when they were made. If one is
/// merged into another, the router sends its requests there, and that shard has its outcomes.
///
/// Invariants
/// 1. A commit is finished by one chain of requests at a time.
/// 2. Whatever is in progress waits for an answer or a timer. Otherwise it would never end, every
///    later call for it would be ignored, and its rows would stay reserved.
/// 3. `Complete` is sent only after every participant has finished or was dropped.
final class CommitFinisher {
    /// The most transactions that are finished, or recovered by one protocol, at once; others have
    /// to ask again.
    static final int MAX_IN_PROGRESS = 4_096;

    /// Finished commits are reported to their keepers together, after this time.
    private static final long COMPLETE_AFTER_MILLIS = 100;

    private final ShardCalls calls;
    private final ShardDirectory directory;

    /// For each commit in progress, the number of keepers that have yet to answer `Complete`.
    private final Map<Attempt, Integer> finishing = new LinkedHashMap<>();

    private final Map<ShardId, List<Attempt>> finished = new TreeMap<>();

    CommitFinisher(ShardCalls calls, ShardDirectory directory) {
        this.calls = calls;
        this.directory = directory;
    }

    /// The attempt can never commit.
    void discard(Attempt attempt, List<ShardId> participants) {
        for (ShardId shard : participants) finishIn(shard, attempt, Optional.empty(), () -> {});
    }

    void finish(List<ShardId> keepers, UnfinishedCommit commit) {
        finish(keepers, commit, CommitShortcuts.NONE);
    }

    void finish(List<ShardId> keepers, UnfinishedCommit commit, CommitShortcuts shortcuts) {
        finish(keepers, commit, shortcuts.briefOutcome(), _ -> true);
    }

    /// For participants that a coordinator has taken from its catalog, and not from the deciding
    /// shard. If one of them was split, there may be others, and the commit stays unfinished.
    void finishUnlessMoved(ShardId decider, UnfinishedCommit commit) {
        finish(List.of(decider), commit, false, answer -> BoundsVersion.of(answer.position()) == 0);
    }

    private void finish(
            List<ShardId> keepers,
            UnfinishedCommit commit,
            boolean isBrief,
            Predicate<Outcome.Done> counts) {
        Attempt attempt = commit.attempt();
        Invariant.check(!commit.participants().isEmpty(), "%s has no shard to finish", attempt);
        if (finishing.size() >= MAX_IN_PROGRESS || finishing.containsKey(attempt)) return;
        finishing.put(attempt, keepers.size());
        List<Boolean> successes = new ArrayList<>();
        for (ShardId shard : commit.participants())
            finishIn(
                    shard,
                    attempt,
                    Optional.of(commit.time()),
                    isBrief,
                    counts,
                    success -> {
                        successes.add(success);
                        if (successes.size() < commit.participants().size()) return;
                        if (successes.contains(false)) finishing.remove(attempt);
                        else keepers.forEach(keeper -> completeLater(keeper, attempt));
                    });
    }

    /// Writes the attempt's parts in one shard, or drops them if there is no `commitTime`. `then`
    /// runs whether that has succeeded or not.
    void finishIn(ShardId shard, Attempt attempt, Optional<HybridTime> commitTime, Runnable then) {
        finishIn(shard, attempt, commitTime, false, _ -> true, _ -> then.run());
    }

    private void finishIn(
            ShardId shard,
            Attempt attempt,
            Optional<HybridTime> commitTime,
            boolean isBrief,
            Predicate<Outcome.Done> counts,
            Consumer<Boolean> then) {
        if (directory.isDropped(shard)) {
            then.accept(true);
            return;
        }
        calls.command(
                shard,
                new TransactionCommand.Finish(calls.tag(), attempt, commitTime, isBrief),
                outcome -> {
                    boolean hasMoreParts =
                            ShardCalls.resultOf(outcome) instanceof TransactionResult.Prepared;
                    if (hasMoreParts) finishIn(shard, attempt, commitTime, isBrief, counts, then);
                    else then.accept(outcome instanceof Outcome.Done done && counts.test(done));
                });
    }

    private void completeLater(ShardId keeper, Attempt attempt) {
        if (finished.isEmpty()) calls.after(COMPLETE_AFTER_MILLIS, this::complete);
        finished.computeIfAbsent(keeper, _ -> new ArrayList<>()).add(attempt);
    }

    private void complete() {
        finished.forEach((keeper, attempts) ->
                calls.command(
                        keeper,
                        new TransactionCommand.Complete(
                                calls.tag(), attempts.stream().map(Attempt::transaction).toList()),
                        _ -> attempts.forEach(this::completed)));
        finished.clear();
    }

    private void completed(Attempt attempt) {
        Invariant.check(finishing.containsKey(attempt), "%s was not being finished", attempt);
        finishing.computeIfPresent(attempt, (_, keepers) -> keepers == 1 ? null : keepers - 1);
    }

    /// Invariant 2. `otherCalls`: how many of the open requests are certainly not the finisher's.
    void checkInvariants(int otherCalls) {
        Invariant.check(
                finished.isEmpty() || calls.hasDelayedTasks(),
                "no timer will complete the commits in %s",
                finished);
        Invariant.check(
                finishing.isEmpty() || !finished.isEmpty() || calls.openCalls() > otherCalls,
                "%d commits are being finished by no request",
                finishing.size());
    }
}
