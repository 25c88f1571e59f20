package io.capstan.node.catalog;

import io.capstan.core.id.RequestId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.time.CurrentTime;

/// An actor of the node itself that works by calls to the system table. It has no peers and no log:
/// its only inputs are requests, its timer, and the answers to its calls.
public interface CatalogActor extends Actor<NoMessage> {
    @Override
    default void on(CurrentTime now, ActorInput<NoMessage> input, Outbox<NoMessage> out) {
        switch (input) {
            case ActorInput.TimerFired<NoMessage> ignored -> timerFired(now, out);
            case ActorInput.RequestReceived<NoMessage>(Request request) ->
                    requested(now, request, out);
            case ActorInput.CallAnswered<NoMessage>(RequestId call, NodeOutcome outcome) ->
                    answered(now, call, outcome, out);
            case ActorInput.MessageReceived<NoMessage> ignored -> {}
            case ActorInput.RecordsDurable<NoMessage> ignored -> {}
            case ActorInput.EntriesApplied<NoMessage> ignored -> {}
            case ActorInput.FetchCompleted<NoMessage> ignored -> {}
            case ActorInput.PeerLivenessChanged<NoMessage> ignored -> {}
            case ActorInput.DescriptorChanged<NoMessage> ignored -> {}
            case ActorInput.PolicyChanged<NoMessage> ignored -> {}
            case ActorInput.EpochChanged<NoMessage> ignored -> {}
            case ActorInput.PressureChanged<NoMessage> ignored -> {}
        }
    }

    /// The actor's timer is due. Actors without timers never get this.
    default void timerFired(CurrentTime now, Outbox<NoMessage> out) {}

    default void requested(CurrentTime now, Request request, Outbox<NoMessage> out) {}

    /// A call has been answered.
    void answered(CurrentTime now, RequestId call, NodeOutcome outcome, Outbox<NoMessage> out);
}
