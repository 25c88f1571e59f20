package io.capstan.replication.log;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ReplicaRole;

/// The current role of a replica. Each role holds only the data that it needs.
///
/// Raft thesis, figure 3.3.
public sealed interface Role permits Role.Follower, Role.Candidate, Leader {
    /// Follows `leader`, or waits for one ([ReplicaId#NONE]). Learners are followers, too.
    record Follower(ReplicaId leader) implements Role {}

    /// Tries to become leader, in the way of its protocol.
    non-sealed interface Candidate extends Role {
        /// [ReplicaRole#PRE_CANDIDATE] until it has begun a term of its own.
        ReplicaRole reportedRole();
    }

    /// Asks the voters whether they would elect it in the term `askedTerm`; nothing has changed
    /// yet. Raft thesis 9.6.
    record PreCandidate(long askedTerm, VoteCounter votes) implements Candidate {
        @Override
        public ReplicaRole reportedRole() {
            return ReplicaRole.PRE_CANDIDATE;
        }
    }
}
