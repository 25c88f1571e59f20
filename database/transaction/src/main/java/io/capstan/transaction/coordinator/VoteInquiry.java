package io.capstan.transaction.coordinator;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.CommitBallot;
import io.capstan.core.transaction.CommitVote;
import java.util.ArrayList;
import java.util.List;

/// Finds the outcome of a commit by votes, by asking every voter once. A voter that has no vote
/// records an abort, so all inquiries find the same. This is the recovery of CockroachDB's parallel
/// commits.
///
/// Invariants
/// 1. All votes together are the commit; nothing aborts them.
/// 2. A missing answer proves nothing.
/// 3. The listener hears of one end.
final class VoteInquiry {
    private final ShardCalls calls;
    private final Voters voters;
    private final Ballots.Listener listener;
    private final List<CommitVote> votes = new ArrayList<>();
    private int unanswered;

    /// Whether a shard is known to have voted among these voters. Until then, another coordinator
    /// may be committing the attempt among others.
    private boolean hasVote;

    private boolean lacksVote;
    private boolean abortedWithRows;
    private boolean isOver;

    VoteInquiry(ShardCalls calls, Voters voters, boolean hasVote, Ballots.Listener listener) {
        this.calls = calls;
        this.voters = voters;
        this.hasVote = hasVote;
        this.listener = listener;
    }

    /// `reason`: what voters record that have not voted yet.
    void start(TraceContext trace, List<ShardId> asked, TransactionResult.Aborted reason) {
        unanswered = asked.size();
        if (asked.isEmpty()) end(VotesMark.INQUIRY_LACKED_ANSWER, new Ballots.End.InDoubt());
        for (ShardId shard : asked)
            calls.command(
                    trace,
                    shard,
                    new TransactionCommand.Elect(
                            calls.tag(), voters.voter(shard), CommitBallot.NONE, reason),
                    this::answered);
    }

    private void answered(NodeOutcome outcome) {
        if (isOver) return;
        unanswered--;
        if (outcome instanceof Outcome.Done done) count(done);
        if (ShardCalls.resultOf(outcome) instanceof TransactionResult.Committed committed)
            end(
                    VotesMark.INQUIRY_FOUND_COMMIT,
                    new Ballots.End.Committed(committed.time(), hasVote));
        else if (votes.size() == voters.shards().size())
            end(
                    VotesMark.INQUIRY_FOUND_ALL_VOTES,
                    new Ballots.End.Committed(Voters.timeAfter(votes), true));
        else if (abortedWithRows || (lacksVote && hasVote))
            end(VotesMark.INQUIRY_FOUND_NO_VOTE, new Ballots.End.Aborted());
        else if (unanswered == 0) end(VotesMark.INQUIRY_LACKED_ANSWER, new Ballots.End.InDoubt());
    }

    private void count(Outcome.Done answer) {
        if (answer.result() instanceof TransactionResult.Voted(CommitVote vote)
                && vote.isBinding()
                && vote.voters().equals(voters.shards())) {
            votes.add(vote);
            hasVote = true;
            return;
        }
        lacksVote = true;
        abortedWithRows |=
                answer.result() instanceof TransactionResult.Aborted && listener.hadRows(answer);
    }

    private void end(VotesMark mark, Ballots.End end) {
        isOver = true;
        calls.mark(mark);
        listener.ended(end);
    }
}
