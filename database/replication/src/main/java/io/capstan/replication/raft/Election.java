package io.capstan.replication.raft;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.VoteResult;
import io.capstan.core.shard.Member;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.replication.log.ElectionTimer;
import io.capstan.replication.log.LogState;
import io.capstan.replication.log.Role;
import io.capstan.replication.log.VoteCounter;

/// Elects the leader: pre-votes and votes.
///
/// Invariants
/// 1. A replica grants at most one vote per term, and sends it only once it is durable. No replica
///    leads in a term that it could forget: it might be elected in that term again, by the same
///    votes.
/// 2. A vote goes only to a candidate whose log is at least as up to date as the voter's.
/// 3. A replica that is bound to a leader (`ElectionTimer`) neither votes for another one nor
///    starts an election, unless that leader asked for it.
/// 4. A replica that is a voter neither of its own configuration nor of the newest committed one
///    starts no election. It may vote: a candidate counts the vote only if it knows a newer
///    configuration. A replica that waits for its first snapshot may vote, too: it has acknowledged
///    nothing, and without its vote a group that has lost another voter might have no majority.
///
/// Raft thesis 3.4, 3.6.1 (restriction), 3.8 (persistence), 4.2.2 (being removed), 4.2.3
/// (disruptive servers), 6.2 (check-quorum), 9.6 (pre-vote).
final class Election {
    /// Asks for votes in the current term. Its own vote counts once `voteTicket` is durable.
    /// `transfer`: the previous leader asked for this election.
    private record Candidate(VoteCounter votes, long voteTicket, boolean transfer)
            implements Role.Candidate {
        @Override
        public ReplicaRole reportedRole() {
            return ReplicaRole.CANDIDATE;
        }
    }

    private final RaftReplica replica;
    private final LogState state;
    private final ElectionTimer timer;

    Election(RaftReplica replica, LogState state) {
        this.replica = replica;
        this.state = state;
        this.timer = replica.electionTimer;
    }

    /// No leader was heard for an election timeout.
    void leaderTimedOut() {
        if (timer.mayStartElection()) askForPreVotes();
        else if (state.configurations.configuration().isLearner(state.self)) wakeGroup();
    }

    private void askForPreVotes() {
        state.mark(RaftMark.PRE_VOTE_STARTED);
        VoteCounter ballots = new VoteCounter();
        ballots.record(state.self, true);
        state.role = new Role.PreCandidate(state.term() + 1, ballots);
        state.publishLeadership();
        sendPreVoteRequests();
        countPreVotes();
    }

    /// A learner that hears from nobody starts no election. But it may have restarted, and lack
    /// entries while the group is quiescent: its pre-vote request wakes the others, and their
    /// answers do not count.
    private void wakeGroup() {
        state.mark(RaftMark.LEARNER_KNOCKED);
        sendPreVoteRequests();
    }

    private void sendPreVoteRequests() {
        sendToVoters(
                new RaftMessage.PreVoteRequest(
                        state.term(), state.log.lastIndex(), state.log.lastTerm()));
    }

    /// Thesis 9.6: granted if a vote would be, without any promise.
    void on(ActorAddress from, RaftMessage.PreVoteRequest request) {
        boolean current = request.term() >= state.term();
        boolean free = !timer.isBoundToLeader();
        boolean upToDate = state.log.isNotAheadOf(request.lastIndex(), request.lastTerm());
        if (!free) state.mark(RaftMark.PRE_VOTE_REFUSED_STICKY);
        else if (!upToDate) state.mark(RaftMark.PRE_VOTE_REFUSED_LOG);
        boolean granted = current && free && upToDate;
        state.respond(
                0,
                from,
                new RaftMessage.PreVoteResponse(state.term(), request.term() + 1, granted));
    }

    void on(ActorAddress from, RaftMessage.PreVoteResponse response) {
        if (!(state.role instanceof Role.PreCandidate pre)
                || pre.askedTerm() != response.askedTerm()) return;
        pre.votes().record(from.replica(), response.granted());
        countPreVotes();
    }

    private void countPreVotes() {
        if (!(state.role instanceof Role.PreCandidate pre)) return;
        switch (pre.votes().tally(state.configurations.quorum())) {
            case WON -> {
                state.mark(RaftMark.PRE_VOTE_WON);
                startElection(false);
            }
            case LOST -> state.role = new Role.Follower(ReplicaId.NONE);
            case PENDING -> {}
        }
    }

    /// Starts an election in a new term. The requests are sent at once, but the replica can win
    /// only once its own vote, and with it the term, is durable.
    private void startElection(boolean transfer) {
        state.mark(RaftMark.ELECTION_STARTED);
        long ticket = state.persist(state.hard.withVote(state.term() + 1, state.self));
        state.verified = state.commit;
        state.role = new Candidate(new VoteCounter(), ticket, transfer);
        state.publishLeadership();
        state.trace("standing", "term=" + state.term());
        timer.restartTimer();
        sendToVoters(
                new RaftMessage.VoteRequest(
                        state.term(), state.log.lastIndex(), state.log.lastTerm(), transfer));
    }

    private void sendToVoters(RaftMessage message) {
        for (Member member : state.configurations.descriptor().members()) {
            ReplicaId id = member.replica();
            if (!id.equals(state.self) && state.configurations.configuration().isVoter(id))
                state.out.send(state.addressOf(id), message);
        }
    }

    /// Something became durable: perhaps this replica's own vote.
    void persisted() {
        if (!(state.role instanceof Candidate candidate)) return;
        if (!state.isDurable(candidate.voteTicket())) return;
        candidate.votes().record(state.self, true);
        countVotes(candidate);
    }

    /// Whether to ignore a vote request completely, including its term: a removed or isolated
    /// replica must not depose a leader that is alive.
    boolean ignores(RaftMessage.VoteRequest request) {
        if (timer.hasJustRestarted()) {
            state.mark(RaftMark.VOTE_IGNORED_AFTER_RESTART);
            return true;
        }
        if (request.transfer() || !timer.isBoundToLeader()) return false;
        state.mark(RaftMark.VOTE_IGNORED_STICKY);
        return true;
    }

    void on(ActorAddress from, RaftMessage.VoteRequest request) {
        boolean free = state.hard.vote().isNone() || state.hard.vote().equals(from.replica());
        boolean upToDate = state.log.isNotAheadOf(request.lastIndex(), request.lastTerm());
        if (!free) state.mark(RaftMark.VOTE_REFUSED_ALREADY_CAST);
        else if (!upToDate) state.mark(RaftMark.VOTE_REFUSED_LOG);
        if (!free || !upToDate || !state.leader().isNone()) {
            state.respond(0, from, new RaftMessage.VoteResponse(state.term(), false));
            return;
        }
        state.mark(RaftMark.VOTE_GRANTED);
        if (!state.isVoter()) state.mark(RaftMark.LEARNER_VOTED);
        long ticket = state.persist(state.hard.withVote(state.term(), from.replica()));
        timer.candidateHeard();
        state.out.sendWhenDurable(ticket, from, new RaftMessage.VoteResponse(state.term(), true));
    }

    void on(ActorAddress from, RaftMessage.VoteResponse response) {
        if (!(state.role instanceof Candidate candidate)) return;
        candidate.votes().record(from.replica(), response.granted());
        countVotes(candidate);
    }

    private void countVotes(Candidate candidate) {
        VoteResult result = candidate.votes().tally(state.configurations.quorum());
        switch (result) {
            case WON -> {
                if (!state.isDurable(candidate.voteTicket())) return;
                state.mark(RaftMark.ELECTION_WON);
                if (candidate.transfer()) state.mark(RaftMark.TRANSFER_DONE);
                replica.leadership.becomeLeader();
            }
            case LOST -> {
                state.role = new Role.Follower(ReplicaId.NONE);
                state.publishLeadership();
            }
            case PENDING -> {}
        }
    }

    /// The leader transfers its leadership: no pre-vote, no waiting. Thesis 3.10.
    void takeOver() {
        if (state.role instanceof Role.Follower && timer.mayStartElection()) startElection(true);
    }
}
