package io.capstan.server.gateway;
import java.net.InetSocketAddress;

import io.capstan.server.listener.ListenerSettings;
import io.capstan.serving.cluster.GatewayKind;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;

/// The ports of the gateways that a node serves.
///
/// @param advertisedHost what clients are told of a gateway that listens on all interfaces
public record GatewaySettings(SortedMap<GatewayKind, ListenerSettings> ports, String advertisedHost) {
    public static final GatewaySettings NONE = new GatewaySettings(Collections.emptySortedMap(), "");

    public static final Duration DEFAULT_WRITE_TIMEOUT = Duration.ofMinutes(1);

    public static ListenerSettings listener(InetSocketAddress listen, boolean isDefaultAddress, int maxConnections, Duration writeTimeout) {
        return new ListenerSettings(listen, isDefaultAddress, maxConnections, 1, writeTimeout);
    }
}
