package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import java.util.function.Consumer;

/// Carries frames between clients and one node without a socket.
public interface NodeLink {
    /// The address that receipts and messages name.
    Address address();

    /// From now on passes the frames for this client to `answers`, on the client's loop.
    void connect(NodeId client, Consumer<Bytes> answers);

    void send(NodeId client, Bytes frame);

    void disconnect(NodeId client);
}
