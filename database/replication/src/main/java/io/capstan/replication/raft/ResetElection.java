package io.capstan.replication.raft;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.quorum.VoteResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.log.EmptyState;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.ConfigurationHistory;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.Role;
import io.capstan.replication.log.VoteCounter;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Elects a leader that begins the shard again without rows, when too few replicas still have them.
/// A survivor's rows are never used: it may have missed the write that replaced a value.
///
/// It is an [Election] with the same terms, votes and promises, in which [DurableMembers] stand for
/// the logs, so that all voters can take part. A pre-vote comes first. It must show that the voters
/// without rows leave no majority for an ordinary election, or go on succeeding for
/// [MemoryOptions#PATIENCE_TIMEOUTS] while no leader appears.
///
/// Invariants
/// 1. Whoever votes gives up its rows. So no majority is left that could continue the old history.
/// 2. A history that begins in term t has indexes from [#firstIndexOf] t on, above all earlier
///    ones. So its snapshot replaces every older state, and no such state satisfies its session
///    tokens.
///
/// Example: a and b restart, while c has index 900 in term 4. a wins term 5 with b, and installs
/// the empty state at 5 * 2^40. c gets that as a snapshot, like any follower that is far behind.
final class ResetElection {
    /// A term has room for 2^40 entries: four months of 100,000 writes a second.
    static final int TERM_SHIFT = 40;

    /// The answers to one request.
    private static final class Round {
        final long id;
        final VoteCounter votes = new VoteCounter();
        final SortedSet<ReplicaId> withoutRows = new TreeSet<>();
        HybridTime quietSince = HybridTime.ZERO;
        boolean succeeded;

        Round(long id) {
            this.id = id;
        }
    }

    /// Has voted for itself in the current term; that counts once `voteTicket` is durable.
    private record Candidate(Round round, long voteTicket) implements Role.Candidate {
        @Override
        public ReplicaRole reportedRole() {
            return ReplicaRole.CANDIDATE;
        }
    }

    private final MemoryReplica replica;
    private final MemoryState state;
    private @Nullable Round preVote;
    private long waitingSinceNanos;

    ResetElection(MemoryReplica replica, MemoryState state) {
        this.replica = replica;
        this.state = state;
    }

    static long firstIndexOf(long term) {
        return term << TERM_SHIFT;
    }

    /// No leader was heard for an election timeout.
    void leaderTimedOut() {
        if (preVote == null || !preVote.succeeded) waitingSinceNanos = state.nanos();
        preVote = null;
        if (!state.members.mayLead(state.self) || !replica.electionTimer.isFitToLead()) return;
        preVote = ask(false);
        countPreVotes(preVote);
    }

    /// There is a leader.
    void cancel() {
        preVote = null;
    }

    private Round ask(boolean binding) {
        Round round = new Round(state.random.nextLong());
        record(round, state.self, response(round.id, true));
        DurableMembers own = state.members;
        state.sendToVoters(
                new RaftMessage.ResetRequest(
                        state.term(), round.id, binding, own.term(), own.latest().epoch()));
        return round;
    }

    private RaftMessage.ResetResponse response(long round, boolean granted) {
        return new RaftMessage.ResetResponse(
                state.term(), round, granted, state.lostRows, state.quietSince);
    }

    private static void record(Round round, ReplicaId voter, RaftMessage.ResetResponse answer) {
        round.votes.record(voter, answer.granted());
        if (answer.lostRows()) round.withoutRows.add(voter);
        if (answer.granted())
            round.quietSince = HybridTime.max(round.quietSince, answer.quietSince());
    }

    void on(ActorAddress from, RaftMessage.ResetRequest request) {
        boolean free = !replica.electionTimer.isBoundToLeader();
        if (request.binding() && free && request.term() > state.term())
            replica.leadership.follow(request.term(), ReplicaId.NONE);
        boolean granted =
                free
                        && request.term() >= state.term()
                        && !state.members.isAheadOf(request.membersTerm(), request.membersEpoch())
                        && (!request.binding() || mayVoteFor(from.replica()));
        if (granted && request.binding()) {
            state.persist(state.hard.withVote(state.term(), from.replica()));
            giveUpRows();
            replica.electionTimer.candidateHeard();
        }
        state.respond(0, from, response(request.round(), granted));
    }

    private boolean mayVoteFor(ReplicaId candidate) {
        return (state.hard.vote().isNone() || state.hard.vote().equals(candidate))
                && state.leader().isNone();
    }

    private void giveUpRows() {
        if (!state.lostRows) state.mark(MemoryMark.SURVIVOR_GAVE_UP_ITS_ROWS);
        replica.refill.begin();
        preVote = null;
        state.role = new Role.Follower(ReplicaId.NONE);
    }

    void on(ActorAddress from, RaftMessage.ResetResponse answer) {
        if (answer.term() > state.term()) replica.leadership.follow(answer.term(), ReplicaId.NONE);
        if (preVote != null && preVote.id == answer.round()) {
            record(preVote, from.replica(), answer);
            countPreVotes(preVote);
        } else if (state.role instanceof Candidate candidate
                && candidate.round().id == answer.round()) {
            record(candidate.round(), from.replica(), answer);
            countVotes();
        }
    }

    private void countPreVotes(Round round) {
        if (round.withoutRows.isEmpty() || round.votes.tally(quorum()) != VoteResult.WON) return;
        round.succeeded = true;
        boolean hopeless =
                quorum().voteResult(voter -> !round.withoutRows.contains(voter)) == VoteResult.LOST;
        long patience = MemoryOptions.PATIENCE_TIMEOUTS * state.electionTimeoutNanos;
        if (!hopeless && state.nanos() - waitingSinceNanos < patience) return;
        state.mark(
                hopeless
                        ? MemoryMark.RESET_AFTER_A_MAJORITY_RESTARTED
                        : MemoryMark.RESET_AFTER_WAITING);
        startElection();
    }

    private Quorum quorum() {
        return state.members.latest().configuration().quorum();
    }

    private void startElection() {
        long ticket = state.persist(state.hard.withVote(state.term() + 1, state.self));
        state.verified = state.commit;
        giveUpRows();
        state.role = new Candidate(ask(true), ticket);
        state.publishLeadership();
        state.trace("standing-to-reset", "term=" + state.term());
        replica.electionTimer.restartTimer();
    }

    /// Also call it when something became durable: perhaps the replica's own vote.
    void countVotes() {
        if (!(state.role instanceof Candidate(Round round, long voteTicket))) return;
        if (round.succeeded
                || !state.isDurable(voteTicket)
                || round.votes.tally(quorum()) != VoteResult.WON) return;
        round.succeeded = true;
        // A client's clock follows timestamps, which may be ahead by twice the error.
        HybridTime fence = round.quietSince.plusMillis(2 * state.options.maxClockErrorMillis());
        HybridTime stamp = nextStamp();
        SnapshotChunk empty =
                new EmptyState(stamp, fence)
                        .asChunk(firstIndexOf(state.term()), state.members.committed());
        replica.snapshotReceiver.on(
                new ActorAddress(state.node, empty.descriptor().shard(), state.self),
                new LogMessage.SnapshotRequest(state.term(), round.id | 1, stamp, empty));
    }

    /// As for the first entry of any leader: later than all that an earlier one can have closed.
    private HybridTime nextStamp() {
        HybridTime latest = HybridTime.ofMillis(state.now.wall().latestMillis() + 1);
        return HybridTime.max(
                HybridTime.max(state.now.hybrid(), latest), state.log.lastStamp().next());
    }

    /// An empty state is installed. The winner proposes its latest members again, in the first
    /// entry of its term, so that no follower has that term without them.
    void emptyStateInstalled() {
        if (!(state.role instanceof Candidate) || state.applied != firstIndexOf(state.term()))
            return;
        ShardDescriptor latest = state.members.latest();
        if (latest.epoch() != state.configurations.descriptor().epoch())
            replica.appendHandler.append(
                    List.of(
                            new Entry(
                                    state.applied + 1,
                                    state.term(),
                                    nextStamp(),
                                    Entry.Kind.CONFIGURATION,
                                    ConfigurationHistory.encoded(latest))));
        state.lostRows = false;
        state.trace("reset", "term=" + state.term());
        replica.leadership.becomeLeader();
    }
}
