package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;

/// Receives the output of a [SwimMember].
public interface SwimOutput {
    void send(NodeId to, SwimMessage message);

    /// The state of a member has changed; called once per change.
    void livenessChanged(NodeId member, Liveness liveness);

    void mark(SwimMark mark);
}
