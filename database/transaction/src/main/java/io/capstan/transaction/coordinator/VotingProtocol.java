package io.capstan.transaction.coordinator;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitVote;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The protocols in which all shards vote. [VotedCommit] runs an attempt. A voter in doubt runs a
/// [VoteInquiry] in a commit by votes, and [Ballots] in a three-phase commit.
///
/// Two cases need no agreement among shards, and are left to two-phase commit: an attempt within
/// one shard, which is one entry of its log, and a shard that has [early parts][EarlyPart] but no
/// vote.
///
/// Invariant: a node terminates an attempt for its shards by one series of ballots at a time.
final class VotingProtocol implements AtomicCommit {
    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final CommitFinisher finisher;
    private final TwoPhaseProtocol twoPhase;
    private final Set<Attempt> terminating = new LinkedHashSet<>();

    VotingProtocol(
            ShardCalls calls,
            ShardDirectory directory,
            CommitFinisher finisher,
            TwoPhaseProtocol twoPhase) {
        this.calls = calls;
        this.directory = directory;
        this.finisher = finisher;
        this.twoPhase = twoPhase;
    }

    @Override
    public void commit(Request request, CommitRequest commit, Map<ShardId, ReadWriteSet> rows) {
        Map<ShardId, ReadWriteSet> all = new LinkedHashMap<>();
        for (ShardId earlier : commit.preparedShards()) all.put(earlier, ReadWriteSet.EMPTY);
        all.putAll(rows);
        if (all.size() > TransactionLimits.MAX_VOTERS) calls.reply(request, tooMany(all.size()));
        else if (!commit.isLastPart())
            new EarlyPart(calls, twoPhase, request, commit, rows).start();
        else if (commit.preparedShards().isEmpty() && rows.size() == 1)
            twoPhase.commit(request, commit, rows);
        else new VotedCommit(calls, directory, finisher, request, commit, all).start();
    }

    private static NodeOutcome tooMany(int shards) {
        return new Refusal(
                ErrorCode.TRANSACTION_TOO_LARGE,
                "the transaction uses "
                        + shards
                        + " shards, and the limit of its protocol is "
                        + TransactionLimits.MAX_VOTERS
                        + "; use commit=2pc, or split it");
    }

    /// An election can abort an attempt whose coordinator is only slow, so it waits for `mayAbort`.
    @Override
    public void recover(PartInDoubt doubt) {
        Attempt attempt = doubt.part().attempt();
        if (!doubt.mayAbort()
                || terminating.size() >= CommitFinisher.MAX_IN_PROGRESS
                || !terminating.add(attempt)) return;
        CommitVote vote = doubt.vote().orElseThrow();
        Voters voters = new Voters(attempt, vote.voters());
        if (vote.isBinding()) {
            inquire(voters, new Termination(doubt.shard(), voters));
            return;
        }
        calls.mark(ThreePhaseMark.TERMINATION_BY_VOTER);
        Ballots ballots =
                new Ballots(
                        calls,
                        directory,
                        TraceContext.NONE,
                        voters,
                        TwoPhaseProtocol.ABANDONED,
                        new Termination(doubt.shard(), voters));
        ballots.observe(vote);
        ballots.terminate();
    }

    /// The voters are of one table, so one of them is gone only with all others. A shard that
    /// `capstan recover` has given up counts as merged, and its successor answers.
    private void inquire(Voters voters, Termination termination) {
        if (voters.remaining(directory).size() < voters.shards().size())
            termination.ended(new Ballots.End.Aborted());
        else
            new VoteInquiry(calls, voters, true, termination)
                    .start(TraceContext.NONE, voters.shards(), TwoPhaseProtocol.ABANDONED);
    }

    private final class Termination implements Ballots.Listener {
        private final ShardId shard;
        private final Voters voters;

        Termination(ShardId shard, Voters voters) {
            this.shard = shard;
            this.voters = voters;
        }

        /// Not needed: the vote of `shard` already shows that there are no other voters.
        @Override
        public boolean hadRows(Outcome.Done answer) {
            return false;
        }

        /// The shard that has asked is finished on its own. The finisher may be busy with the same
        /// commit, waiting for a voter that does not answer.
        @Override
        public void ended(Ballots.End end) {
            Attempt attempt = voters.attempt();
            Runnable done = () -> terminating.remove(attempt);
            switch (end) {
                case Ballots.End.Committed(HybridTime time, _) -> {
                    finisher.finishIn(shard, attempt, Optional.of(time), done);
                    finisher.finish(
                            voters.shards(), new UnfinishedCommit(attempt, time, voters.shards()));
                }
                case Ballots.End.Aborted _ -> {
                    finisher.finishIn(shard, attempt, Optional.empty(), done);
                    finisher.discard(
                            attempt,
                            voters.shards().stream()
                                    .filter(other -> !other.equals(shard))
                                    .toList());
                }
                case Ballots.End.InDoubt _ -> done.run();
            }
        }
    }
}
