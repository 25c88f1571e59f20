package io.capstan.membership.liveness;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Outbox;
import io.capstan.membership.swim.SwimMark;
import io.capstan.membership.swim.SwimMessage;
import io.capstan.membership.swim.SwimOutput;

/// Passes SWIM's output to the actor's outbox during one step.
record ActorSwimOutput(long catalogVersion, Outbox<LivenessMessage> out) implements SwimOutput {
    @Override
    public void send(NodeId to, SwimMessage message) {
        out.send(ActorAddress.ofNode(to), new LivenessMessage.SwimProbe(catalogVersion, message));
    }

    /// Does nothing: the actor reads SWIM's state once per interval.
    @Override
    public void livenessChanged(NodeId member, Liveness liveness) {}

    @Override
    public void mark(SwimMark mark) {
        out.publish(new ActorEvent.MarkReached(mark));
    }
}
