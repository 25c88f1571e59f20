package io.capstan.client.net;

import io.netty.channel.EventLoop;

/// A node in this process. A client reaches it without a socket and runs on the node's own thread;
/// the node's gateways for other protocols connect this way.
public interface LocalNode extends NodeLink {

    EventLoop loop();
}
