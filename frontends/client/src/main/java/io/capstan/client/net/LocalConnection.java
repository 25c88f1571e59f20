package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;

/// The connection to a node in this process. It is always open, so no frame ever waits for it.
record LocalConnection(NodeLink node, NodeId client) implements ContactConnection {
    @Override
    public void send(Bytes frame) {
        node.send(client, frame);
    }

    @Override
    public boolean isWaiting() {
        return false;
    }

    @Override
    public void dropWaiting() {}

    @Override
    public void close() {
        node.disconnect(client);
    }
}
