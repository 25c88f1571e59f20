package io.capstan.client.net;

import io.capstan.core.Internal;
import io.netty.channel.EventLoop;
import java.util.List;

/// A node in this process. A client reaches it without a socket and runs on the node's own thread;
/// the node's gateways for other protocols connect this way.
public interface LocalNode extends NodeLink {

    EventLoop loop();

    /// The loops that serve the node's SQL connections. A request from one of them is answered
    /// there.
    @Internal
    default List<EventLoop> sessionLoops() {
        return List.of();
    }
}
