package io.capstan.replication.paxos;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Configuration;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.replication.log.Role;
import io.capstan.replication.log.VoteCounter;

/// Decides when a replica begins a ballot. It first asks whether it would win, so that a replica
/// that is cut off does not raise its ballot and depose the leader when it returns.
///
/// Chandra, Griesemer, Redstone, "Paxos Made Live" (2007), section 5.2 (master churn).
final class Proposer {
    private final PaxosReplica replica;
    private final PaxosState state;

    Proposer(PaxosReplica replica, PaxosState state) {
        this.replica = replica;
        this.state = state;
    }

    /// A learner may be a voter in a slot that it has not received. If it had to turn a proposer
    /// away, it may be the only replica that can win. Otherwise its question only wakes the group.
    void leaderTimedOut() {
        boolean isLearner =
                !state.uninitialized && state.configurations.configuration().isLearner(state.self);
        boolean isNeeded = replica.promises.takeTurnedAway() && isLearner;
        if (replica.electionTimer.isFitToLead() && (state.mayLead() || isNeeded)) {
            var votes = new VoteCounter();
            votes.record(state.self, true);
            state.role = new Role.PreCandidate(state.term() + 1, votes);
            state.publishLeadership();
            askVoters();
            countPreVotes();
        } else if (isLearner) {
            askVoters();
        }
    }

    private void askVoters() {
        var question =
                new PaxosMessage.PreVote(
                        state.term(), state.commit, state.log.lastIndex(), state.log.lastTerm());
        for (ReplicaId voter : state.configurations.quorum().members())
            if (!voter.equals(state.self)) state.out.send(state.addressOf(voter), question);
    }

    void on(ActorAddress from, PaxosMessage.PreVoteResponse response) {
        if (!(state.role instanceof Role.PreCandidate pre)
                || pre.askedTerm() != response.askedBallot()) return;
        pre.votes().record(from.replica(), response.granted());
        countPreVotes();
    }

    private void countPreVotes() {
        if (!(state.role instanceof Role.PreCandidate pre)) return;
        switch (pre.votes().tally(quorumToAsk())) {
            case WON -> beginBallot(false);
            case LOST -> state.role = new Role.Follower(ReplicaId.NONE);
            case PENDING -> {}
        }
    }

    /// Once a joint configuration is chosen, its old voters may have left. This log may still end
    /// with it, because the slot that ends it is detached.
    private ThresholdQuorum quorumToAsk() {
        Configuration newest = state.configurations.configuration();
        return state.configurations.index() <= state.commit
                ? state.quorums.bothPhases(newest.voters())
                : state.quorums.toLead(newest);
    }

    /// The leader has asked for it: no pre-vote, no waiting.
    void takeOver() {
        if (state.role instanceof Role.Follower && replica.electionTimer.mayStartElection())
            beginBallot(true);
    }

    private void beginBallot(boolean transfer) {
        long ticket = state.persist(state.hard.withVote(state.term() + 1, state.self));
        state.verified = state.commit;
        PhaseOne attempt = new PhaseOne(replica, state, ticket, transfer);
        state.role = attempt;
        state.publishLeadership();
        state.trace("standing", "term=" + state.term());
        replica.electionTimer.restartTimer();
        attempt.advance();
    }
}
