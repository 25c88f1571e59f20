package io.capstan.server;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.network.NettyNetwork;
import java.net.InetSocketAddress;
import java.util.Optional;

/// The network port of a node: translates the addresses that nodes advertise into those to dial. An
/// invalid address is unreachable; it comes from another node and must not stop this one.
record PeerNetwork(NettyNetwork sockets, NodeSettings settings) implements Network {
    @Override
    public void send(NodeId to, Priority priority, Bytes frame) {
        sockets.send(to, priority, frame);
    }

    @Override
    public void sendToAddress(String address, Bytes frame) {
        dial(address).ifPresent(at -> sockets.sendToAddress(at, frame));
    }

    @Override
    public void setReading(NodeId client, boolean reads) {
        sockets.setReading(client, reads);
    }

    @Override
    public void reconnect(NodeId to, Priority priority) {
        sockets.reconnect(to, priority);
    }

    @Override
    public long partialFrameBytes(NodeId from, Priority priority) {
        return sockets.partialFrameBytes(from, priority);
    }

    void setAddress(NodeId node, String address) {
        dial(address).ifPresent(at -> sockets.setAddress(node, at));
    }

    private Optional<InetSocketAddress> dial(String address) {
        try {
            return Optional.of(settings.dial(address));
        } catch (PortFailure _) {
            return Optional.empty();
        }
    }
}
