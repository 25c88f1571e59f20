package io.capstan.replication.pbft;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.kernel.protocol.LeadershipRefusals;
import io.capstan.replication.pbft.message.Checkpoint;
import org.jspecify.annotations.Nullable;

/// Makes a chosen voter the primary: every voter gets the request, and wants the next view that the
/// voter leads. It wants no later one if that fails, or two transfers would drive the views on and
/// on.
final class PrimaryTransfer {
    private record Pending(
            RequestId id, ReplicaId target, long epoch, long view, long deadlineNanos) {}

    private final PbftState state;
    private @Nullable Pending pending;

    PrimaryTransfer(PbftState state) {
        this.state = state;
    }

    void request(RequestId id, ReplicaId target) {
        Peer peer = state.peers.of(target);
        if (state.leader().equals(target))
            state.out.reply(id, LeadershipRefusals.alreadyLeader(target, state.shard));
        else if (peer == null || !state.members().isVoter(target))
            refuse(id, "has no voter " + target);
        else if (pending != null) refuse(id, "is changing its primary already; retry");
        else if (state.isDead(target) || peer.committed() + Slots.WINDOW < state.committed())
            refuse(id, "cannot be led by " + target + ", which is down or behind");
        else
            pending =
                    new Pending(
                            id,
                            target,
                            state.epoch(),
                            state.members().nextViewOf(target, state.view),
                            state.nanos() + 2 * state.timeoutNanos());
    }

    boolean isPending() {
        return pending != null;
    }

    /// 0 for none.
    long wantedView() {
        return pending == null
                        || pending.epoch() != state.epoch()
                        || state.primary().equals(pending.target())
                ? 0
                : pending.view();
    }

    void advance() {
        Pending transfer = pending;
        if (transfer == null) return;
        Checkpoint at = state.log.committed();
        if (state.leader().equals(transfer.target()))
            state.out.reply(
                    transfer.id(),
                    new Outcome.Done(
                            new Result.AdminCompleted(state.epoch()),
                            state.shard,
                            ReadPosition.atIndex(at.index(), at.stamp()),
                            at.stamp()));
        else if (state.nanos() > transfer.deadlineNanos())
            refuse(transfer.id(), "was not taken over by " + transfer.target() + " in time; retry");
        else return;
        pending = null;
    }

    private void refuse(RequestId id, String why) {
        state.refuse(id, ErrorCode.TRANSFER_REFUSED, why);
    }
}
