package io.capstan.sim.world;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;

/// A node or a client: whatever is at a place of the world and receives frames.
public interface Endpoint {
    void received(NodeId from, Bytes frame);
}
