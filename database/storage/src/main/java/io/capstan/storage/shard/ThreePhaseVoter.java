package io.capstan.storage.shard;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitVote;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// A shard as a voter of three-phase commits: it votes once, and then follows ballots. In a commit
/// by votes it follows none, and only shows its vote.
///
/// Invariants
/// 1. A shard votes yes for one list of voters, or records an abort; never both.
/// 2. After a yes, only `Finish` aborts the attempt here. An abort that a merge brings along says
///    nothing about this shard's vote.
/// 3. A vote counts only for the shard that cast it, also when the shard answers for another one
///    that it has taken over.
/// 4. A voter keeps the outcome of a commit until all voters have finished it, because it answers
///    "aborted" for what it does not know.
final class ThreePhaseVoter {
    private static final TransactionResult.Aborted NO_VOTE =
            new TransactionResult.Aborted(
                    ErrorCode.COMMIT_INTERRUPTED,
                    "a shard of the transaction has not voted for it; run it again");

    private final ShardId shard;
    private final CommitVotes votes;
    private final TransactionOutcomes outcomes;

    ThreePhaseVoter(ShardId shard, CommitVotes votes, TransactionOutcomes outcomes) {
        this.shard = shard;
        this.votes = votes;
        this.outcomes = outcomes;
    }

    /// Committed or aborted; empty if the attempt is undecided here.
    Optional<TransactionResult> outcome(Attempt attempt, HybridTime now) {
        return outcomes.of(attempt, now)
                .filter(known ->
                        known instanceof TransactionResult.Committed
                                || votes.votedAttempt(attempt).isEmpty());
    }

    /// `prepare` checks and reserves the rows. A coordinator that knows other voters has to wait
    /// for the outcome.
    TransactionResult vote(
            Attempt attempt,
            TransactionCommand.VoteRequest asked,
            HybridTime stamp,
            Supplier<TransactionResult> prepare) {
        List<ShardId> voters = asked.voters();
        CommitVote earlier = votes.of(attempt).orElse(null);
        if (earlier != null)
            return earlier.voters().equals(voters) && earlier.isBinding() == asked.isBinding()
                    ? new TransactionResult.Voted(earlier)
                    : new TransactionResult.Blocked(attempt);
        TransactionResult result = prepare.get();
        if (result instanceof TransactionResult.Aborted) outcomes.record(attempt, result, stamp);
        if (!(result instanceof TransactionResult.Prepared)) return result;
        return store(
                attempt,
                asked.isBinding()
                        ? CommitVote.binding(voters, stamp)
                        : CommitVote.yes(voters, stamp));
    }

    TransactionResult elect(TransactionCommand.Elect step, HybridTime stamp) {
        return follow(step.voter(), vote -> vote.elect(step.ballot()), step.reason(), stamp);
    }

    TransactionResult preDecide(TransactionCommand.PreDecide step, HybridTime stamp) {
        return follow(
                step.voter(),
                vote -> vote.preDecide(step.ballot(), step.commitTime()),
                NO_VOTE,
                stamp);
    }

    /// Any answer but a commit or a vote among the same voters means that `asked` has no vote among
    /// them, and never will.
    private TransactionResult follow(
            TransactionCommand.Voter asked,
            UnaryOperator<CommitVote> step,
            TransactionResult.Aborted reason,
            HybridTime stamp) {
        Attempt attempt = asked.attempt();
        Optional<TransactionResult> known = outcome(attempt, stamp);
        if (known.isPresent()) return known.get();
        CommitVote vote = votes.of(attempt).orElse(null);
        if (vote == null) {
            outcomes.record(attempt, reason, stamp);
            return reason;
        }
        if (!vote.voters().equals(asked.voters())) return new TransactionResult.Voted(vote);
        if (!asked.shard().equals(shard)) return NO_VOTE;
        return store(attempt, step.apply(vote));
    }

    private TransactionResult store(Attempt attempt, CommitVote vote) {
        votes.put(attempt, vote);
        return new TransactionResult.Voted(vote);
    }

    /// The shard has learned the outcome, which replaces its vote.
    void finish(Attempt attempt, Optional<HybridTime> commitTime) {
        CommitVote vote = votes.of(attempt).orElse(null);
        if (vote == null) return;
        votes.remove(attempt);
        commitTime.ifPresent(
                time -> outcomes.addUnfinished(new UnfinishedCommit(attempt, time, vote.voters())));
    }
}
