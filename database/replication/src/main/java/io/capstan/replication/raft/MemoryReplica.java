package io.capstan.replication.raft;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Request;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.Role;
import io.capstan.replication.log.TermMessage;

/// One replica of a shard with `durability=memory`: Raft whose entries and rows never reach a disk.
///
/// Invariants
/// 1. Term, vote and members are durable ([MemoryState]), so a term has one leader and an epoch one
///    descriptor, however many replicas restart.
/// 2. A replica that has lost its rows takes no part in an [Election] until its [Refill] is
///    complete. So the winner has every committed entry.
/// 3. If no such election is possible, a [ResetElection] begins a new history without rows.
///
/// Decision 36 has the reasons.
final class MemoryReplica extends RaftReplica {
    /// A leader steps down this many entries before the first index of the next term.
    private static final long SPARE_INDEXES = 1 << 20;

    final Refill refill;

    private final MemoryState own;
    private final ResetElection reset;
    private final MemoryLogLimits limits;

    MemoryReplica(MemoryState state, RecoveredState recovered) {
        super(state, recovered);
        own = state;
        refill = new Refill(this, state);
        reset = new ResetElection(this, state);
        limits = new MemoryLogLimits(state);
    }

    @Override
    public void on(CurrentTime now, ActorInput<TermMessage> input, Outbox<TermMessage> out) {
        if (input instanceof ActorInput.PolicyChanged<?>(PolicyChange change))
            own.limits = MemoryOptions.of(change.replicaPolicy());
        super.on(now, input, out);
        long ticket = own.unreportedTicket();
        if (ticket >= 0) persisted(ticket);
        if (own.lostRows) refill.finishIfCaughtUp();
        if (!state.leader().isNone() && electionTimer.isBoundToLeader()) reset.cancel();
    }

    @Override
    protected void started() {
        if (!own.lostRows) return;
        own.noteActivity();
        refill.begin();
        refill.wakeGroup();
    }

    @Override
    protected void received(ActorAddress from, RaftMessage message) {
        boolean asksForVote =
                message instanceof RaftMessage.PreVoteRequest
                        || message instanceof RaftMessage.VoteRequest;
        if (message instanceof RaftMessage.OfMemory ours) receivedOwn(from, ours);
        else if (asksForVote && own.lostRows) state.mark(MemoryMark.VOTE_WITHHELD_UNTIL_REFILLED);
        else super.received(from, message);
    }

    private void receivedOwn(ActorAddress from, RaftMessage.OfMemory message) {
        quiescence.received(message);
        boolean current = message.term() == state.term();
        switch (message) {
            case RaftMessage.RefillRequest m -> {
                if (current) refill.on(from, m);
            }
            case RaftMessage.RefillTarget m -> {
                if (current) refill.on(m);
            }
            case RaftMessage.ResetRequest m -> reset.on(from, m);
            case RaftMessage.ResetResponse m -> reset.on(from, m);
        }
    }

    @Override
    protected void dispatch(ActorAddress from, LogMessage message) {
        if (message instanceof LogMessage.AppendRequest append) {
            super.dispatch(from, MemoryLogLimits.withOwnBytes(append));
        } else if (message instanceof LogMessage.Heartbeat m && own.lostRows) {
            // It must not fall asleep before it is refilled.
            super.dispatch(
                    from,
                    new LogMessage.Heartbeat(
                            m.term(),
                            m.round(),
                            m.commit(),
                            m.closed(),
                            m.closedIndex(),
                            m.lastIndex(),
                            false));
            refill.ask(from);
        } else {
            super.dispatch(from, message);
        }
    }

    @Override
    protected void requested(Request request) {
        if (state.role instanceof Leader
                && state.log.lastIndex()
                        > ResetElection.firstIndexOf(state.term() + 1) - SPARE_INDEXES)
            leadership.stepDown("its term has run out of indexes");
        if (!(state.role instanceof Leader leader
                && request.operation() instanceof Command command)) {
            super.requested(request);
        } else if (limits.admits(leader, command)) {
            long before = state.log.lastIndex();
            super.requested(request);
            if (state.log.lastIndex() > before) limits.appended(command);
        } else {
            state.refuse(
                    request.id(),
                    ErrorCode.OVERLOADED,
                    "the writes that shard "
                            + reads.shard()
                            + " has yet to apply take all the memory that max_bytes leaves them; retry later");
        }
    }

    @Override
    protected void leaderTimedOut() {
        if (own.lostRows) {
            state.role = new Role.Follower(ReplicaId.NONE);
            state.publishLeadership();
            refill.wakeGroup();
        } else {
            super.leaderTimedOut();
        }
        reset.leaderTimedOut();
    }

    @Override
    protected void recordsDurable() {
        super.recordsDurable();
        reset.countVotes();
    }

    @Override
    protected void applied(long index) {
        boolean installing = snapshotReceiver.isInstalling();
        super.applied(index);
        limits.trim();
        if (!installing
                || snapshotReceiver.isInstalling()
                || state.log.lastTerm() != 0
                || index == 0) return;
        // An empty state has replaced the log, and with it entries that changed the members.
        refill.begin();
        reset.emptyStateInstalled();
    }

    /// A replica without its rows shows as catching up, so that nobody counts on it.
    @Override
    public ActorStatus status() {
        ActorStatus shared = super.status();
        if (!own.lostRows) return shared;
        return new ActorStatus(
                        ReplicaRole.LEARNER,
                        shared.term(),
                        shared.commit(),
                        shared.applied(),
                        shared.last(),
                        shared.leader(),
                        ("refilling " + shared.detail()).strip())
                .with(ActorStatus.Repair.REFILLING);
    }
}
