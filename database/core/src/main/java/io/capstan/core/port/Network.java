package io.capstan.core.port;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;

/// Carries frames. A frame may be lost, duplicated, delayed or overtaken by another, but it arrives
/// complete or not at all. Calls never block and never throw.
///
/// A duplicate reaches only the process that was running when the frame was sent: a connection ends
/// with the process at either end, and no connection delivers what another one has delivered. The
/// first copy may arrive so late that the receiver has restarted.
public interface Network {
    /// Priority classes. Liveness messages never wait behind data, and data never waits behind bulk
    /// transfers.
    enum Priority {
        LIVENESS,
        DATA,
        BULK
    }

    /// Sends a frame to a node or client endpoint. Queues are bounded, so a peer that does not
    /// accept its frames loses them.
    void send(NodeId to, Priority priority, Bytes frame);

    /// Sends a frame to whoever listens at this address; to all of them if it is a host name with
    /// several addresses. They can answer to the client endpoint that the frame names as its
    /// sender.
    void sendToAddress(String address, Bytes frame);

    /// Stops or resumes reading from a client's connection. Frames may arrive all the same.
    default void setReading(NodeId client, boolean reads) {}

    /// Gives up the connection of this class to a node, and the frames that wait for it. The next
    /// frame opens a new one.
    default void reconnect(NodeId to, Priority priority) {}

    /// How many bytes have arrived of a frame that the node is still sending in this class.
    default long partialFrameBytes(NodeId from, Priority priority) {
        return 0;
    }
}
