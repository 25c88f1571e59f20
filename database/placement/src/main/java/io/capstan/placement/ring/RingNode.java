package io.capstan.placement.ring;

import io.capstan.core.id.NodeId;

/// A node on the ring and its zone; an empty zone means that the zone is unknown.
public record RingNode(NodeId node, String zone) {
    public static RingNode of(NodeId node) {
        return new RingNode(node, "");
    }
}
