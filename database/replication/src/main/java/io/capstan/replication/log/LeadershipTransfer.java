package io.capstan.replication.log;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.protocol.LeadershipRefusals;
import org.jspecify.annotations.Nullable;

/// Transfers leadership to a chosen voter: waits until its log is complete, then tells it to start
/// an election at once.
///
/// Invariants
/// 1. The lease is void before the target is told, and stays void for the rest of the term: the
///    target's election ignores the promise on which the lease rests, and may be late.
/// 2. During a transfer no new command is accepted; it ends after one election timeout at the
///    latest.
///
/// Raft thesis 3.10.
public final class LeadershipTransfer {
    /// `request`: the request that waits for the result; null if there is none.
    private record PendingTransfer(ReplicaId target, @Nullable RequestId request, boolean sent) {}

    private final LogReplica<?> replica;
    private final LogState state;
    private @Nullable PendingTransfer pendingTransfer;

    public LeadershipTransfer(LogReplica<?> replica, LogState state) {
        this.replica = replica;
        this.state = state;
    }

    public boolean isPending() {
        return pendingTransfer != null && state.role instanceof Leader;
    }

    public void refuseProposal(RequestId id) {
        state.refuse(
                id,
                ErrorCode.NO_LEADER,
                "shard "
                        + state.configurations.descriptor().shard()
                        + " is handing its leadership over; retry");
    }

    public void request(Request request, AdminOperation.TransferLeadership transfer) {
        if (!(state.role instanceof Leader leader)) {
            state.redirect(request.id());
            return;
        }
        Progress target = leader.peer(transfer.to());
        ShardId id = state.configurations.descriptor().shard();
        String shard = "shard " + id;
        if (transfer.to().equals(state.self)) {
            state.out.reply(request.id(), LeadershipRefusals.alreadyLeader(state.self, id));
        } else if (pendingTransfer != null) {
            refuse(
                    request.id(),
                    shard + " is being handed to " + pendingTransfer.target() + " already");
        } else if (target == null || !state.configurations.configuration().isVoter(transfer.to())) {
            refuse(request.id(), transfer.to() + " is not a voter of " + shard);
        } else if (!replica.canBeSucceeded(leader)) {
            refuse(
                    request.id(),
                    "too few replicas of "
                            + shard
                            + " answer to elect another leader; start the others first");
        } else {
            begin(leader, target, request.id());
        }
    }

    private void refuse(RequestId id, String text) {
        state.refuse(id, ErrorCode.TRANSFER_REFUSED, text);
    }

    private void begin(Leader leader, Progress target, @Nullable RequestId request) {
        state.mark(LogMark.TRANSFER_STARTED);
        pendingTransfer = new PendingTransfer(target.member.replica(), request, false);
        state.schedule(LogState.TRANSFER, state.electionTimeoutNanos);
        if (target.match() == state.log.lastIndex()) sendTimeoutNow(leader, target);
        else replica.replication.replicate(leader, target);
    }

    /// A member has acknowledged more entries. If it is the target and its log is complete, it can
    /// take over.
    public void logAdvanced(Leader leader, Progress peer) {
        PendingTransfer now = pendingTransfer;
        if (now == null || now.sent() || !now.target().equals(peer.member.replica())) return;
        if (peer.match() == state.log.lastIndex()) sendTimeoutNow(leader, peer);
    }

    private void sendTimeoutNow(Leader leader, Progress target) {
        PendingTransfer now = pendingTransfer;
        if (now == null) return;
        state.mark(LogMark.TRANSFER_SENT);
        if (leader.lease.holds(state.now)) state.mark(LogMark.LEASE_VOIDED_BY_TRANSFER);
        leader.lease.release();
        offerTo(target);
        pendingTransfer = new PendingTransfer(now.target(), now.request(), true);
    }

    /// Hands over to the voter with the longest log among those that still answer, without a
    /// request, and steps down whether or not that succeeds. False if no voter could take over.
    public boolean transferLeadership(Leader leader, String why) {
        Progress best = null;
        for (Progress peer : leader.peers) {
            if (!state.configurations.configuration().isVoter(peer.member.replica())) continue;
            if (state.nanos() - peer.heardNanos >= state.electionTimeoutNanos) continue;
            if (!replica.mayHandOverTo(peer.member.replica())) continue;
            if (best == null || peer.match() > best.match()) best = peer;
        }
        if (best == null || !replica.canBeSucceeded(leader)) return false;
        replica.quiescence.leaving(leader);
        leader.lease.release();
        if (best.match() >= state.commit) offerTo(best);
        replica.leadership.stepDown(why);
        return true;
    }

    private void offerTo(Progress successor) {
        state.out.publish(new ActorEvent.LeadershipOffered(state.term()));
        state.out.send(successor.address, new LogMessage.TimeoutNow(state.term()));
    }

    public void timerFired() {
        PendingTransfer ended = pendingTransfer;
        if (ended == null) return;
        pendingTransfer = null;
        state.mark(LogMark.TRANSFER_TIMED_OUT);
        if (ended.request() == null) return;
        if (state.role instanceof Leader) {
            String text =
                    ended.target() + " did not take over in time; " + state.self + " still leads";
            refuse(ended.request(), text);
        } else {
            String text = "the leader stepped down, and no new leader is known yet";
            state.out.reply(ended.request(), new Outcome.Unknown(text));
        }
    }

    /// A leader is known: the transfer has ended, with or without success.
    public void leaderKnown(ReplicaId leader) {
        PendingTransfer ended = pendingTransfer;
        if (ended == null || leader.isNone()) return;
        pendingTransfer = null;
        state.out.cancel(LogState.TRANSFER);
        RequestId request = ended.request();
        if (request == null) return;
        if (leader.equals(ended.target())) {
            long epoch = state.configurations.descriptor().epoch();
            state.out.reply(
                    request,
                    new Outcome.Done(
                            new Result.AdminCompleted(epoch),
                            state.configurations.descriptor().shard(),
                            ReadPosition.atIndex(state.commit, state.log.lastStamp()),
                            state.log.lastStamp()));
        } else {
            refuse(request, leader + " was elected instead of " + ended.target());
        }
    }
}
