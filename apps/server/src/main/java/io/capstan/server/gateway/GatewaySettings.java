package io.capstan.server.gateway;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.port.HostPort;
import io.capstan.etcd.space.SpaceLimits;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.server.listener.ListenerSettings;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.zookeeper.session.ClientLimits;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;

/// The ports of the gateways that a node serves.
///
/// @param areDefaultAddresses whether a port that is taken gives way to a free one
/// @param mappedAddresses what clients are told of the ports that lie behind a mapping
/// @param advertisedHost what clients are told of a gateway that listens on all interfaces
/// @param maxConnections for each port
public record GatewaySettings(
        SortedMap<GatewayKind, InetSocketAddress> addresses,
        boolean areDefaultAddresses,
        SortedMap<GatewayKind, InetSocketAddress> mappedAddresses,
        String advertisedHost,
        int maxConnections,
        Duration writeTimeout,
        SpaceLimits etcd,
        ClientLimits zookeeper,
        KafkaSettings kafka) {

    public static final Duration DEFAULT_WRITE_TIMEOUT = Duration.ofMinutes(1);

    public static final GatewaySettings NONE = onLoopback(Collections.emptySortedMap());

    /// The default limits.
    public static GatewaySettings onLoopback(SortedMap<GatewayKind, InetSocketAddress> addresses) {
        return new GatewaySettings(
                addresses,
                true,
                Collections.emptySortedMap(),
                "127.0.0.1",
                PostgresSettings.defaultMaxConnections(),
                DEFAULT_WRITE_TIMEOUT,
                SpaceLimits.NONE,
                ClientLimits.DEFAULT,
                KafkaSettings.DEFAULT);
    }

    /// Gateways leave the listener's pool unused.
    ListenerSettings listener(InetSocketAddress at) {
        return new ListenerSettings(at, areDefaultAddresses, maxConnections, 1, writeTimeout);
    }

    /// What clients are told of a gateway that listens at this address.
    public String advertised(GatewayKind kind, InetSocketAddress at) {
        if (!mappedAddresses.containsKey(kind) && !at.getAddress().isAnyLocalAddress())
            return GatewayPort.print(at);
        InetSocketAddress told =
                mappedAddresses.getOrDefault(
                        kind, InetSocketAddress.createUnresolved(advertisedHost, at.getPort()));
        if (kind.description().advertisesOnlyIpAddresses())
            told = new InetSocketAddress(told.getHostString(), told.getPort());
        return told.isUnresolved()
                ? HostPort.parse(told.getHostString() + ":" + told.getPort()).toString()
                : GatewayPort.print(told);
    }
}
