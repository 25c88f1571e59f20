package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.RequestPort;
import java.util.Optional;
import java.util.function.Consumer;

/// Carries frames between clients and one node without a socket.
public interface NodeLink {
    /// The address that receipts and messages name.
    Address address();

    /// From now on passes the frames for this client to `answers`, on the client's loop.
    void connect(NodeId client, Consumer<Bytes> answers);

    void send(NodeId client, Bytes frame);

    void disconnect(NodeId client);

    /// Where the node takes requests without frames. Clients use it instead of [#send].
    @Internal
    default Optional<RequestPort> requestPort() {
        return Optional.empty();
    }
}
