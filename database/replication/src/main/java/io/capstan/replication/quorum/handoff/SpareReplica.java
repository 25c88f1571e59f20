package io.capstan.replication.quorum.handoff;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.Locale;

/// A spare of a shard whose table has `sloppy=on`: it stores writes for replicas that are away, and
/// sends them once they are back. It holds no rows, answers no requests and coordinates nothing.
///
/// Invariants
/// 1. A write that it has acknowledged is durable here, and stays until every replica holds it or
///    it is too old for any replica to accept.
/// 2. No guarantee rests on it alone: the coordinator of a write always holds the write, too. So a
///    spare need not remember which descriptor it used.
///
/// DeCandia et al., "Dynamo" (2007), section 4.6.
public final class SpareReplica implements Replica<QuorumMessage> {
    private final QuorumState state;
    private final HintLog hintLog;
    private final HintReplay hintReplay;
    private boolean opened;

    public SpareReplica(ReplicaContext context, RecoveredState recovered) {
        state = new QuorumState(context, recovered);
        hintLog = new HintLog(state, recovered);
        hintReplay = new HintReplay(state, hintLog);
    }

    @Override
    public void on(CurrentTime now, ActorInput<QuorumMessage> input, Outbox<QuorumMessage> out) {
        state.beginStep(now, out);
        if (!opened) open();
        switch (input) {
            case ActorInput.MessageReceived<QuorumMessage>(
                            ActorAddress from,
                            QuorumMessage message) ->
                    received(from, message);
            case ActorInput.RequestReceived<QuorumMessage>(Request request) -> refuse(request);
            case ActorInput.TimerFired<QuorumMessage>(Timer timer) -> {
                if (timer.equals(QuorumState.HINTS)) hintReplay.timerFired();
            }
            case ActorInput.RecordsDurable<QuorumMessage>(long ticket) -> hintLog.persisted(ticket);
            case ActorInput.EntriesApplied<QuorumMessage>(Position upTo, var _) ->
                    hintLog.applied(upTo.index());
            case ActorInput.FetchCompleted<QuorumMessage>(long ticket, FetchResult answer) ->
                    fetched(ticket, answer);
            case ActorInput.PeerLivenessChanged<QuorumMessage>(NodeId node, Liveness liveness) -> {
                state.livenessChanged(node, liveness);
                if (liveness == Liveness.ALIVE) hintReplay.memberRecovered();
            }
            case ActorInput.PressureChanged<QuorumMessage>(ResourcePressure pressure) ->
                    state.pressureChanged(pressure);
            case ActorInput.EpochChanged<QuorumMessage> _ -> {}
            case ActorInput.DescriptorChanged<QuorumMessage>(ShardDescriptor row) -> adopt(row);
            case ActorInput.PolicyChanged<QuorumMessage>(PolicyChange change) ->
                    state.policyChanged(change);
            case ActorInput.CallAnswered<QuorumMessage>(RequestId _, NodeOutcome _) -> {}
        }
    }

    private void open() {
        opened = true;
        hintLog.open();
        hintReplay.memberRecovered();
    }

    private void received(ActorAddress from, QuorumMessage message) {
        long sentIn = message.senderEpoch().orElse(state.epoch());
        if (message instanceof QuorumMessage.NewDescriptor(ShardDescriptor newer)) adopt(newer);
        else if (sentIn < state.epoch())
            state.out.send(from, new QuorumMessage.NewDescriptor(state.descriptor));
        else if (message instanceof QuorumMessage.Write(long ask, Command.Merge merge, Watermark _))
            storeHint(from, ask, merge);
        else if (message instanceof QuorumMessage.WriteAck(long upTo))
            hintReplay.acknowledged(from, upTo);
    }

    /// Stores a hint and acknowledges it. Sends no answer if it cannot store the hint: the
    /// coordinator then asks another spare.
    private void storeHint(ActorAddress from, long ask, Command.Merge merge) {
        if (!state.hasRoomFor(merge) || state.isTooOld(HintLog.coordinatorTime(merge))) return;
        hintLog.append(merge)
                .ifPresent(ticket -> {
                    state.out.sendWhenDurable(ticket, from, new QuorumMessage.WriteAck(ask));
                    hintReplay.hintAdded();
                });
    }

    private void fetched(long ticket, FetchResult answer) {
        if (!hintLog.fetched(ticket, answer)) hintReplay.fetched(ticket, answer);
    }

    private void adopt(ShardDescriptor next) {
        if (next.epoch() <= state.epoch()) return;
        state.useDescriptor(next);
        hintReplay.membersChanged();
        hintReplay.memberRecovered();
        state.out.publish(new ActorEvent.DescriptorInForce(next, true));
    }

    private void refuse(Request request) {
        state.refuse(
                request.id(),
                ErrorCode.SHARD_MOVED,
                state.node
                        + " has only a spare of "
                        + state.shard()
                        + ", which holds no rows; retry, the request will be routed to another"
                        + " node");
    }

    @Override
    public boolean isSettledSince(HybridTime time) {
        return hintLog.applied() == hintLog.last();
    }

    /// Role `S`; the detail shows how many writes and bytes it stores, and the limits.
    @Override
    public ActorStatus status() {
        return new ActorStatus(
                ReplicaRole.SPARE,
                0,
                hintLog.durable(),
                hintLog.applied(),
                hintLog.last(),
                NodeId.NONE,
                String.format(
                        Locale.ROOT,
                        "keeps=%d/%d bytes=%d/%d%s",
                        hintLog.entries(),
                        HintLog.MAX_ENTRIES,
                        hintLog.bytes(),
                        HintLog.MAX_BYTES,
                        hintLog.expired() == 0 ? "" : " given_up=" + hintLog.expired()));
    }

    @Override
    public void checkInvariants() {
        hintLog.checkInvariants();
    }

    @Override
    public String toString() {
        return state.self + " " + status();
    }
}
