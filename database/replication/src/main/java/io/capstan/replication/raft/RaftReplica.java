package io.capstan.replication.raft;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.replication.log.LogReplica;
import io.capstan.replication.log.LogState;

/// One replica of a shard with `replication=raft`: the shared parts, with majorities as quorums and
/// a leader chosen by [Election].
sealed class RaftReplica extends LogReplica<RaftMessage> permits MemoryReplica {
    private final Election election;

    RaftReplica(ReplicaContext context, RecoveredState recovered) {
        this(new LogState(context, recovered), recovered);
    }

    RaftReplica(LogState state, RecoveredState recovered) {
        super(state, recovered);
        election = new Election(this, state);
    }

    @Override
    protected void received(ActorAddress from, RaftMessage message) {
        switch (message) {
            case RaftMessage.OfMemory _ -> {}
            case RaftMessage.PreVoteRequest m -> {
                if (accepts(from, m)) election.on(from, m);
            }
            case RaftMessage.PreVoteResponse m -> {
                if (accepts(from, m)) election.on(from, m);
            }
            case RaftMessage.VoteRequest m -> {
                if (accepts(from, m)) election.on(from, m);
            }
            case RaftMessage.VoteResponse m -> {
                if (accepts(from, m)) election.on(from, m);
            }
        }
    }

    /// The rule of terms (thesis 3.3) for the messages of an election. Two exceptions: a pre-vote
    /// changes no term, and a vote request is ignored completely while a leader is alive.
    private boolean accepts(ActorAddress from, RaftMessage message) {
        quiescence.received(message);
        if (message instanceof RaftMessage.PreVoteRequest) return true;
        if (message instanceof RaftMessage.VoteRequest vote && election.ignores(vote)) return false;
        if (message.term() > state.term()) leadership.follow(message.term(), ReplicaId.NONE);
        if (message.term() == state.term()) return true;
        if (message instanceof RaftMessage.VoteRequest)
            state.respond(0, from, new RaftMessage.VoteResponse(state.term(), false));
        return message instanceof RaftMessage.PreVoteResponse;
    }

    @Override
    protected void leaderTimedOut() {
        election.leaderTimedOut();
    }

    @Override
    protected void takeOver() {
        election.takeOver();
    }

    @Override
    protected void recordsDurable() {
        election.persisted();
    }
}
