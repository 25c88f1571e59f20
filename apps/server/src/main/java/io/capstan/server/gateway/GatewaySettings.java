package io.capstan.server.gateway;

import io.capstan.etcd.space.SpaceLimits;
import io.capstan.server.listener.ListenerSettings;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.serving.cluster.GatewayKind;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;

/// The ports of the gateways that a node serves.
///
/// @param areDefaultAddresses whether a port that is taken gives way to a free one
/// @param advertisedHost what clients are told of a gateway that listens on all interfaces
/// @param maxConnections for each port
public record GatewaySettings(
        SortedMap<GatewayKind, InetSocketAddress> addresses,
        boolean areDefaultAddresses,
        String advertisedHost,
        int maxConnections,
        Duration writeTimeout,
        SpaceLimits etcd) {

    public static final Duration DEFAULT_WRITE_TIMEOUT = Duration.ofMinutes(1);

    public static final GatewaySettings NONE = onLoopback(Collections.emptySortedMap());

    /// The default limits.
    public static GatewaySettings onLoopback(SortedMap<GatewayKind, InetSocketAddress> addresses) {
        return new GatewaySettings(
                addresses,
                true,
                "127.0.0.1",
                PostgresSettings.defaultMaxConnections(),
                DEFAULT_WRITE_TIMEOUT,
                SpaceLimits.NONE);
    }

    /// Gateways leave the listener's pool unused.
    ListenerSettings listener(InetSocketAddress at) {
        return new ListenerSettings(at, areDefaultAddresses, maxConnections, 1, writeTimeout);
    }
}
