package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.netty.channel.EventLoop;
import java.util.function.Consumer;

/// A node in this process. A client reaches it without a socket and runs on the node's own thread;
/// the node's gateways for other protocols connect this way.
public interface LocalNode {
    /// The address that receipts and messages name.
    Address address();

    EventLoop loop();

    /// From now on passes the frames for this client to `answers`, on [#loop].
    void connect(NodeId client, Consumer<Bytes> answers);

    void send(NodeId client, Bytes frame);

    void disconnect(NodeId client);
}
