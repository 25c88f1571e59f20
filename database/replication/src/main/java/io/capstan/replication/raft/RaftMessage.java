package io.capstan.replication.raft;

import io.capstan.core.time.HybridTime;
import io.capstan.replication.log.TermMessage;

/// The messages between the replicas of a shard. `term` is always the sender's.
///
/// Raft thesis, figure 3.1; pre-vote 9.6; heartbeat rounds for reads 6.4; snapshots 5.3; leadership
/// transfer 3.10.
public sealed interface RaftMessage extends TermMessage {
    /// Asks whether the receiver would vote for the sender in the term after the sender's. Changes
    /// no state.
    record PreVoteRequest(long term, long lastIndex, long lastTerm) implements RaftMessage {}

    /// `askedTerm`: the term of the question.
    record PreVoteResponse(long term, long askedTerm, boolean granted) implements RaftMessage {}

    /// `transfer`: the leader itself asked for this election, and has given up its lease.
    record VoteRequest(long term, long lastIndex, long lastTerm, boolean transfer)
            implements RaftMessage {}

    record VoteResponse(long term, boolean granted) implements RaftMessage {}

    /// The messages that only the replicas of a memory table send.
    sealed interface OfMemory extends RaftMessage {}

    /// A replica that has lost its rows asks the leader how far it must catch up. Its log equals
    /// the leader's only up to `verified`, whatever it has acknowledged before. `nonce` is new with
    /// every loss.
    record RefillRequest(long term, long nonce, long verified) implements OfMemory {}

    /// The leader's log ended at `lastIndex` when it got the request.
    record RefillTarget(long term, long nonce, long lastIndex) implements OfMemory {}

    /// Asks for a vote to begin the shard again without rows. Unless it is `binding`, it is a
    /// pre-vote. `membersTerm` and `membersEpoch` are those of the sender's [DurableMembers].
    record ResetRequest(long term, long round, boolean binding, long membersTerm, long membersEpoch)
            implements OfMemory {}

    /// `lostRows`: the sender cannot vote in an ordinary election. `quietSince`: it has accepted no
    /// entry after this time.
    record ResetResponse(
            long term, long round, boolean granted, boolean lostRows, HybridTime quietSince)
            implements OfMemory {}
}
