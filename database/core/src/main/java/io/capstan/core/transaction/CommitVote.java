package io.capstan.core.transaction;

import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// The durable state of a shard that has voted yes in a three-phase commit, until it learns the
/// outcome. The names are those of Keidar and Dolev, Increasing the Resilience of Distributed and
/// Replicated Database Systems (1998).
///
/// - `voters`: all shards of the attempt.
/// - `votedAt`: the timestamp of the vote's entry.
/// - `lastElected`: the shard follows no earlier ballot.
/// - `lastAttempt`: the ballot in which it last pre-committed or pre-aborted.
/// - `commitTime`: present if that was a pre-commit.
public record CommitVote(
        List<ShardId> voters,
        HybridTime votedAt,
        CommitBallot lastElected,
        CommitBallot lastAttempt,
        Optional<HybridTime> commitTime) {

    public CommitVote {
        voters = List.copyOf(voters);
    }

    public static CommitVote yes(List<ShardId> voters, HybridTime votedAt) {
        return new CommitVote(
                voters, votedAt, CommitBallot.FIRST, CommitBallot.NONE, Optional.empty());
    }

    /// A vote in a commit by votes. No ballot changes it, so none can abort a full set of them.
    public static CommitVote binding(List<ShardId> voters, HybridTime votedAt) {
        return yes(voters, votedAt).elect(CommitBallot.LAST);
    }

    public boolean isBinding() {
        return lastElected.equals(CommitBallot.LAST);
    }

    /// Whether the client may have heard of the commit already.
    public boolean mayBeAcknowledged() {
        return isBinding() || commitTime.isPresent();
    }

    /// The state after a request to follow this ballot.
    public CommitVote elect(CommitBallot ballot) {
        if (lastElected.isAfter(ballot)) return this;
        return new CommitVote(voters, votedAt, ballot, lastAttempt, commitTime);
    }

    /// The state after a request to pre-commit at `time`, or to pre-abort if there is none.
    public CommitVote preDecide(CommitBallot ballot, Optional<HybridTime> time) {
        if (lastElected.isAfter(ballot)) return this;
        return new CommitVote(voters, votedAt, ballot, ballot, time);
    }

    public TransactionActivity.State state() {
        if (isBinding()) return TransactionActivity.State.PREPARED;
        if (lastAttempt.equals(CommitBallot.NONE)) return TransactionActivity.State.VOTED;
        return commitTime.isPresent()
                ? TransactionActivity.State.PRE_COMMITTED
                : TransactionActivity.State.PRE_ABORTED;
    }
}
