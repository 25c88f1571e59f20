package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.dispatch.ClientRequests;
import io.capstan.node.dispatch.LocalRequests;
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.message.OutgoingFrames;

/// Sends all queued messages, in one frame for each peer and priority, and answers the request
/// port.
record FrameSender(
        OutgoingFrames outgoing,
        IncomingFrames incoming,
        LocalRequests local,
        ClientRequests requests)
        implements HostPart {
    /// Changed grants take effect first, because a frame may acknowledge them.
    @Override
    public void run(CurrentTime now) {
        requests.updateAccess();
        flush(now);
    }

    void flush(CurrentTime now) {
        outgoing.flush(now.hybrid(), incoming.lamport());
        local.flush();
    }
}
