package io.capstan.node.catalog;

import io.capstan.core.actor.Actor;
import io.capstan.core.actor.Input;
import io.capstan.core.actor.Outbox;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.time.CurrentTime;

/// An actor of the node itself that works by calls to the system table. It has no peers and no log:
/// its only inputs are requests, its timer, and the answers to its calls.
interface CatalogActor extends Actor<NoMessage> {
    @Override
    default void on(CurrentTime now, Input<NoMessage> input, Outbox<NoMessage> out) {
        switch (input) {
            case Input.TimerFired<NoMessage> ignored -> timerFired(now, out);
            case Input.RequestReceived<NoMessage>(Request request) -> requested(now, request, out);
            case Input.CallAnswered<NoMessage>(RequestId call, Outcome outcome) ->
                    answered(now, call, outcome, out);
            case Input.MessageReceived<NoMessage> ignored -> {}
            case Input.RecordsDurable<NoMessage> ignored -> {}
            case Input.EntriesApplied<NoMessage> ignored -> {}
            case Input.FetchCompleted<NoMessage> ignored -> {}
            case Input.PeerLivenessChanged<NoMessage> ignored -> {}
            case Input.DescriptorChanged<NoMessage> ignored -> {}
            case Input.PolicyChanged<NoMessage> ignored -> {}
            case Input.PressureChanged<NoMessage> ignored -> {}
        }
    }

    /// The actor's timer is due. Actors without timers never get this.
    default void timerFired(CurrentTime now, Outbox<NoMessage> out) {}

    default void requested(CurrentTime now, Request request, Outbox<NoMessage> out) {}

    /// A call has been answered.
    void answered(CurrentTime now, RequestId call, Outcome outcome, Outbox<NoMessage> out);
}
