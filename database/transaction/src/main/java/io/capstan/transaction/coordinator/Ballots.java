package io.capstan.transaction.coordinator;

import static io.capstan.transaction.coordinator.ThreePhaseMark.BALLOT_OVERTAKEN;
import static io.capstan.transaction.coordinator.ThreePhaseMark.COMMITTED_IN_FIRST_BALLOT;
import static io.capstan.transaction.coordinator.ThreePhaseMark.OUTCOME_PROPOSED;
import static io.capstan.transaction.coordinator.ThreePhaseMark.TERMINATED_WITHOUT_FIRST_VOTER;
import static io.capstan.transaction.coordinator.ThreePhaseMark.TERMINATION_ABORTED;
import static io.capstan.transaction.coordinator.ThreePhaseMark.TERMINATION_COMMITTED;
import static io.capstan.transaction.coordinator.ThreePhaseMark.TERMINATION_FOUND_COMMIT;
import static io.capstan.transaction.coordinator.ThreePhaseMark.TERMINATION_FOUND_NO_VOTE;
import static io.capstan.transaction.coordinator.ThreePhaseMark.TERMINATION_LACKED_QUORUM;

import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.CommitBallot;
import io.capstan.core.transaction.CommitVote;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Decides one attempt of a three-phase commit by ballots: the second and third phase, and the
/// termination protocol of E3PC (Keidar and Dolev, 1998).
///
/// A ballot first has a quorum `Elect` it, and so learns their states. If the latest `lastAttempt`
/// among them was a pre-commit, it proposes to commit at the same time; otherwise to abort. Once a
/// quorum has followed its `PreDecide`, that is the outcome: every later ballot meets one of them,
/// and proposes the same.
///
/// Example: A, B and C have voted, and only A has pre-committed when the coordinator dies.
///
/// | ballot | reaches | finds | proposes | followed by |
/// | --- | --- | --- | --- | --- |
/// | 2 | B, C | no pre-commit | abort | B and C: aborted, but no `Finish` arrives |
/// | 3 | A, B | pre-commit of 1, pre-abort of 2 | abort, because 2 is later | A and B: aborted |
///
/// Invariants
/// 1. A commit is proposed only if all voters have voted yes, always at the same time.
/// 2. A ballot proposes once.
/// 3. The listener hears of one end.
final class Ballots {
    /// After so many ballots that later ones have overtaken, it gives up.
    private static final int MAX_BALLOTS = 4;

    /// The least range of the random pause after being overtaken.
    private static final long PAUSE_MILLIS = 50;

    /// How the ballots end.
    sealed interface End {
        /// `areVoters`: the commit was among these voters, and not those of another coordinator.
        record Committed(HybridTime time, boolean areVoters) implements End {}

        /// No coordinator can commit the attempt, whichever voters it knows.
        record Aborted() implements End {}

        /// Too few voters have answered, or their bounds have changed.
        record InDoubt() implements End {}
    }

    /// What the ballots are run for.
    interface Listener {
        /// Whether the shard that gave this answer had rows of the attempt at that moment.
        boolean hadRows(Outcome.Done answer);

        void ended(End end);
    }

    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final TraceContext trace;
    private final Voters voters;
    private final TransactionResult.Aborted reason;
    private final Listener listener;
    private CommitBallot latest = CommitBallot.FIRST;
    private int ballots;

    /// Whether a shard is known to have voted among these voters. Until then, another coordinator
    /// may be committing the attempt among others.
    private boolean hasVote;

    /// `reason`: what voters record that have not voted yet.
    Ballots(
            ShardCalls calls,
            ShardDirectory directory,
            TraceContext trace,
            Voters voters,
            TransactionResult.Aborted reason,
            Listener listener) {
        this.calls = calls;
        this.directory = directory;
        this.trace = trace;
        this.voters = voters;
        this.reason = reason;
        this.listener = listener;
    }

    /// Takes note of a vote among these voters.
    void observe(CommitVote vote) {
        hasVote = true;
        if (vote.lastElected().isAfter(latest)) latest = vote.lastElected();
    }

    /// All voters have voted yes.
    void preCommit(HybridTime time) {
        preDecide(CommitBallot.FIRST, Optional.of(time));
    }

    void terminate() {
        if (ballots++ == MAX_BALLOTS) {
            listener.ended(new End.InDoubt());
            return;
        }
        CommitBallot ballot = latest.next(calls.uniqueNumber());
        latest = ballot;
        new Round(ballot, quorum -> preDecide(ballot, proposal(quorum.values())))
                .ask(voter -> new TransactionCommand.Elect(calls.tag(), voter, ballot, reason));
    }

    private static Optional<HybridTime> proposal(Collection<CommitVote> quorum) {
        return Collections.max(quorum, Comparator.comparing(CommitVote::lastAttempt)).commitTime();
    }

    private void preDecide(CommitBallot ballot, Optional<HybridTime> time) {
        calls.mark(OUTCOME_PROPOSED);
        new Round(ballot, quorum -> decided(ballot, time, quorum.keySet()))
                .ask(voter -> new TransactionCommand.PreDecide(calls.tag(), voter, ballot, time));
    }

    private void decided(CommitBallot ballot, Optional<HybridTime> time, Set<ShardId> quorum) {
        if (ballot.equals(CommitBallot.FIRST)) calls.mark(COMMITTED_IN_FIRST_BALLOT);
        else {
            calls.mark(time.isPresent() ? TERMINATION_COMMITTED : TERMINATION_ABORTED);
            if (!quorum.contains(voters.shards().getFirst()))
                calls.mark(TERMINATED_WITHOUT_FIRST_VOTER);
        }
        listener.ended(time.isPresent() ? new End.Committed(time.get(), true) : new End.Aborted());
    }

    /// One request to each voter. It ends as soon as the answers allow, so a voter without a quorum
    /// of replicas delays nothing.
    private final class Round {
        private final CommitBallot ballot;
        private final Consumer<Map<ShardId, CommitVote>> withQuorum;
        private final List<ShardId> asked = voters.remaining(directory);
        private final Map<ShardId, CommitVote> followers = new TreeMap<>();
        private final long startNanos = calls.now().monotonicNanos();
        private int answers;

        /// A voter has no vote and never will, or has ended it by an abort.
        private boolean cannotCommit;

        private boolean abortedWithRows;
        private boolean isOver;

        Round(CommitBallot ballot, Consumer<Map<ShardId, CommitVote>> withQuorum) {
            this.ballot = ballot;
            this.withQuorum = withQuorum;
        }

        void ask(Function<TransactionCommand.Voter, TransactionCommand> step) {
            if (asked.isEmpty()) listener.ended(new End.InDoubt());
            for (ShardId shard : asked)
                calls.command(
                        trace,
                        shard,
                        step.apply(voters.voter(shard)),
                        outcome -> {
                            if (!isOver) isOver = ends(shard, outcome);
                        });
        }

        private boolean ends(ShardId shard, NodeOutcome outcome) {
            answers++;
            if (ShardCalls.resultOf(outcome) instanceof TransactionResult.Committed committed)
                return end(TERMINATION_FOUND_COMMIT, new End.Committed(committed.time(), hasVote));
            if (outcome instanceof Outcome.Done done) count(shard, done);
            if (abortedWithRows || (cannotCommit && hasVote))
                return end(TERMINATION_FOUND_NO_VOTE, new End.Aborted());
            if (voters.isQuorum(followers.keySet(), asked)) withQuorum.accept(followers);
            else if (latest.isAfter(ballot)) pauseAndTerminate();
            else
                return answers == asked.size() && end(TERMINATION_LACKED_QUORUM, new End.InDoubt());
            return true;
        }

        private void count(ShardId shard, Outcome.Done answer) {
            if (answer.result() instanceof TransactionResult.Voted(CommitVote vote)
                    && vote.voters().equals(voters.shards())) {
                observe(vote);
                if (vote.lastElected().equals(ballot)) followers.put(shard, vote);
                return;
            }
            cannotCommit = true;
            abortedWithRows |=
                    answer.result() instanceof TransactionResult.Aborted
                            && listener.hadRows(answer);
        }

        private boolean end(ThreePhaseMark mark, End end) {
            calls.mark(mark);
            listener.ended(end);
            return true;
        }

        /// Leaves the later ballot the time for its two rounds, and a random time more.
        private void pauseAndTerminate() {
            calls.mark(BALLOT_OVERTAKEN);
            long rounds = 2 * (calls.now().monotonicNanos() - startNanos) / 1_000_000;
            long random =
                    new Randomness(calls.uniqueNumber())
                            .below((ballots + 1) * (rounds + PAUSE_MILLIS));
            calls.after(rounds + random, Ballots.this::terminate);
        }
    }
}
