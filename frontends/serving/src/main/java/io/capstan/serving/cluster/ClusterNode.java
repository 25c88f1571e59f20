package io.capstan.serving.cluster;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Locality;
import java.util.Optional;
import java.util.SortedMap;

/// A member of the cluster. `gateways` has the `host:port` of each gateway that it serves.
public record ClusterNode(
        NodeId id,
        String name,
        String peerAddress,
        Locality locality,
        boolean isAlive,
        SortedMap<GatewayKind, String> gateways) {

    public Optional<String> address(GatewayKind kind) {
        return Optional.ofNullable(gateways.get(kind));
    }
}
