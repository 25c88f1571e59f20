package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitVote;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Commits one attempt on which all its shards vote. In a commit by votes, they decide it, and the
/// client gets its answer at once. In a three-phase commit, a quorum pre-commits before that.
///
/// The commit timestamp is the first one after all votes, so all coordinators of the attempt arrive
/// at the same. If a vote is missing, the coordinator runs a [VoteInquiry] or [Ballots], like any
/// voter in doubt.
///
/// Coordinators with different catalogs can divide an attempt among different voters. At most one
/// division gets all its votes: a shard keeps the rows that it has voted for, and votes only once.
///
/// Invariants
/// 1. The client hears "aborted" only if a quorum has pre-aborted, or a shard with rows of the
///    attempt will never vote for it. A shard that has lost these rows in a split proves nothing.
/// 2. A commit is finished only among the voters that have voted for it.
/// 3. The client is answered once.
final class VotedCommit implements Ballots.Listener {
    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final CommitFinisher finisher;
    private final Request request;
    private final CommitRequest commit;
    private final Map<ShardId, ReadWriteSet> rows;
    private final Voters voters;

    /// The shards of the last part, as they were when it was divided.
    private final List<ShardDescriptor> assumed = new ArrayList<>();

    /// The answers that were a yes, or the commit itself.
    private final List<Outcome.Done> answers = new ArrayList<>();

    private final List<CommitVote> votes = new ArrayList<>();
    private TransactionResult.Aborted reason = TwoPhaseProtocol.ABANDONED;
    private boolean collectsVotes = true;
    private boolean mayHaveCommitted;
    private int refusals;
    private boolean replied;

    /// `rows`: of all voters; empty for those that have only earlier parts.
    VotedCommit(
            ShardCalls calls,
            ShardDirectory directory,
            CommitFinisher finisher,
            Request request,
            CommitRequest commit,
            Map<ShardId, ReadWriteSet> rows) {
        this.calls = calls;
        this.directory = directory;
        this.finisher = finisher;
        this.request = request;
        this.commit = commit;
        this.rows = rows;
        voters = new Voters(commit.attempt(), List.copyOf(rows.keySet()));
        for (ShardId shard : rows.keySet()) directory.shard(shard).ifPresent(assumed::add);
    }

    void start() {
        calls.mark(
                isByVotes() ? VotesMark.BINDING_VOTES_REQUESTED : ThreePhaseMark.VOTES_REQUESTED);
        var asked =
                new TransactionCommand.VoteRequest(
                        voters.shards(), calls.timeBefore(commit), isByVotes());
        rows.forEach((shard, its) ->
                calls.step(
                        request,
                        shard,
                        new TransactionCommand.Prepare(
                                calls.tag(commit.stepExpiry(request.tag().expiry())),
                                commit.attempt(),
                                commit.part(),
                                shard,
                                its,
                                Optional.empty(),
                                Optional.of(asked)),
                        this::voted));
    }

    private boolean isByVotes() {
        return commit.shortcuts().byVotes();
    }

    private void voted(NodeOutcome outcome) {
        if (outcome instanceof Refusal refused && refused.code() != ErrorCode.EXPIRED) refusals++;
        if (!(outcome instanceof Outcome.Done done)
                || done.result() instanceof TransactionResult.Aborted) {
            if (collectsVotes) failed(outcome);
            return;
        }
        answers.add(done);
        if (done.result() instanceof TransactionResult.Voted(CommitVote vote)) votes.add(vote);
        if (answers.size() == rows.size()) allVoted();
    }

    private void allVoted() {
        for (Outcome.Done answer : answers)
            if (answer.result() instanceof TransactionResult.Committed committed) {
                ended(new Ballots.End.Committed(committed.time(), !votes.isEmpty()));
                return;
            }
        mayHaveCommitted = true;
        if (isByVotes()) {
            calls.mark(VotesMark.COMMITTED_IN_ONE_ROUND);
            ended(new Ballots.End.Committed(Voters.timeAfter(votes), true));
        } else ballots().preCommit(Voters.timeAfter(votes));
    }

    /// A vote of no is final. After any other failure, another coordinator may still get a yes.
    private void failed(NodeOutcome failure) {
        collectsVotes = false;
        reason = ShardCalls.reasonOf(failure);
        if (reason.code() == ErrorCode.FORGOTTEN) reply(reason.asRefusal());
        else if (failure instanceof Outcome.Done) ended(new Ballots.End.Aborted());
        else if (isByVotes())
            new VoteInquiry(calls, voters, !votes.isEmpty(), this)
                    .start(request.trace(), voters.remaining(directory), reason);
        else ballots().terminate();
    }

    private Ballots ballots() {
        Ballots ballots = new Ballots(calls, directory, request.trace(), voters, reason, this);
        votes.forEach(ballots::observe);
        return ballots;
    }

    @Override
    public boolean hadRows(Outcome.Done answer) {
        return commit.preparedShards().contains(answer.shard())
                || assumed.stream()
                        .anyMatch(shard ->
                                BoundsVersion.isAnswerOf(shard, answer.shard(), answer.position()));
    }

    @Override
    public void ended(Ballots.End end) {
        switch (end) {
            case Ballots.End.Committed(HybridTime time, boolean areVoters) -> {
                if (areVoters)
                    finisher.finish(
                            voters.shards(),
                            new UnfinishedCommit(commit.attempt(), time, voters.shards()),
                            commit.shortcuts());
                replyCommitted(time);
            }
            case Ballots.End.Aborted _ -> {
                if (!isByVotes()) calls.mark(ThreePhaseMark.ABORT_REPORTED);
                finisher.discard(commit.attempt(), voters.shards());
                reply(ShardCalls.withoutPosition(reason, HybridTime.ZERO));
            }
            case Ballots.End.InDoubt _ -> {
                directory.refresh();
                reply(inDoubt());
            }
        }
    }

    /// A refusal speaks only for this coordinator, and never starts a new attempt.
    private NodeOutcome inDoubt() {
        // One vote of this request may complete those of another, which was refused elsewhere.
        if (isByVotes() && refusals < rows.size())
            return new Outcome.Unknown(
                    "not all of the shards "
                            + voters.shards()
                            + " answer; the commit ends when they do");
        return mayHaveCommitted
                ? new Outcome.Unknown(
                        "no majority of the shards "
                                + voters.shards()
                                + " answers; the commit ends when one does")
                : reason.asRefusal();
    }

    private void replyCommitted(HybridTime time) {
        if (answers.size() < rows.size()) {
            reply(TwoPhaseCommit.LACKS_POSITION);
            return;
        }
        Outcome.Done first = answers.getFirst();
        List<TransactionResult.ShardPosition> others =
                answers.stream()
                        .skip(1)
                        .map(each ->
                                new TransactionResult.ShardPosition(each.shard(), each.position()))
                        .toList();
        NodeOutcome answer =
                new Outcome.Done(
                        new TransactionResult.Committed(time, others),
                        first.shard(),
                        first.position(),
                        time,
                        first.evidence());
        if (commit.commitWait()) calls.whenPast(request, time, answer, this::reply);
        else reply(answer);
    }

    private void reply(NodeOutcome outcome) {
        Invariant.check(!replied, "the commit of %s is answered twice", commit.attempt());
        replied = true;
        calls.reply(request, outcome);
    }
}
