package io.capstan.replication.raft;

import io.capstan.core.id.ReplicaId;

/// The current role of a replica. Each role holds only the data that it needs.
///
/// Raft thesis, figure 3.3; pre-candidates 9.6.
sealed interface Role permits Role.Follower, Role.PreCandidate, Role.Candidate, Leader {
    /// Follows `leader`, or waits for one ([ReplicaId#NONE]). Learners are followers, too.
    record Follower(ReplicaId leader) implements Role {}

    /// Asks the voters whether they would vote for it in the term `askedTerm`; nothing has changed
    /// yet.
    record PreCandidate(long askedTerm, VoteCounter votes) implements Role {}

    /// Asks for votes in the current term. Its own vote counts once `voteTicket` is durable.
    /// `transfer`: the previous leader asked for this election.
    record Candidate(VoteCounter votes, long voteTicket, boolean transfer) implements Role {}
}
